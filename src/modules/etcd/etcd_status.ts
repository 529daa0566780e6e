import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { observe } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { type AccessParams, accessOf } from '../../etcd/client/access.ts';
import { toClusterResult } from '../../etcd/client/cluster-result.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { accessParams, alarmSchema, clusterResultProperties } from '../../etcd/client/schemas.ts';
import { faultTolerance, observedQuorumStatus } from '../../etcd/model/quorum-status.ts';

const params = closedObject({
  without_quorum: Type.Enum(['fail', 'tell'], {
    default: 'fail',
    description:
      'What to do if no member can list the others because there is no quorum. With `tell`, the task succeeds: `unseen` says why, the list of members is empty, and `spare_voters` is negative.',
  }),
  ...accessParams,
});

export const statusProperties = {
  ...clusterResultProperties,
  unseen: Type.String({ description: 'With `without_quorum: tell`: why the members are unknown; otherwise empty.' }),
  alarms: Type.Array(alarmSchema),
  quorum_status: Type.Object({
    voters: Type.Integer(),
    healthy: Type.Integer(),
    learners: Type.Integer(),
    quorum: Type.Integer(),
    spare_voters: Type.Integer({ description: 'Healthy voters beyond the quorum; negative without quorum.' }),
    fault_tolerance: Type.Integer({
      description: 'How many voters can fail without losing the quorum: `spare_voters`, but never below 0.',
    }),
  }),
};

const returns = Type.Object(statusProperties);

export type ClusterStatus = Static<typeof returns>;

export const etcdStatus = observe<typeof params, typeof returns>({
  name: 'etcd_status',
  foresees: true, // Also runs in check mode after skipped changes.
  members: 'told', // Reads the members, and only reports their state.
  summary: 'Reports the members of an etcd cluster, their health and the quorum. Does not fail if members are down.',
  description: [
    'Fails only if no host answers, or if none of them knows the members. A voter is healthy if it answers linearizable reads, a learner if it answers at',
    'all. Without quorum, linearizable reads are impossible, so every voter that answers at all counts as healthy.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'List the members',
      yaml: ['- etcd_status:', '  register: seen', '- debug:', '    var: seen.member_names'].join('\n'),
    },
  ],
  observe: readStatus,
});

export async function readStatus(
  probe: Probe,
  p: AccessParams & { readonly without_quorum: 'fail' | 'tell' },
): Promise<ClusterStatus> {
  const seen = await readCluster(probe, accessOf(probe, p)).catch((error: unknown) => {
    // `without_quorum: tell` only excuses a missing quorum. Any other error, such as an unreachable host, fails the task.
    if (p.without_quorum === 'tell' && error instanceof Failure && error.code === 'no-quorum') return error.message;
    throw error;
  });
  if (typeof seen === 'string') return { ...NO_MEMBERS, unseen: seen };
  const { cluster } = seen;
  const quorumStatus = observedQuorumStatus(cluster);
  const { spareVoters, ...counts } = quorumStatus;
  return {
    ...(await toClusterResult(seen)),
    unseen: '',
    alarms: cluster.alarms.map(a => ({ member_id: a.memberId, alarm: a.kind })),
    quorum_status: { ...counts, spare_voters: spareVoters, fault_tolerance: faultTolerance(quorumStatus) },
  };
}

export const NO_MEMBERS = {
  cluster_id: '',
  leader: '',
  voters: 0,
  learners: 0,
  unstarted: false,
  etcdctl_version: '',
  voter_names: [],
  learner_names: [],
  member_names: [],
  peer_urls: [],
  members: [],
  member_nodes: [],
  voter_nodes: [],
  healthy_voter_nodes: [],
  has_quorum: false,
  versions: [],
  warnings: [],
  etcdctl_warnings: [],
  alarms: [],
  quorum_status: { voters: 0, healthy: 0, learners: 0, quorum: 1, spare_voters: -1, fault_tolerance: 0 },
};
