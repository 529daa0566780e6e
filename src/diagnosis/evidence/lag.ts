import type { Client } from '../../etcd/client/client.ts';
import { readRaftProgress } from '../../etcd/client/progress.ts';
import type { PlacedCluster, PlacedMember } from '../situation.ts';

/** So many entries are in flight under ordinary traffic. */
const USUAL_LAG = 10;

/**
 * Asks the leader about each member that seems to be behind. The members report their indexes at different moments, so
 * the difference between two of them mostly shows the writes in between.
 */
export async function withLags(client: Client, cluster: PlacedCluster): Promise<PlacedCluster> {
  const leader = cluster.members.find(({ id }) => id === cluster.leaderId);
  const measure = async (member: PlacedMember): Promise<PlacedMember> => {
    const { status } = member;
    if (!leader?.status || !status || leader.status.raftIndex - status.raftIndex <= USUAL_LAG) return member;
    const progress = await readRaftProgress(client, leader, member);
    const unapplied = Math.max(0, status.raftIndex - status.raftAppliedIndex);
    return 'value' in progress ? { ...member, lag: progress.value.lag + unapplied } : member;
  };
  return { ...cluster, members: await Promise.all(cluster.members.map(measure)) };
}
