// A run must not continue or report success while clients may reach a cluster other than the user's.

import type { ClusterHosts } from '../../core/cluster.ts';
import { type Choice, ONLY_STATUS } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { MembershipView } from '../../core/guard.ts';
import { faultOf } from '../interpreter/fault.ts';
import type { RunContext } from '../interpreter/run-context.ts';
import type { ClusterContext } from './cluster-context.ts';
import { memberOn, probeForRun, targetCluster } from './membership.ts';

const NEW_CLUSTER = 'new-cluster';
const SEE_CLUSTERS: Choice = {
  ...ONLY_STATUS,
  purpose: 'To see which cluster has the data, and how to stop the other',
};

/** Commands of unknown effect that have just run. */
interface Commands {
  readonly name: string;
  readonly hosts: readonly string[];
  readonly sinceMs: number;
}

interface Views {
  readonly before: MembershipView | undefined;
  readonly after: MembershipView | undefined;
}

/**
 * Halts the run if commands of unknown effect started an etcd that formed a new cluster, which no guard could predict.
 */
export async function haltIfClusterBootstrapped(
  safety: ClusterContext,
  cluster: ClusterHosts,
  { name, hosts: commandHosts, sinceMs }: Commands,
  views: Views,
): Promise<void> {
  const hosts = suspectHosts(safety, cluster, commandHosts, views);
  const [first] = hosts;
  if (first === undefined || safety.consent.allows(NEW_CLUSTER)) return;
  const query = { hosts, sinceMs, wasSeen: views.before !== undefined };
  const newClusters = await safety.deps.guard.clustersBootstrappedSince(
    probeForRun(first, safety),
    cluster.access,
    query,
  );
  if (newClusters.length === 0) return;
  const message = `${name} started etcd without data, which has bootstrapped a new cluster: ${newClusters.join('; ')}`;
  const note = `only to bootstrap a new cluster on purpose, add --allow ${NEW_CLUSTER}`;
  safety.halt(faultOf(new Failure('guard-refused', message, { note, choices: [SEE_CLUSTERS] })));
}

/**
 * Returns the hosts to check for a new cluster: all if the cluster ID changed or the revision dropped, otherwise the
 * commands' hosts that have no healthy member.
 */
function suspectHosts(
  safety: ClusterContext,
  { hosts }: ClusterHosts,
  commandHosts: readonly string[],
  { before, after }: Views,
): readonly string[] {
  if (before && after && (after.clusterId !== before.clusterId || (after.revision ?? 0) < (before.revision ?? 0)))
    return hosts;
  const runsMember = (host: string): boolean =>
    after !== undefined && memberOn(host, after, safety)?.health === 'healthy';
  return hosts.filter(host => commandHosts.includes(host) && !runsMember(host));
}

/**
 * Throws Failure `wrong-cluster` if another cluster is serving on the etcd hosts at the end of an otherwise successful
 * run. `pass` is the pass that did the work.
 */
export async function refuseConflictingClusters(safety: ClusterContext, pass: RunContext): Promise<void> {
  const { access, hosts } = targetCluster(safety);
  const [first] = hosts;
  const hasFailed = safety.halted(false) !== undefined || pass.failedHosts.size > 0;
  if (first === undefined || safety.kind.predicts || hasFailed || safety.consent.allows(NEW_CLUSTER)) return;
  const conflicts = await safety.deps.guard.conflictingClusters(probeForRun(first, safety), access);
  if (conflicts.length === 0) return;
  const message = `all tasks were done on the right cluster, but clients may also reach ${conflicts.join('; ')}`;
  throw new Failure('wrong-cluster', message, { choices: [SEE_CLUSTERS] });
}
