// Selects the log lines that explain why a member does not participate in the cluster.

import type { Advice } from '../../../core/commands/advice.ts';
import { offer } from '../../../core/commands/choice.ts';
import { withoutNumbers } from '../../../facts/host/log/lines.ts';
import { onNode } from '../../commands.ts';
import type { Finding } from '../../finding.ts';
import type { PlacedMember } from '../../situation.ts';
import { type ClusterEvidence, type ExaminedNode, examinedMembers } from '../check.ts';
import { differencesOf } from '../clues/differences.ts';
import { isRepairedSince } from '../obstacles.ts';

const MAX_QUOTES = 3;

/** Quotes the recent problems in a member's log, with one line for each distinct message. */
export function quotesFrom(
  { name, report }: ExaminedNode,
  isWanted: (line: string) => boolean = () => true,
): readonly string[] {
  const byMessage = Map.groupBy(report.complaints.filter(isWanted), withoutNumbers);
  return [...byMessage.values()].slice(0, MAX_QUOTES).map(([line]) => `${name} logs: ${line}`);
}

function isAbout(line: string, { id }: PlacedMember, { report }: ExaminedNode): boolean {
  const marks = [id, ...report.addresses];
  return line.split(/[^\w.]+/).some(word => word !== '' && marks.includes(word));
}

const LOST_PACKETS = /i\/o timeout|no route to host|network is unreachable/;

/** Returns a guess about a member's network if all its peers, at least two, have logged that it fails to answer. */
export function lossyNetwork(member: PlacedMember, node: ExaminedNode, evidence: ClusterEvidence): Advice | undefined {
  const peers = examinedMembers(evidence).filter(other => other.node !== node);
  const complains = ({ report }: ExaminedNode): boolean =>
    report.complaints.some(line => LOST_PACKETS.test(line) && isAbout(line, member, node));
  if (peers.length < 2 || !peers.every(peer => complains(peer.node))) return undefined;
  const note = `the network of ${node.name} loses packets, because the connections of all its peers time out`;
  return { note, choices: [offer('To see the lost packets', onNode(node, 'ip -s link; tc -s qdisc'))] };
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

/**
 * Returns the details that help to remove an obstacle: the error of a unit, or the error of etcd itself and the values
 * of the other members.
 */
export function cluesFor(
  finding: Finding,
  node: ExaminedNode,
  evidence: ClusterEvidence,
): readonly string[] | undefined {
  const { name, report } = node;
  if (finding.kind === 'need-failed') return report.unit.errorsOfNeeds;
  if (!['option-wrong', 'cannot-start', 'settings-lost'].includes(finding.kind)) return undefined;
  // Settings that cannot be loaded differ from those of the others in everything.
  const differences = report.host?.conditions?.defect === undefined ? differencesOf(node, evidence) : [];
  const error = report.failedMs === undefined || isRepairedSince(report) ? undefined : report.lastFailure;
  const quotes = error === undefined || finding.text.includes(error) ? [] : [`${name} logs: ${error}`];
  // A script may have failed to compute a setting just before.
  if (error !== undefined && report.host?.startScript) quotes.push(...quotesFrom(node, line => line !== error));
  if (report.unit.starterSays !== undefined) quotes.push(`on ${name}: ${report.unit.starterSays}`);
  return [...ignoredLines(node), ...quotes, ...differences];
}
