import type { MembershipView } from '../../core/guard.ts';
import type { Cluster } from '../model/cluster.ts';
import { observedQuorumStatus } from '../model/quorum-status.ts';
import { versionsOf } from '../model/version.ts';

/** Converts a cluster to the summary that is shown to users and stored in the journal. */
export function viewOf(cluster: Cluster): MembershipView {
  const revisions = cluster.members.flatMap(({ status }) => (status?.clusterId === cluster.id ? status.revision : []));
  const alarms = [...new Set(cluster.alarms.map(({ kind }) => kind))];
  return {
    clusterId: cluster.id,
    members: cluster.members.map(m => ({
      id: m.id,
      name: m.name,
      role: m.role,
      health: m.health,
      leader: m.id === cluster.leaderId,
      peerUrl: m.peerUrls[0] ?? '',
    })),
    quorumStatus: observedQuorumStatus(cluster),
    ...(alarms.length > 0 && { alarms }),
    versions: versionsOf(cluster),
    ...(revisions.length > 0 && { revision: Math.max(...revisions) }),
  };
}
