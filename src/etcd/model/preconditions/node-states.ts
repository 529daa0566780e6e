// Looks the nodes of a starting state up in the table of node states.
import { entryOf, factsOnHost, type NamedNodeRow, type NodeFacts, rowOf } from '../node-table.ts';
import { memberOn, type SiteNodes, type StartingState } from './situation.ts';

export function roleOf(node: string, site: SiteNodes): NodeFacts['role'] {
  if (site.joining_nodes.includes(node)) return 'learners';
  if (site.trial_nodes?.includes(node)) return 'trial';
  if (!site.configured_nodes.includes(node) || site.disabled_nodes?.includes(node)) return 'none';
  return site.bound_nodes.includes(node) ? 'other' : 'members';
}

export function stateOf(node: string, situation: StartingState): NamedNodeRow {
  const { site, clusterId = '', hosts } = situation;
  const member = memberOn(node, situation);
  const onHost = factsOnHost(hosts?.get(node), { clusterId, memberId: member?.id });
  const options = situation.lackingOptions?.has(node) ? 'differ' : onHost.options;
  return rowOf({ role: roleOf(node, site), entry: entryOf(member), ...onHost, options });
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
