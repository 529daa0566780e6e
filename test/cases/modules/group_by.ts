import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'adds the host to a group below `all`, with spaces in its name replaced',
    params: { key: 'os Debian' },
    expect: { effects: [{ kind: 'join-group', group: 'os-Debian', parents: ['all'] }] },
  },
  {
    name: 'adds the host to a group below the given parents',
    params: { key: 'a', parents: ['b', 'c'] },
    expect: { effects: [{ kind: 'join-group', group: 'a', parents: ['b', 'c'] }] },
  },
];
