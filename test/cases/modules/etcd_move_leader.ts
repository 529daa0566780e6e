import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import type { FakeCluster } from '../../support/etcd-stubs.ts';
import { etcdctl, etcdStubsOn, NODE1, NODE2, NODE3, stubSequence } from '../../support/etcd-stubs.ts';

const three: FakeCluster = { members: [NODE1, NODE2, NODE3] };
const led: FakeCluster = { ...three, leader: 'node002' };
const withLearner: FakeCluster = { members: [NODE1, { ...NODE2, learner: true }] };
const secondDown: FakeCluster = { members: [NODE1, { ...NODE2, down: true }, NODE3] };
const alone: FakeCluster = { members: [NODE1] };

const hosts = (...phases: readonly (readonly [number, FakeCluster])[]) => ({
  headnode: {},
  node001: { answers: stubSequence(...phases.map(([n, c]) => [n, etcdStubsOn('node001', c)] as const)) },
});
const groups = { etcd: ['node001'] };
const move = (id: string) => etcdctl(['node001'], `move-leader ${id}`, 10);
const moving = (id: string, answer: string | { readonly code: number; readonly stderr: string }) => {
  const { headnode, node001 } = hosts([2, three], [1, led]);
  return { headnode, node001: { answers: { ...node001.answers, [move(id)]: answer } } };
};

/** Two members have one name, which etcd allows. */
const sameName: FakeCluster = { members: [NODE1, NODE2, { ...NODE3, name: 'node002', on: 'node003' }] };

export const cases: readonly ModuleCase[] = [
  ...['to', 'away_from'].map(parameter => ({
    name: `fails for an ambiguous member name in ${parameter}`,
    params: { [parameter]: 'node002' },
    groups,
    hosts: hosts([1, sameName]),
    expect: {
      failure: { code: 'ambiguous-member' as const, hint: new RegExp(`${parameter}: https://10\\.141\\.0\\.3:2380`) },
    },
  })),
  {
    name: 'accepts a peer URL in `to`',
    params: { to: 'https://10.141.0.1:2380' },
    groups,
    hosts: hosts([1, sameName]),
    expect: { changes: 'same', result: { leader_id: NODE1.id } },
  },
  {
    name: 'changes nothing if the member in `away_from` is not the leader',
    params: { away_from: 'node003' },
    groups,
    hosts: hosts([1, three]),
    expect: { changes: 'same', result: { leader: 'node001', leader_id: NODE1.id } },
  },
  {
    name: 'changes nothing if the member in `to` is the leader already',
    params: { to: 'node002' },
    groups,
    hosts: hosts([1, led]),
    expect: { changes: 'same', result: { leader: 'node002', leader_id: NODE2.id } },
  },
  {
    name: 'sends move-leader to the current leader',
    params: { to: 'node002' },
    groups,
    hosts: moving(NODE2.id, ''),
    expect: {
      changes: [{ what: 'leader', before: 'node001', after: 'node002' }],
      byHand: [
        {
          host: 'node001',
          command: `module load etcd/kube-default; ! etcdctl endpoint status | grep -q ', true, ' || etcdctl move-leader ${NODE2.id}`,
        },
      ],
      runs: [`node001: ${move(NODE2.id)}`],
      result: { leader: 'node002', leader_id: NODE2.id },
    },
  },
  {
    name: "the manual command names the leader's endpoint if it is typed on another host",
    params: { away_from: 'node001' },
    groups: { etcd: ['node003'] },
    hosts: {
      headnode: {},
      node003: {
        answers: {
          ...stubSequence(
            [2, etcdStubsOn('node003', { members: [NODE1, NODE3] })],
            [1, etcdStubsOn('node003', { members: [NODE1, NODE3], leader: 'node003' })],
          ),
          [move(NODE3.id)]: '',
        },
      },
    },
    expect: {
      changes: [{ what: 'leader', before: 'node001', after: 'node003' }],
      byHand: [
        {
          host: 'node003',
          command: `module load etcd/kube-default; ! ETCDCTL_ENDPOINTS=https://10.141.0.1:2379 etcdctl endpoint status | grep -q ', true, ' || ETCDCTL_ENDPOINTS=https://10.141.0.1:2379 etcdctl move-leader ${NODE3.id}`,
        },
      ],
      runs: [`node003: ${move(NODE3.id)}`],
    },
  },
  {
    name: 'a voter that is down is passed over',
    params: { away_from: 'node001' },
    groups,
    hosts: {
      headnode: {},
      node001: {
        answers: {
          ...hosts([2, secondDown], [1, { ...secondDown, leader: 'node003' }]).node001.answers,
          [move(NODE3.id)]: '',
        },
      },
    },
    expect: {
      changes: [{ what: 'leader', before: 'node001', after: 'node003' }],
      runs: [`node001: ${move(NODE3.id)}`],
      result: { leader: 'node003' },
    },
  },
  {
    name: 'a learner cannot lead',
    params: { to: 'node002' },
    groups,
    hosts: hosts([1, withLearner]),
    expect: { failure: { code: 'task-failed', message: /cannot lead: it is a learner/ } },
  },
  {
    name: 'fails if there is no other healthy voter',
    params: { away_from: 'node001' },
    groups,
    hosts: hosts([1, alone]),
    expect: { failure: { code: 'task-failed', message: /no healthy voter except node001/ } },
  },
];
