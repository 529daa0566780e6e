import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'returns the data in ansible_stats',
    params: { data: { a: 1 } },
    expect: {
      effects: [{ kind: 'result', fields: { ansible_stats: { data: { a: 1 }, per_host: false, aggregate: true } } }],
    },
  },
];
