// The connections between the members, as their own metrics tell them.
import { onNode } from '../commands.ts';
import type { Finding } from '../finding.ts';
import type { PlacedMember } from '../situation.ts';
import { type Check, type Evidence, type ExaminedNode, labelOf, nodeOfMember } from './check.ts';
import { portOf } from './obstacles.ts';

/** After a start, connections take a moment, and the peers may not have noticed yet that the old ones are gone. */
const CONNECTING_MS = 10_000;
const RULES = 'nft list ruleset || iptables -S';

/** True if either says that it has no connection with the other. */
export function isLinkDown({ metrics }: Pick<Evidence, 'metrics'>, a: PlacedMember, b: PlacedMember): boolean {
  return metrics?.get(a.id)?.links.get(b.id) === false || metrics?.get(b.id)?.links.get(a.id) === false;
}

function isSettled(member: PlacedMember, evidence: Evidence): boolean {
  const report = nodeOfMember(evidence, member)?.report;
  return member.status !== undefined && (!report || report.clockMs - report.unit.sinceMs > CONNECTING_MS);
}

const peersOf = (member: PlacedMember, evidence: Evidence): readonly PlacedMember[] =>
  evidence.cluster.members.filter(other => other !== member && isSettled(other, evidence));

function isIsolated(member: PlacedMember, evidence: Evidence): boolean {
  const peers = peersOf(member, evidence);
  return isSettled(member, evidence) && peers.length > 0 && peers.every(peer => isLinkDown(evidence, member, peer));
}

/** Why a member that runs does not serve, if the network is the reason. */
export function whyCutOff(member: PlacedMember, node: ExaminedNode, evidence: Evidence): Finding | undefined {
  const ports = [...new Set([...member.clientUrls, ...member.peerUrls].map(portOf))];
  const isClosed = (node.isBlocked || member.isClosed) && ports.some(port => node.report.ports.has(port));
  if (isClosed || isIsolated(member, evidence))
    return {
      kind: 'port-blocked',
      text: `etcd on ${node.name} runs, but the other members can't connect to it`,
      hint: `A firewall or the network is in the way: members must reach each other's ${ports.length === 1 ? 'port' : 'ports'} ${ports.join(' and ')}. To see the rules there: ${onNode(node, RULES)}`,
    };
  const leader = peersOf(member, evidence).find(({ id }) => id === evidence.cluster.leaderId);
  if (!leader || !isSettled(member, evidence) || !isLinkDown(evidence, member, leader)) return undefined;
  return {
    kind: 'cut-from-leader',
    text: `etcd on ${node.name} serves no client, because it can't reach the leader, ${labelOf(leader)}`,
    hint: 'Repair the network between them',
  };
}

export const checkLinks: Check = evidence => {
  const { members } = evidence.cluster;
  // One that is cut off from all has a finding of its own.
  const running = members.filter(
    member => isSettled(member, evidence) && (member.health === 'healthy' || !isIsolated(member, evidence)),
  );
  const pairs = running.flatMap((a, i) => running.slice(i + 1).map(b => [a, b] as const));
  const unread = members.filter(({ id, status }) => status && !evidence.metrics?.has(id));
  return {
    findings: pairs.filter(([a, b]) => isLinkDown(evidence, a, b)).map(pair => linkDown(pair, evidence)),
    gaps: unread.length > 0 && members.length > 1 ? [`${unread.map(labelOf).join(', ')} gave no metrics`] : [],
    proof: 'every member that runs is connected with every other',
  };
};

function linkDown(pair: readonly PlacedMember[], evidence: Evidence): Finding {
  const ports = [...new Set(pair.flatMap(({ peerUrls }) => peerUrls.map(portOf)))];
  const rules = pair.flatMap(member => nodeOfMember(evidence, member) ?? []).map(node => onNode(node, RULES));
  return {
    kind: 'link-down',
    text: `${pair.map(labelOf).toSorted().join(' and ')} can't reach each other`,
    hint: `A firewall or the network blocks port ${ports.join(' or ')} between them${rules.map(rule => `. See ${rule}`).join('')}`,
  };
}
