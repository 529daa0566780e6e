import type { Probe } from '../../core/host.ts';
import type { Inventory } from '../../core/inventory.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { isStarted } from '../../etcd/model/cluster.ts';
import { readDataRevision } from '../../facts/host/data-revision.ts';
import type { Examination } from '../../facts/host/examine.ts';
import { isLeftOver } from '../../facts/host/node-report.ts';
import type { PlatformNodes } from '../../platforms/platform.ts';
import type { NodeState, PlacedCluster } from '../situation.ts';

/** Combines the inventory, the examination results and the platform's data into the state of one node. */
export function nodeState(
  name: string,
  { hosts, groups }: Inventory,
  examinations: readonly Examination[],
  { statuses, roles, isOff, awaitingConfirmation, inMaintenance }: PlatformNodes & { readonly isOff: boolean },
): NodeState {
  const found = examinations.map(one => one.found.get(name)).find(one => one !== undefined);
  const deviceStatus = statuses.get(name);
  const loginProblem = found ? undefined : examinations.map(one => one.locked.get(name)).find(one => one !== undefined);
  const isSlow = !found && !loginProblem && !isOff && !examinations.some(one => one.unreachable.has(name));
  const role = roles.get(name);
  return {
    name,
    address: hosts.get(name)?.address ?? name,
    isLocal: hosts.get(name)?.connection === 'local' ? true : undefined,
    isPassiveHead: groups.get('passive_headnode')?.includes(name) ? true : undefined,
    folder: hosts.get(name)?.etcdVars?.quorate_folder,
    clockOffsetMs: found?.clockOffsetMs ?? 0,
    report: found?.report,
    unread: found?.unread,
    isSlow: isSlow || undefined,
    loginProblem,
    deviceStatus,
    awaitsConfirmation: awaitingConfirmation?.includes(name) || undefined,
    isInMaintenance: inMaintenance?.includes(name) || undefined,
    role,
  };
}

/** Adds the revision of the node's data. Without a quorum, this decides which node has the newest data. */
async function withRevision(node: NodeState, probe: Probe): Promise<NodeState> {
  const { name, report, status } = node;
  if (!report) return node;
  if (status || report.data.writtenMs === 0) return { ...node, revision: status?.revision ?? 0 };
  const reading = () => readDataRevision(otherHost(probe, name), probe.cluster.access, report.data.directory);
  return { ...node, revision: (await orNothing(reading)) ?? -1 };
}

/**
 * Returns the spare nodes that BCM reports as up, or all spare nodes if BCM was not asked. The nodes that an unfinished
 * run has chosen come first. Then come those that have just lost their member, as the plan that removed it has
 * announced, and those in the category of a member.
 */
export function sparesAmong(
  nodes: readonly string[],
  o: Record<'members' | 'chosen' | 'former', readonly string[]> & { inventory: Inventory; site: PlatformNodes },
): readonly string[] {
  const { members, chosen, former, inventory, site } = o;
  const groups = [...inventory.groups].filter(([name]) => name !== 'all' && name !== 'etcd').map(([, hosts]) => hosts);
  const isAlike = (node: string) => groups.some(hosts => hosts.includes(node) && hosts.some(h => members.includes(h)));
  const isUp = (node: string): boolean => site.statuses.size === 0 || site.statuses.get(node) === 'UP';
  const free = nodes.filter(node => !members.includes(node) && isUp(node));
  const rank = (node: string): number =>
    4 * Number(chosen.includes(node)) + (former.includes(node) ? 2 : Number(isAlike(node)));
  return free.toSorted((a, b) => rank(b) - rank(a));
}

/**
 * Returns the BCM overlay that gives most of the `nodes` their etcd role. The learners' overlay is ignored, because
 * nodes stay in it only briefly.
 */
export function overlayIn({ roles }: PlatformNodes, nodes: readonly string[]): string | undefined {
  const names = [...roles].flatMap(([node, role]) =>
    role?.from === 'overlay' && !role.isForLearners && !role.isTrial && nodes.includes(node) ? [role.name] : [],
  );
  const counts = [...Map.groupBy(names, name => name)].toSorted(([, a], [, b]) => b.length - a.length);
  return counts[0]?.[0];
}

/**
 * Filters out the hosts that are unrelated to the cluster. If no host is known to be related, it keeps the hosts that
 * did not answer, since any of them may be.
 */
export function relatedHosts(
  nodes: readonly NodeState[],
  known: readonly string[],
  cluster: PlacedCluster | undefined,
): readonly NodeState[] {
  const isUnplaced = cluster?.members.some(member => isStarted(member) && member.node === undefined);
  const found = nodes.filter(({ name, report }) => {
    if (known.includes(name)) return true;
    return report ? isLeftOver(report, cluster) || (!cluster && report.data.owner) : isUnplaced;
  });
  return found.length > 0 || cluster ? found : nodes.filter(({ report }) => !report);
}

/** Adds each node's etcd status and data revision, which are needed only if there is no quorum. */
export async function withoutQuorum(
  nodes: readonly NodeState[],
  cluster: PlacedCluster | undefined,
  probe: Probe,
): Promise<readonly NodeState[]> {
  if (cluster?.linearizable) return nodes;
  const mayBeLost = nodes.some(({ report }) => !report?.data.owner || !report.unit.hasProcess);
  const completed = nodes.map(async node => {
    const status = cluster?.members.find(member => member.node === node.name)?.status;
    const asked = status ? { ...node, status } : node;
    return mayBeLost ? await withRevision(asked, probe) : asked;
  });
  return await Promise.all(completed);
}
