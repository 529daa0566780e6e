/** The API that the tests of custom modules import as `quorate/testing`. */
export type { Answer, ModuleCase, ScriptedHost } from './sdk/testing/module-case.ts';
export { playCase } from './sdk/testing/play-case.ts';
