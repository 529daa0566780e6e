// Selects the log lines that explain why a member does not participate in the cluster.

import { withoutNumbers } from '../../../facts/host/log/lines.ts';
import { onNode } from '../../commands.ts';
import type { PlacedMember } from '../../situation.ts';
import { type ClusterEvidence, type ExaminedNode, examinedMembers } from '../check.ts';
import { networkAdvice } from '../clues/suspects.ts';

const MOST_QUOTES = 3;

/** Quotes the recent problems in a member's log, with one line for each distinct message. */
export function quotesFrom(
  { name, report }: ExaminedNode,
  isWanted: (line: string) => boolean = () => true,
): readonly string[] {
  const byMessage = Map.groupBy(report.complaints.filter(isWanted), withoutNumbers);
  return [...byMessage.values()].slice(0, MOST_QUOTES).map(([line]) => `${name} logs: ${line}`);
}

function isAbout(line: string, { id }: PlacedMember, { report }: ExaminedNode): boolean {
  const marks = [id, ...report.addresses];
  return line.split(/[^\w.]+/).some(word => word !== '' && marks.includes(word));
}

const LOST_PACKETS = /i\/o timeout|no route to host|network is unreachable/;

/** Returns a hint about a member's network if all its peers, at least two, have logged that it fails to answer. */
export function lossyNetwork(member: PlacedMember, node: ExaminedNode, evidence: ClusterEvidence): string | undefined {
  const peers = examinedMembers(evidence).filter(other => other.node !== node);
  const complains = ({ report }: ExaminedNode): boolean =>
    report.complaints.some(line => LOST_PACKETS.test(line) && isAbout(line, member, node));
  if (peers.length < 2 || !peers.every(peer => complains(peer.node))) return undefined;
  const counters = onNode(node, 'ip -s link; tc -s qdisc');
  return `A guess is that the network of ${node.name} loses packets, is throttled or goes up and down, because the connections of all its peers time out. To see the lost packets: ${counters}. ${networkAdvice([node.name], evidence)}`;
}

/** Returns the errors in the member's own log, and the latest error that its peers logged about it. */
export function quotesAbout(member: PlacedMember, node: ExaminedNode, evidence: ClusterEvidence): readonly string[] {
  const isAboutIt = (line: string): boolean => isAbout(line, member, node);
  const peers = examinedMembers(evidence)
    .filter(other => other.node !== node)
    .slice(0, 2);
  return [...quotesFrom(node), ...peers.flatMap(peer => quotesFrom(peer.node, isAboutIt).slice(0, 1))];
}

export const ignoredLines = ({ name, report }: ExaminedNode): readonly string[] =>
  (report.unit.defects ?? []).map(line => `systemd on ${name} reports: ${line}`);
