import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'a group of all',
    params: { key: 'os Debian' },
    expect: { effects: [{ kind: 'join-group', group: 'os-Debian', parents: ['all'] }] },
  },
  {
    name: 'a group in others',
    params: { key: 'a', parents: ['b', 'c'] },
    expect: { effects: [{ kind: 'join-group', group: 'a', parents: ['b', 'c'] }] },
  },
];
