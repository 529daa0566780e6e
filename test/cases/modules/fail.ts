import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'fails with a default message',
    params: {},
    expect: { effects: [{ kind: 'check', that: false, message: 'Failed as requested from task' }] },
  },
  {
    name: 'fails with the given message and hint',
    params: { msg: 'node001 is the only voter', hint: 'add another one first' },
    expect: {
      effects: [{ kind: 'check', that: false, message: 'node001 is the only voter', hint: 'add another one first' }],
    },
  },
];
