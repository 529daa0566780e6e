import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import type { FakeCluster } from '../../support/etcd-stubs.ts';
import { etcdctl, etcdStubsOn, NODE1, NODE2, stubSequence } from '../../support/etcd-stubs.ts';

const groups = { etcd: ['node001'] };
const members = [NODE1, NODE2];
const raised = (kind: number): FakeCluster => ({ members, alarms: [{ member: 'node002', kind }] });
const disarm = etcdctl(['node001'], 'alarm disarm', 10);

export const cases: readonly ModuleCase[] = [
  {
    name: 'changes nothing if there is no alarm',
    params: {},
    groups,
    hosts: { headnode: {}, node001: { answers: etcdStubsOn('node001', { members }) } },
    expect: { changes: 'same', result: { alarms: 0 } },
  },
  {
    name: 'clears a NOSPACE alarm through the leader',
    params: {},
    groups,
    hosts: {
      headnode: {},
      node001: {
        answers: {
          ...stubSequence([2, etcdStubsOn('node001', raised(1))], [1, etcdStubsOn('node001', { members })]),
          [disarm]: '',
        },
      },
    },
    expect: {
      changes: [{ what: 'alarm NOSPACE of node002', before: 'raised', after: 'cleared' }],
      risks: [],
      runs: [`node001: ${disarm}`],
      result: { alarms: 0 },
    },
  },
  {
    name: 'refuses to clear a CORRUPT alarm',
    params: {},
    groups,
    hosts: { headnode: {}, node001: { answers: etcdStubsOn('node001', raised(2)) } },
    expect: { failure: { code: 'task-failed', message: /node002 has raised the alarm CORRUPT/ } },
  },
];
