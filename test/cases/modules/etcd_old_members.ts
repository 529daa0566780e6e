// It reads the databases on all hosts, so test/identity/histories tries it on the in-memory cluster.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { etcdStubsOn, NODE1 } from '../../support/etcd-stubs.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'refuses the node of the only member',
    params: { nodes: ['node001'] },
    groups: { etcd: ['node001'] },
    hosts: { headnode: {}, node001: { answers: etcdStubsOn('node001', { members: [NODE1] }) } },
    expect: { failure: { code: 'condition-not-met', message: /node001 has a member of the cluster/ } },
  },
];
