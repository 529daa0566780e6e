import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import type { FakeCluster } from '../../support/etcd-stubs.ts';
import { etcdctl, etcdStubsOn, NODE1, NODE2, NODE3, stubSequence } from '../../support/etcd-stubs.ts';

const three: FakeCluster = { members: [NODE1, NODE2, NODE3] };
const oneDown: FakeCluster = { members: [NODE1, NODE2, { ...NODE3, down: true }] };
const hosts = (...phases: readonly (readonly [number, FakeCluster])[]) => ({
  headnode: {},
  node001: { answers: stubSequence(...phases.map(([n, c]) => [n, etcdStubsOn('node001', c)] as const)) },
});
const groups = { etcd: ['node001'] };

export const cases: readonly ModuleCase[] = [
  {
    name: 'succeeds once the cluster has been healthy for six seconds',
    params: {},
    groups,
    hosts: hosts([1, three]),
    expect: {
      sleptMs: 6000,
      progress: [/^healthy for 0 of 6 s$/, /^healthy for 5 of 6 s$/],
      result: { voters: 3, learners: 0, quorum: 2, fault_tolerance: 1, leader: 'node001', revision: 42, hash: '' },
    },
  },
  {
    name: 'the last check comes when the period ends, even between two polls',
    params: { stable_for: 1.2 },
    groups,
    hosts: hosts([1, three]),
    expect: { sleptMs: 1200, result: { voters: 3 } },
  },
  {
    name: 'an unhealthy moment restarts the six seconds',
    params: {},
    groups,
    hosts: hosts([3, three], [2, oneDown], [1, three]),
    expect: { sleptMs: 9300, progress: [/^node003 does not answer$/], result: { voters: 3 } },
  },
  {
    name: 'fails after the timeout if a voter stays down',
    params: { timeout: 20 },
    groups,
    hosts: hosts([1, oneDown]),
    expect: {
      sleptMs: 20_000,
      failure: { code: 'task-failed', message: /^node003 does not answer$/, hint: /quorate status/ },
    },
  },
  {
    name: 'checks once without waiting if timeout and stable_for are 0',
    params: { timeout: 0, stable_for: 0 },
    groups,
    hosts: hosts([1, three]),
    expect: { sleptMs: 0, result: { voter_names: ['node001', 'node002', 'node003'] } },
  },
  {
    name: 'fails with no-quorum, and names the voters that do not answer',
    params: { timeout: 0 },
    groups,
    hosts: hosts([1, { members: [NODE1, { ...NODE2, down: true }] }]),
    expect: {
      failure: { code: 'no-quorum', message: /1 of 2 voters answers?, but the quorum is 2; no answer from node002$/ },
    },
  },
  {
    name: 'tolerates an alarm that is listed in known_alarms',
    params: { timeout: 0, stable_for: 0, known_alarms: [{ member_id: NODE2.id, alarm: 'CORRUPT' }] },
    groups,
    hosts: hosts([1, { ...three, alarms: [{ member: 'node002', kind: 2 }] }]),
    expect: { result: { voters: 3 } },
  },
  {
    name: 'fails at once on an alarm',
    params: {},
    groups,
    hosts: hosts([1, { ...three, alarms: [{ member: 'node002', kind: 2 }] }]),
    expect: { sleptMs: 0, failure: { code: 'task-failed', message: /node002 has raised the alarm CORRUPT/ } },
  },
  {
    name: 'fails if a member of another cluster answers at the URL of a member',
    params: {},
    groups,
    hosts: hosts([1, { members: [NODE1, NODE2, { ...NODE3, clusterId: 'abc' }] }]),
    expect: {
      failure: {
        code: 'wrong-cluster',
        message: /a member of another cluster \(abc.*\) answers at the URL of node003/,
      },
    },
  },
  {
    name: 'fails at once if etcd is older than min_version',
    params: { min_version: '3.5.0' },
    groups,
    hosts: hosts([1, { members: [{ ...NODE1, version: '3.4.23' }] }]),
    expect: {
      sleptMs: 0,
      failure: { code: 'version-refused', message: /etcd 3\.4\.23 is running, but at least 3\.5\.0/ },
    },
  },
  {
    name: 'known faults are named',
    params: { stable_for: 0 },
    groups,
    hosts: hosts([1, { members: [{ ...NODE1, version: '3.5.5' }] }]),
    expect: {
      result: {
        versions: ['3.5.5'],
        warnings: [
          'etcd 3.5.5: the data of members can differ (its changelog; fixed in 3.5.6)',
          'etcd 3.5.5: a learner that never started can be promoted (etcd-io/etcd #15097; fixed in 3.5.7)',
          'etcd 3.5.5: a promotion can be lost in an update to 3.6 (etcd-io/etcd #19557; fixed in 3.5.20)',
          'etcd 3.5.5: a defragmentation while a snapshot is received corrupts data (its changelog; fixed in 3.5.23)',
          'etcd 3.5.5: its members must not be updated to 3.6 yet (etcd-io/etcd #20793, #20967; fixed in 3.5.26)',
          'etcd 3.5.5: a crash during a compaction can lower the revision (etcd-io/etcd #17865; fixed in 3.5.14)',
          'etcd 3.5.5: an error during a defragmentation can crash the member (etcd-io/etcd #18842; fixed in 3.5.17)',
          'etcd 3.5.5: a promotion through a follower fails if authentication is enabled (etcd-io/etcd #20757; fixed in 3.5.28)',
          'etcd 3.5.5: adding a member is refused while one member is down (etcd-io/etcd #21669; fixed in 3.5.30)',
          'etcd 3.5.5: `member update` of a learner hides its learner status (etcd-io/etcd #21694; fixed in 3.5.31)',
        ],
      },
    },
  },
  {
    name: 'fails if the number of voters differs from `voters`',
    params: { voters: 3, timeout: 0 },
    groups,
    hosts: hosts([1, { members: [NODE1, NODE2] }]),
    expect: { failure: { code: 'task-failed', message: /there are 2 voters, not 3/ } },
  },
  {
    name: 'fails if there are more learners than `learners`',
    params: { learners: 0, timeout: 0 },
    groups,
    hosts: hosts([1, { members: [NODE1, NODE2, { ...NODE3, learner: true }] }]),
    expect: { failure: { code: 'task-failed', message: /^there are 1 learners, not 0: node003$/ } },
  },
  {
    name: 'returns the hash if all voters have the same data',
    params: { equal_hashes: true, stable_for: 0 },
    groups,
    hosts: hosts([1, three]),
    expect: { result: { hash: 'deadbeef', revision: 42 } },
  },
  {
    name: 'a lost write shows in the hashes',
    params: { equal_hashes: true, stable_for: 0 },
    groups,
    hosts: hosts([1, { members: [NODE1, NODE2, { ...NODE3, hash: 1 }] }]),
    expect: {
      failure: {
        code: 'task-failed',
        message: /differs at revision 42: node001 deadbeef, node002 deadbeef, node003 1/,
      },
    },
  },
  {
    name: 'in check mode, a learner that was assumed and promoted counts as a voter',
    params: { voters: 2, equal_hashes: true },
    groups,
    hosts: hosts([1, { members: [NODE1] }]),
    assumed: (['add-learner', 'promote'] as const).map(change => ({
      kind: 'membership',
      change,
      member: { name: 'node002', peerUrl: 'https://10.141.0.2:2380' },
      access: { module: 'etcd/kube-default' },
    })),
    expect: { sleptMs: 0, result: { voters: 2, voter_names: ['node001', 'node002'], unstarted: false } },
  },
  {
    name: 'compares the hashes of an idle cluster that was compacted at its newest revision',
    params: { stable_for: 0, equal_hashes: true },
    groups,
    hosts: {
      headnode: {},
      node001: {
        answers: {
          ...etcdStubsOn('node001', { members: [NODE1] }),
          [etcdctl(['node001'], 'endpoint hashkv --rev=42 --write-out=json', 60)]: {
            code: 1,
            stdout: '[]',
            stderr: 'Error: etcdserver: mvcc: required revision has been compacted',
          },
          [etcdctl(['node001'], 'endpoint hashkv --rev=0 --write-out=json', 60)]:
            '[{"HashKV":{"header":{"revision":42},"hash":255,"compact_revision":42}}]',
        },
      },
    },
    expect: { result: { hash: 'ff' } },
  },
  {
    name: 'in check mode, the data of a learner that would be promoted are not compared',
    params: { voters: 2, equal_hashes: true },
    groups,
    hosts: {
      headnode: {},
      node001: {
        answers: {
          ...etcdStubsOn('node001', { members: [NODE1, { ...NODE2, learner: true }] }),
          [etcdctl(['node002'], 'endpoint hashkv --rev=42 --write-out=json', 60)]: {
            code: 1,
            stdout: '[]',
            stderr: 'Error: etcdserver: rpc not supported for learner',
          },
        },
      },
    },
    assumed: [
      {
        kind: 'membership',
        change: 'promote',
        member: { id: NODE2.id },
        access: { module: 'etcd/kube-default' },
      },
    ],
    expect: { result: { voters: 2, hash: 'deadbeef' } },
  },
  {
    name: 'in check mode, the data of a voter that is down and would be started are not compared',
    params: { voters: 3, equal_hashes: true },
    groups,
    hosts: { ...hosts([1, { members: [NODE1, NODE2, { ...NODE3, down: true }] }]), node003: {} },
    assumed: [{ kind: 'configuration', overlay: 'kube-default-etcd', starts: ['node003'] }],
    expect: { sleptMs: 0, result: { voters: 3, fault_tolerance: 1, hash: 'deadbeef' } },
  },
  {
    name: 'in check mode, a voter that would be stopped and started is healthy',
    params: { voters: 3 },
    groups,
    hosts: hosts([1, { members: [NODE1, NODE2, NODE3] }]),
    assumed: [
      {
        kind: 'service',
        effect: 'stop',
        hosts: ['node003'],
        together: false,
        access: { module: 'etcd/kube-default' },
      },
      { kind: 'start', hosts: ['node003'] },
    ],
    expect: { result: { voters: 3, fault_tolerance: 1 } },
  },
  {
    name: 'in check mode, no hashes are compared if all current voters would be removed',
    params: { equal_hashes: true, stable_for: 0 },
    groups,
    hosts: hosts([1, { members: [NODE1] }]),
    assumed: [
      ...(['add-learner', 'promote'] as const).map(change => ({
        kind: 'membership' as const,
        change,
        member: { name: 'node002', peerUrl: 'https://10.141.0.2:2380' },
        access: { module: 'etcd/kube-default' },
      })),
      { kind: 'membership', change: 'remove', member: { id: NODE1.id }, access: { module: 'etcd/kube-default' } },
    ],
    expect: { result: { voters: 1, voter_names: ['node002'], hash: '' } },
  },
  {
    name: 'in check mode, the data of a learner that has not started are not compared',
    params: { voters: 2, equal_hashes: true },
    groups,
    hosts: hosts([1, { members: [NODE1, { id: 'abc', name: '', learner: true }] }]),
    assumed: [
      {
        kind: 'membership',
        change: 'promote',
        member: { id: 'abc', name: 'node003' },
        access: { module: 'etcd/kube-default' },
      },
    ],
    expect: { result: { voters: 2, voter_names: ['node001', 'node003'], hash: 'deadbeef' } },
  },
  {
    name: 'counts "permission denied" for the health key as a healthy response',
    params: { stable_for: 0 },
    groups,
    hosts: {
      headnode: {},
      node001: {
        answers: {
          ...etcdStubsOn('node001', three),
          [etcdctl(['node001'], 'get health --write-out=json', 5)]: {
            code: 1,
            stderr: 'Error: etcdserver: permission denied\n',
          },
        },
      },
    },
    expect: { result: { voters: 3 } },
  },
];
