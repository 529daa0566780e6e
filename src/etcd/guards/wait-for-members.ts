import type { GuardContext, MembershipRisk, ServiceRisk } from '../../core/guard.ts';
import { PROMOTE_MAX_LAG, readProgress, whyNotInSync } from '../client/progress.ts';
import { type ClusterView, healthyForMs, readCluster } from '../client/read-cluster.ts';
import { displayName, votersOf } from '../model/cluster.ts';
import { problemsOf } from '../model/problems.ts';

/** etcd looks back 5 s for connections between its voters; before an add they must have held a little longer. */
const CONNECTED_MS = 6000;
const POLL_MS = 1000;

/** Why the learner must not be promoted now; undefined where it is alive and in sync. Twice, because indexes move. */
export async function outOfSync(id: string, { cluster, client }: ClusterView): Promise<string | undefined> {
  const learner = cluster.members.find(m => m.id === id);
  if (!learner || learner.role === 'voter') return undefined;
  let why: string | undefined;
  for (let poll = 0; poll < 2; poll += 1) {
    const progress = await readProgress(client, cluster, learner);
    const lacking = 'why' in progress ? progress.why : whyNotInSync(progress.value, PROMOTE_MAX_LAG);
    if (lacking === undefined) return undefined;
    why = 'why' in progress ? lacking : `${displayName(learner)} ${lacking}`;
    await client.probe.clock.sleep(500, client.probe.signal);
  }
  return why;
}

/**
 * Before an add the voters must have been connected for 6 s, of which earlier looks of the run may have seen a part. A single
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
  let last = first;
  const until = probe.clock.now() + CONNECTED_MS;
  const provenHealthy = () => probe.clock.now() >= until || healthyForMs(probe, last.cluster.id) >= CONNECTED_MS;
  while (problemsOf(last.cluster).length === 0 && !provenHealthy()) {
    await probe.clock.sleep(POLL_MS, probe.signal);
    last = await readCluster(probe, risk.access);
  }
  return last;
}
