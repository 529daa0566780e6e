import type { GuardContext, MembershipRisk, ServiceRisk } from '../../core/guard.ts';
import { wait } from '../../host/wait.ts';
import { whyNotPromotable } from '../client/promote.ts';
import { type ClusterView, readCluster } from '../client/read-cluster.ts';
import { provenStableMs } from '../client/watch/stability.ts';
import { votersOf } from '../model/cluster.ts';
import { problemsOf } from '../model/problems.ts';

/**
 * etcd accepts a new member only if its voters have been connected for 5 s, so quorate waits a little longer than that.
 */
const CONNECTED_MS = 6000;
const POLL_MS = 500;

/**
 * Explains why the learner must not be promoted yet. Returns undefined if it is alive and in sync, or if the member is
 * not a learner.
 */
export async function outOfSync(id: string, { cluster, client }: ClusterView): Promise<string | undefined> {
  const learner = cluster.members.find(m => m.id === id);
  return learner?.role === 'learner' ? await whyNotPromotable(client, cluster, learner) : undefined;
}

/**
 * Before a member is added, waits until the voters have been connected for 6 s, counting any time already proven. There
 * is no wait with a single voter or in check mode. Returns the latest view of the cluster.
 */
export async function connectedLongEnough(
  risk: MembershipRisk | ServiceRisk,
  { probe }: GuardContext,
  first: ClusterView,
): Promise<ClusterView> {
  const adds = risk.kind === 'membership' && (risk.change === 'add-learner' || risk.change === 'add-voter');
  if (!adds || probe.check || votersOf(first.cluster.members).length < 2) return first;
  const untilMs = probe.clock.now() + CONNECTED_MS - (await provenStableMs(probe, first.cluster, 'connected'));
  if (untilMs <= probe.clock.now() || problemsOf(first.cluster).length > 0) return first;
  const { reading } = await wait(probe, {
    everyMs: POLL_MS,
    limit: { ms: untilMs - probe.clock.now(), isFixed: true },
    read: () => readCluster(probe, risk.access),
    whyWait: ({ cluster }) => (problemsOf(cluster).length > 0 ? undefined : {}),
  });
  return reading;
}
