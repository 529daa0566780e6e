import type { GuardContext, MembershipRisk, ServiceRisk } from '../../core/guard.ts';
import { AGAIN, poll } from '../../host/retry.ts';
import { whyNotPromotable } from '../client/promote.ts';
import { type ClusterView, readCluster } from '../client/read-cluster.ts';
import { provenStableMs } from '../client/stability.ts';
import { votersOf } from '../model/cluster.ts';
import { problemsOf } from '../model/problems.ts';

/** etcd looks back 5 s for connections between its voters; before an add they must have held a little longer. */
const CONNECTED_MS = 6000;
const POLL_MS = 500;

/** Why the learner must not be promoted now; undefined if it is alive and in sync, or is no learner. */
export async function outOfSync(id: string, { cluster, client }: ClusterView): Promise<string | undefined> {
  const learner = cluster.members.find(m => m.id === id);
  return learner?.role === 'learner' ? await whyNotPromotable(client, cluster, learner) : undefined;
}

/**
 * Before an add the voters must have been connected for 6 s, of which a part may be proven already. A single
 * voter has nobody to be connected with; and nothing is waited for where nothing will be changed. Gives the cluster as it was
 * last seen.
 */
export async function connectedLongEnough(
  risk: MembershipRisk | ServiceRisk,
  { probe }: GuardContext,
  first: ClusterView,
): Promise<ClusterView> {
  const adds = risk.kind === 'membership' && (risk.change === 'add-learner' || risk.change === 'add-voter');
  if (!adds || probe.check || votersOf(first.cluster.members).length < 2) return first;
  const untilMs = probe.clock.now() + CONNECTED_MS - (await provenStableMs(probe, first.cluster, 'connected'));
  let seen: ClusterView | undefined;
  return await poll(probe, POLL_MS, async () => {
    seen = seen ? await readCluster(probe, risk.access) : first;
    return probe.clock.now() >= untilMs || problemsOf(seen.cluster).length > 0 ? seen : AGAIN;
  });
}
