// Keeps the compiled sources from one run of the tests to the next, which halves the time for loading them.
// NODE_COMPILE_CACHE would do that too, but the programs under test would inherit it.
import { enableCompileCache, flushCompileCache } from 'node:module';
import { afterAll } from 'vitest';

enableCompileCache('node_modules/.cache/compiled-sources');
// Node writes the cache when it exits, but vitest kills its workers.
afterAll(() => flushCompileCache());
