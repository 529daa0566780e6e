import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { environmentStubs } from '../../support/etcd-stubs.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'fails if the environment module of etcdctl cannot be used',
    params: { dest: '/root/etcdctl.env' },
    hosts: {
      node001: {
        answers: Object.fromEntries(Object.keys(environmentStubs('node001')).map(line => [line, { code: 1 }])),
      },
    },
    expect: { failure: { code: 'task-failed', message: /environment module .* cannot be used/ } },
  },
];
