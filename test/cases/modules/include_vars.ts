import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'loads the variables of a file',
    params: { file: 'north.yml', name: 'site' },
    expect: { effects: [{ kind: 'include-vars', file: 'north.yml' }] },
  },
  {
    name: 'loads the variables of a directory',
    params: { dir: 'settings', extensions: ['yml'] },
    expect: { effects: [{ kind: 'include-vars', file: 'settings' }] },
  },
];
