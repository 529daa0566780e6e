import type { ModuleCase } from '../../../src/testing.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'reads the link',
    params: {},
    hosts: { node001: { answers: { 'readlink /etc/localtime': '/usr/share/zoneinfo/Etc/UTC\n' } } },
    expect: { result: { name: 'Etc/UTC' } },
  },
];
