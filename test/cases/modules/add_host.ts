import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'a host with variables, and groups as a text',
    params: { name: 'new', groups: 'a, b,a', ansible_user: 'root' },
    expect: { effects: [{ kind: 'add-host', name: 'new', groups: ['a', 'b'], vars: { ansible_user: 'root' } }] },
  },
  {
    name: 'a port beside the name',
    params: { name: '10.1.0.1:2222' },
    expect: { effects: [{ kind: 'add-host', name: '10.1.0.1', groups: [], vars: { ansible_ssh_port: 2222 } }] },
  },
];
