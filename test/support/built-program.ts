import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** The bundle that `bin/quorate` runs. It starts twice as fast as the sources, and `npm test` builds it. */
export const builtProgram = fileURLToPath(new URL('../../dist/quorate.js', import.meta.url));

if (!existsSync(builtProgram)) throw new Error('quorate is not built: npm run build');
