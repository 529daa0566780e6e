// Loaded before each test that may start programs; declared-path.ts explains it.
import { delimiter, resolve } from 'node:path';
import { inject } from 'vitest';

const folder = inject('declaredPrograms');
if (folder !== undefined) {
  process.env.DECLARED_PROGRAMS = folder;
  process.env.PATH = [resolve('node_modules/.bin'), folder].join(delimiter);
}
