import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'returns at once if the host answers',
    params: {},
    hosts: { node001: { answers: { true: '' } } },
    expect: { result: { elapsed: 0 } },
  },
  {
    name: 'times out if the host stays unreachable',
    params: { timeout: 3, delay: 1 },
    hosts: { node001: { answers: { true: { lost: true } } } },
    expect: {
      failure: { code: 'timed-out', message: /^node001 did not come back within 3 s: / },
      result: { elapsed: 3 },
    },
  },
];
