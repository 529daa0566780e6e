// The program of the process that continues a lint that takes long.
import { loadBundle } from './load-bundle.ts';

await loadBundle(import.meta.dirname, 'lint-worker').lintWorker();
