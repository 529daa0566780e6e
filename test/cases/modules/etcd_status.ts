import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import type { FakeCluster } from '../../support/etcd-stubs.ts';
import { CLUSTER_ID, etcdctl, etcdStubsOn, NODE1, NODE2, NODE3 } from '../../support/etcd-stubs.ts';

const hosts = (cluster: FakeCluster) => ({ headnode: {}, node001: { answers: etcdStubsOn('node001', cluster) } });
const keyCount = (node: string) => ({
  [etcdctl([node], 'get  --from-key --keys-only --limit=1 --write-out=json', 5)]: '{"count":7}',
});
const groups = { etcd: ['node001'] };

export const cases: readonly ModuleCase[] = [
  {
    name: 'reports no spare voter if one of three is down',
    params: {},
    groups,
    hosts: hosts({ members: [NODE1, NODE2, { ...NODE3, down: true }], leader: 'node002' }),
    expect: {
      result: {
        cluster_id: CLUSTER_ID,
        leader: 'node002',
        member_names: ['node001', 'node002', 'node003'],
        unstarted: false,
        versions: ['3.5.31'],
        warnings: [],
        etcdctl_version: '3.5.16',
        etcdctl_warnings: [
          'etcdctl 3.5.16: `member promote -w json` crashes after the promotion was made (measured with 3.4.23 and 3.5.16; fixed in 3.5.30)',
          'etcdctl 3.5.16: `member list -w json --hex` does not show which members are learners (measured)',
          'etcdctl 3.5.16: `snapshot status` accepts a truncated file, or crashes (measured)',
        ],
        quorum_status: { voters: 3, healthy: 2, learners: 0, quorum: 2, spare_voters: 0, fault_tolerance: 0 },
      },
    },
  },
  {
    name: 'IDs keep all their digits',
    params: {},
    groups,
    hosts: hosts({ members: [NODE1] }),
    expect: {
      result: { members: [{ id: '949b2374dd5ed658', leader: true, health: 'healthy', revision: 42 }] } as never,
    },
  },
  {
    name: 'reports the members without a quorum, as etcd 3.4 still lists them',
    params: {},
    groups,
    hosts: hosts({ members: [NODE1, { ...NODE2, down: true }] }),
    expect: {
      result: {
        quorum_status: { voters: 2, healthy: 1, learners: 0, quorum: 2, spare_voters: -1, fault_tolerance: 0 },
      },
    },
  },
  {
    name: 'reports an alarm, an unstarted learner and known faults',
    params: {},
    groups,
    hosts: hosts({
      members: [
        { ...NODE1, version: '3.4.23' },
        { ...NODE3, name: '', learner: true },
      ],
      alarms: [{ member: 'node001', kind: 1 }],
    }),
    expect: {
      result: {
        alarms: [{ member_id: NODE1.id, alarm: 'NOSPACE' }],
        unstarted: true,
        voters: 1,
        learners: 1,
        learner_names: [],
        peer_urls: ['https://10.141.0.1:2380', 'https://10.141.0.3:2380'],
        versions: ['3.4.23'],
      },
    },
  },
  {
    name: 'fails if the hosts belong to two clusters',
    params: { via: ['node001', 'node002'] },
    hosts: {
      headnode: {},
      node001: { answers: { ...etcdStubsOn('node001', { members: [NODE1] }), ...keyCount('node001') } },
      node002: { answers: { ...etcdStubsOn('node002', { members: [NODE2], id: 'abcdef' }), ...keyCount('node002') } },
    },
    expect: {
      failure: {
        code: 'wrong-cluster',
        message: /the cluster eef6e88516650e5b on node001 .* it has 7 keys.*; the cluster abcdef on node002/,
      },
    },
  },
];
