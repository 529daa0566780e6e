// `node --import` loads this before the tests of custom modules, so that their imports of `quorate` resolve to the
// running installation.
import { resolveQuorate } from '../sdk/custom/resolve.ts';

resolveQuorate(import.meta.dirname);
