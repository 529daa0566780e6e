// Follows the facts of the nodes through the steps of a plan, so that each step is checked against the state that its
// playbook would find.
import type { NodeFacts } from '../../etcd/model/node-table.ts';
import { roleOf, withRole } from '../../etcd/model/preconditions/node-states.ts';
import type { StartingState } from '../../etcd/model/preconditions/situation.ts';
import type { ClusterEvidence } from '../checks/check.ts';
import { startingStateOf } from '../checks/member/starting-state.ts';
import { effectOf, type FindingKind, nodesOf } from '../finding.ts';
import type { Proposal } from './remedy.ts';
import type { PlanState } from './state.ts';

export function simulatedState(
  { cluster, spares, repairedNodes = new Map() }: PlanState,
  evidence: ClusterEvidence,
): StartingState {
  const found = startingStateOf(evidence);
  const site = [...repairedNodes].reduce((now, [node, role]) => (role ? withRole(now, node, role) : now), found.site);
  // Without a description, the URL that the platform gives to a new or corrected member is unknown.
  const isPlanned = (node: string): boolean =>
    cluster.members.some(one => one.node === node && one.peerUrls.length === 0);
  const urls = new Map(Object.entries(site.peer_urls).filter(([node]) => evidence.description || !isPlanned(node)));
  const members = cluster.members.map(member => {
    const planned = member.peerUrls.length === 0 ? urls.get(member.node ?? '') : undefined;
    // A refusal may name a member, and a name that the member chose itself must never appear in advice.
    const name = member.name && (member.node ?? member.id);
    return { ...member, name, peerUrls: planned === undefined ? member.peerUrls : [planned] };
  });
  const isBack = (node: string): boolean => repairedNodes.has(node) && nodesOf(members).includes(node);
  return {
    ...found,
    ...cluster,
    members,
    site: { ...site, peer_urls: Object.fromEntries(urls), free_nodes: spares },
    hosts: new Map([...(found.hosts ?? [])].filter(([node]) => !repairedNodes.has(node))),
    bootIds: Object.fromEntries(Object.entries(found.bootIds ?? {}).filter(([node]) => !isBack(node))),
  };
}

/** The cures of these findings take a node's role away, or give it the role of the members. */
const ROLE_AFTER: Partial<Record<FindingKind, NodeFacts['role']>> = {
  'cluster-apart': 'none',
  'stray-etcd': 'none',
  'removed-member-runs': 'none',
  'former-member-away': 'none',
  'overlay-emptied': 'members',
  'outside-overlay': 'members',
  'awaits-restore': 'members',
};

/** Notes what a step has done to the nodes. `after` already has its effect on the members and the findings. */
export function withRepairedNodes(
  { cures, runToCheck }: Proposal,
  before: PlanState,
  after: PlanState,
  evidence: ClusterEvidence,
): PlanState {
  const repaired = new Map(before.repairedNodes);
  const { site } = simulatedState(before, evidence);
  for (const finding of cures) {
    const { node, kind } = finding;
    const isAboutNode = effectOf(finding) !== undefined || kind in ROLE_AFTER || kind === 'settings-differ';
    if (node !== undefined && isAboutNode) repaired.set(node, ROLE_AFTER[kind] ?? repaired.get(node));
  }
  // A restore also stops etcd on the nodes that have no member.
  const isRestore = runToCheck !== undefined && cures.length > 0;
  for (const node of [...nodesOf(before.cluster.members), ...(isRestore ? site.nodes : [])])
    if (!nodesOf(after.cluster.members).includes(node)) repaired.set(node, 'none');
  for (const { id, node, role, health } of after.cluster.members) {
    if (node === undefined || role !== 'voter' || health !== 'healthy') continue;
    const earlier = before.cluster.members.find(member => member.id === id && member.role === 'voter');
    const staysOutside = after.open.some(one => one.kind === 'outside-overlay' && one.node === node);
    const getsRoleBack =
      earlier?.health !== 'healthy' && (repaired.get(node) ?? roleOf(node, site)) === 'none' && !staysOutside;
    if (!earlier || getsRoleBack) repaired.set(node, 'members');
  }
  return { ...after, repairedNodes: repaired };
}
