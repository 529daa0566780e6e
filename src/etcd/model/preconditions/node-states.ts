// Reads the facts of a node, and looks them up in the table of node states. The preconditions, the findings of `status`
// and its planner all see a node through this file.
import { hasPeerUrl, isStarted } from '../cluster.ts';
import { lackingLimits } from '../must-agree.ts';
import { type NamedNodeRow, type NodeFacts, rowOf } from '../node-table.ts';
import {
  type HostReading,
  isHealthyVoter,
  memberOn,
  type PlacedMember,
  type SiteNodes,
  type StartingState,
  voterLabels,
} from './situation.ts';

export function readNode(node: string, situation: StartingState): NodeFacts {
  const member = memberOn(node, situation);
  const host = situation.hosts?.get(node);
  const isHealthy = member?.health === 'healthy';
  return {
    role: roleOf(node, situation.site),
    entry: entryOf(member),
    peerUrl: peerUrlOf(member, situation.site.peer_urls[node]),
    options: lackingOptions(node, situation) ? 'differ' : optionsOf(host),
    data: isHealthy ? 'own' : dataOf(host, situation.clusterId, member?.id),
    process: isHealthy ? 'runs' : processOf(host),
  };
}

export const stateOf = (node: string, situation: StartingState): NamedNodeRow => rowOf(readNode(node, situation));

export function roleOf(node: string, site: SiteNodes): NodeFacts['role'] {
  // A role on the device has a higher priority than any of quorate's overlays.
  if (site.other_roles?.[node]?.some(({ from }) => from === 'node')) return 'other';
  if (site.joining_nodes.includes(node)) return 'learners';
  if (site.trial_nodes?.includes(node)) return 'trial';
  if (!site.configured_nodes.includes(node) || site.disabled_nodes?.includes(node)) return 'none';
  return site.bound_nodes.includes(node) ? 'other' : 'members';
}

/** Returns the site as it is when `node` has this role. */
export function withRole(site: SiteNodes, node: string, role: NodeFacts['role']): SiteNodes {
  const listed = (nodes: readonly string[] = [], ...roles: readonly NodeFacts['role'][]): readonly string[] => {
    const others = nodes.filter(other => other !== node);
    return roles.includes(role) ? [...others, node] : others;
  };
  return {
    ...site,
    nodes: listed(site.nodes, 'members', 'learners', 'trial', 'other'),
    configured_nodes: listed(site.configured_nodes, 'members', 'trial', 'other'),
    joining_nodes: listed(site.joining_nodes, 'learners'),
    trial_nodes: listed(site.trial_nodes, 'trial'),
    disabled_nodes: listed(site.disabled_nodes),
    bound_nodes: listed(site.bound_nodes, 'other'),
    other_role_nodes: listed(site.other_role_nodes, 'other'),
    other_roles: role === 'other' ? { ...site.other_roles } : { ...site.other_roles, [node]: [] },
  };
}

function entryOf(member: PlacedMember | undefined): NodeFacts['entry'] {
  if (!member) return 'none';
  return isStarted(member) ? member.role : `added-${member.role}`;
}

/** The hosts in the URLs need no comparison, because the member was placed on the node by its host. */
function peerUrlOf(member: PlacedMember | undefined, ownUrl = ''): NodeFacts['peerUrl'] {
  if (!URL.canParse(ownUrl) || !member?.peerUrls.length || isStarted(member)) return 'fits';
  return comparePeerUrls(member.peerUrls, ownUrl);
}

/** Looks for a URL among a member's. It is an `alias` if only its host is written differently. */
export function comparePeerUrls(peerUrls: readonly string[], url: string): NodeFacts['peerUrl'] {
  if (hasPeerUrl({ peerUrls }, url)) return 'fits';
  const { protocol, port } = URL.parse(url) ?? {};
  const listed = peerUrls.map(one => URL.parse(one));
  return listed.some(one => one && one.protocol === protocol && one.port === port) ? 'alias' : 'wrong';
}

function optionsOf(host: HostReading | undefined): NodeFacts['options'] {
  if (!host) return 'unknown';
  const settings = host.settings?.nextStart ?? host.settings?.running;
  return settings?.values.get('initial-cluster-state')?.value === 'existing' ? 'joins' : 'founds';
}

function dataOf(host: HostReading | undefined, clusterId?: string, memberId?: string): NodeFacts['data'] {
  if (!host) return 'unknown';
  if (!host.owner) return 'none';
  if (host.owner.clusterId !== clusterId) return 'foreign';
  return host.owner.memberId === memberId ? 'own' : 'removed';
}

function processOf(host: HostReading | undefined): NodeFacts['process'] {
  if (!host) return 'unknown';
  return host.runs ? 'runs' : 'stopped';
}

/**
 * Returns the other voters' values of the limits and timeouts in which a healthy member differs, if there are any. If
 * the platform writes the settings, the role decides instead.
 */
export function lackingOptions(node: string, situation: StartingState): Record<string, string> | undefined {
  const runningOn = (name: string) => situation.hosts?.get(name)?.settings?.running;
  const nodeSettings = runningOn(node);
  if (!nodeSettings || situation.site.traits?.writes_settings || memberOn(node, situation)?.health !== 'healthy')
    return undefined;
  const others = voterLabels(situation).filter(voter => voter !== node && isHealthyVoter(voter, situation));
  const lacking = lackingLimits(
    nodeSettings,
    others.flatMap(voter => runningOn(voter) ?? []),
  );
  return Object.keys(lacking).length > 0 ? lacking : undefined;
}

/** True for a voter that would survive a boot, because it has a lasting role and with that the members' options. */
export function isFinishedVoter(node: string, situation: StartingState): boolean {
  const { name } = stateOf(node, { ...situation, hosts: undefined });
  return name === 'voter';
}

/** True if the node shows that somebody has begun to remove its member, so that its name is not mistyped. */
export function isPartlyRemoved(node: string, situation: StartingState): boolean {
  const { name } = stateOf(node, situation);
  if (name === 'free with old data') return situation.hosts?.get(node)?.owner?.clusterId === situation.clusterId;
  return name === 'half removed' || name === 'stopped without a role';
}
