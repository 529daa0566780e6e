import { type ClusterHosts, clusterKey, type EtcdCluster, isSameRoute } from '../../core/cluster.ts';
import { Failure } from '../../core/failure.ts';
import type { ClusterAccess, MembershipView, Risk } from '../../core/guard.ts';
import type { Host, Probe } from '../../core/host.ts';
import type { Inventory } from '../../core/inventory.ts';
import { type Plan, tasksOfPlan } from '../../core/plan.ts';
import { type HostLocator, hostOfMember } from '../../core/survey/placement.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import {
  type ConnectionOptions,
  hostOf,
  optionsOutsideTasks,
  probeOf,
  withoutGateways,
} from '../interpreter/hosts/host.ts';
import { adoptSudo } from '../interpreter/hosts/sudo.ts';
import type { RunContext } from '../interpreter/run-context.ts';
import type { RunDeps } from '../run-deps.ts';
import type { ClusterContext } from './cluster-context.ts';
import type { ListedMember } from './life-cycle/member.ts';

interface ClusterSource {
  readonly deps: RunDeps;
  readonly inventory: Pick<Inventory, 'groups'>;
}

/** The run's target cluster, whose members are shown before and after the run. */
export function targetCluster(site: ClusterSource): ClusterHosts {
  return withHosts(site.deps.clusters[0], site);
}

/** All etcd clusters of the inventory, the run's own first. */
export function clustersOf(site: ClusterSource): readonly ClusterHosts[] {
  return site.deps.clusters.map(cluster => withHosts(cluster, site));
}

function withHosts({ access, group }: EtcdCluster, { inventory }: ClusterSource): ClusterHosts {
  return { access, hosts: inventory.groups.get(group) ?? [] };
}

/** Returns the cluster to which the inventory assigns this host, or undefined if it is not an etcd host. */
export function clusterOn(host: string, site: ClusterSource): ClusterHosts | undefined {
  return clustersOf(site).findLast(({ hosts }) => hosts.includes(host));
}

/** Returns the cluster that the access settings identify, with the hosts from which it can be read. */
export function clusterAt(access: ClusterAccess, site: ClusterSource): ClusterHosts {
  const named = clustersOf(site).find(cluster => isSameRoute(cluster.access, access));
  return { access, hosts: access.via ?? (named ?? targetCluster(site)).hosts };
}

/** Like `clusterAt`, but with the inventory's own access settings, which stay valid when members move. */
export function clusterToProve(access: ClusterAccess, site: ClusterSource): ClusterHosts {
  return clustersOf(site).find(cluster => clusterKey(cluster.access) === clusterKey(access)) ?? clusterAt(access, site);
}

/** A probe for reading a cluster outside of any task. With `assumed` risks, it is in check mode. */
export function probeForRun(host: string, run: RunContext, assumed?: readonly Risk[]): Probe {
  return probeOf(host, optionsForRun(run, assumed));
}

/** A probe for asking the platform outside of any task. */
export function probeOfHead(run: RunContext): Probe {
  return probeForRun(run.inventory.groups.get('headnode')?.[0] ?? 'localhost', run);
}

/** A host for examining a cluster outside of any task, which includes a request that raft must commit. */
export function hostForRun(host: string, run: RunContext): Host {
  return hostOf(host, { ...optionsForRun(run), reach: 'own-keys' });
}

/** Watches the members until `signal` fires, if a task of the plan counts the time in which they were seen healthy. */
export function startWatch(plan: Plan, safety: ClusterContext, signal: AbortSignal): void {
  const isNeeded = tasksOfPlan(plan).some(({ module }) => module.needsWatch);
  const [host] = targetCluster(safety).hosts;
  if (safety.kind.predicts || !isNeeded || host === undefined) return;
  const options = { ...optionsForRun(safety), task: 'watch', signal: AbortSignal.any([signal, safety.deps.abort]) };
  safety.deps.guard.watch?.(probeOf(host, options));
}

function optionsForRun(run: RunContext, assumed?: readonly Risk[]): ConnectionOptions {
  const options = { ...optionsOutsideTasks('membership', run), ...(assumed && { check: true, assumed }) };
  return withoutGateways({ ...options, takesRecentReadings: true });
}

/**
 * Reads the current members through the first host of the cluster that answers, or returns undefined if none does. With
 * `assumed`, it returns the members as they would be after those changes.
 */
export async function readMembership(
  safety: ClusterContext,
  assumed?: readonly Risk[],
  { access, hosts }: ClusterHosts = targetCluster(safety),
): Promise<MembershipView | undefined> {
  const { deps } = safety;
  // With an environment module, one read already queries all hosts, so trying the first is enough.
  for (const host of access.endpoints ? hosts : hosts.slice(0, 1)) {
    try {
      const view = await deps.guard.membership(probeForRun(host, safety, assumed), access);
      if (view) return view;
    } catch (error) {
      // An unreachable host is not an error here, because the next one is tried.
      if (!(error instanceof Failure)) throw error;
    }
  }
  return undefined;
}

/** Reads the members and records the result in the run's history, even if the read failed. */
export async function readAndRecordMembership(
  safety: ClusterContext,
  cluster: ClusterHosts,
): Promise<MembershipView | undefined> {
  if (cluster.hosts.length === 0) return undefined;
  let view = await readMembership(safety, undefined, cluster);
  const isFirst = !safety.history.lastReading(cluster.access);
  if (!view && isFirst && (await adoptSudo(cluster.hosts, optionsForRun(safety))))
    view = await readMembership(safety, undefined, cluster);
  reportView(safety, cluster.access, view);
  return view;
}

/**
 * Adds a reading to the run's history if it has new information. `isOwnDoing` attributes any difference to the run's
 * own commands.
 */
export function reportView(
  safety: ClusterContext,
  access: ClusterAccess,
  view: MembershipView | undefined,
  isOwnDoing = false,
): void {
  const { history, deps } = safety;
  const last = history.lastReading(access);
  history.noteReading(access, { view, atMs: deps.clock.now() });
  const hasChangedMembers = (history.known(access)?.since.length ?? 0) > 0;
  const hasNewInformation = !last || stateOf(last.view) !== stateOf(view) || isOwnDoing || hasChangedMembers;
  // Views in check mode include assumed changes, so they are not recorded.
  if (safety.kind.predicts || !hasNewInformation) return;
  safety.emit({ type: 'seen', access, ...withoutUndefined({ view, isOwnDoing: isOwnDoing || undefined }) });
}

/** Records a membership view in the history, and shows it to the user if its members differ from those in `before`. */
export function reportMembers(
  safety: ClusterContext,
  access: ClusterAccess,
  { before, view }: { readonly before: MembershipView | undefined; readonly view: MembershipView },
): void {
  reportView(safety, access, view);
  if (!before || membersText(before) !== membersText(view))
    safety.emit({ type: 'membership', moment: 'between', view });
}

/** The parts of a view that the history compares. Neither an election nor a write is a change of the cluster. */
function stateOf(view: MembershipView | undefined): string {
  return JSON.stringify([view?.clusterId, view?.members.map(member => ({ ...member, leader: false }))]);
}

/**
 * Formats the members, as in "node001 (voter), node002 (learner)". The text changes with every addition, removal or
 * promotion.
 */
export function membersText({ members }: MembershipView): string {
  return members
    .map(member => `${member.name === '' ? member.id : member.name} (${member.role})`)
    .sort()
    .join(', ');
}

/** The inventory host on which a member runs. */
export function hostOfViewMember(locator: HostLocator, { id, peerUrl }: ListedMember): string | undefined {
  return hostOfMember(locator, id, [peerUrl]);
}

/** The member that runs on a host of the inventory. */
export function memberOn(
  host: string,
  { members }: MembershipView,
  { connections }: RunContext,
): ListedMember | undefined {
  return members.find(member => hostOfViewMember(connections, member) === host);
}
