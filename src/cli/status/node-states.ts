import type { Probe } from '../../core/host.ts';
import type { Inventory } from '../../core/inventory.ts';
import type { BcmSite } from '../../diagnosis/bcm-site.ts';
import type { Examination, Examined } from '../../diagnosis/examine.ts';
import type { NodeState } from '../../diagnosis/situation.ts';
import { reachableEndpoints } from '../../etcd/client/reachable-endpoints.ts';
import type { ObservedMember } from '../../etcd/model/cluster.ts';

/** Puts together what is known of a node. */
export function nodeState(
  name: string,
  { hosts }: Inventory,
  examinations: readonly Examination[],
  { statuses, roles }: BcmSite,
): NodeState {
  const found = examinations.map(one => one.found.get(name)).find(one => one !== undefined);
  const deviceStatus = statuses.get(name);
  const loginProblem = found ? undefined : examinations.map(one => one.locked.get(name)).find(one => one !== undefined);
  const isSlow =
    !found && !loginProblem && deviceStatus !== 'DOWN' && !examinations.some(one => one.unreachable.has(name));
  const role = roles.get(name);
  return {
    name,
    address: hosts.get(name)?.address ?? name,
    clockOffsetMs: found?.clockOffsetMs ?? 0,
    ...(found ? { report: found.report } : {}),
    ...(isSlow ? { isSlow } : {}),
    ...(loginProblem ? { loginProblem } : {}),
    ...(deviceStatus === undefined ? {} : { deviceStatus }),
    ...(role === undefined ? {} : { role }),
  };
}

/** Returns the hosts on which the members run, by their names or addresses. */
export function membersOn(members: readonly ObservedMember[], probe: Probe): readonly string[] {
  return members.flatMap(({ name, peerUrls }) => {
    const names = [name, ...peerUrls.map(url => URL.parse(url)?.hostname ?? '')];
    return names.map(one => probe.hostAt(one)).find(host => host !== undefined) ?? [];
  });
}

/** Returns the nodes among `runs` whose etcd does not take connections from another one of them. */
export async function blockedNodes(
  runs: readonly string[],
  examined: ReadonlyMap<string, Examined>,
  probeOf: (name: string) => Probe,
): Promise<readonly string[]> {
  const checks = runs.map(async (name, i): Promise<readonly string[]> => {
    const from = runs[i === 0 ? 1 : 0];
    const urls = examined.get(name)?.report.settings.get('initial-advertise-peer-urls')?.split(',') ?? [];
    if (from === undefined || urls.length === 0) return [];
    return (await reachableEndpoints(probeOf(from), urls)).length === 0 ? [name] : [];
  });
  return (await Promise.all(checks)).flat();
}

/** Returns nodes that BCM reports as up; those in the category of a member come first. */
export function sparesAmong(
  nodes: readonly string[],
  o: { members: readonly string[]; taken: readonly string[]; inventory: Inventory; site: BcmSite },
): readonly string[] {
  const { members, taken, inventory, site } = o;
  const groups = [...inventory.groups].filter(([name]) => name !== 'all' && name !== 'etcd').map(([, hosts]) => hosts);
  const isAlike = (node: string) => groups.some(hosts => hosts.includes(node) && hosts.some(h => members.includes(h)));
  const free = nodes.filter(node => ![...members, ...taken].includes(node) && site.statuses.get(node) === 'UP');
  return free.toSorted((a, b) => Number(isAlike(b)) - Number(isAlike(a)));
}

/**
 * Returns the overlay from which most of the `nodes` have the role, because nodes stay in the one for learners only
 * briefly.
 */
export function overlayIn({ roles }: BcmSite, nodes: readonly string[]): { readonly overlay?: string } {
  const names = [...roles].flatMap(([node, role]) =>
    role?.from === 'overlay' && nodes.includes(node) ? [role.name] : [],
  );
  const counts = [...Map.groupBy(names, name => name)].toSorted(([, a], [, b]) => b.length - a.length);
  const [overlay] = counts.find(([name]) => !name.endsWith('-learners')) ?? [];
  return overlay === undefined ? {} : { overlay };
}
