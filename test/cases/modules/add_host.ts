import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'adds a host with variables, and splits a comma-separated string of groups',
    params: { name: 'new', groups: 'a, b,a', ansible_user: 'root' },
    expect: { effects: [{ kind: 'add-host', name: 'new', groups: ['a', 'b'], vars: { ansible_user: 'root' } }] },
  },
  {
    name: 'splits a port off the host name',
    params: { name: '10.1.0.1:2222' },
    expect: { effects: [{ kind: 'add-host', name: '10.1.0.1', groups: [], vars: { ansible_ssh_port: 2222 } }] },
  },
];
