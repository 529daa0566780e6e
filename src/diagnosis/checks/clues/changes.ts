// Compares the members with their own past. That reveals a mistake that was made on all of them, or outside etcd.

import { writtenSinceHealth } from '../../evidence/closer-look.ts';
import { nodesOf } from '../../finding.ts';
import type { HealthyState, NodeState, Situation } from '../../situation.ts';
import { timeOf } from '../../words.ts';
import { type ClusterEvidence, type ExaminedNode, examinedMembers, isExamined } from '../check.ts';
import { ALL_CERTIFICATE_PARTS, certificateTraits, isHiddenByScript, mayBeUnknown } from './differences.ts';
import { type ChangedFile, compareFile, describeFile } from './files.ts';
import { mentionIn } from './mentions.ts';
import { changedSurroundings } from './surroundings.ts';

/** A longer list of one node's changed properties would bury the errors. */
const MOST_CHANGES = 4;

const OF_API_SERVER = ' of the API server';

export const isOfApiServer = (trait: string): boolean => trait.endsWith(OF_API_SERVER);

export const isOfCertificate = (trait: string): boolean => /^the .*(certificate|authorities)$/.test(trait);

/** The host of a member or of an API server. Only the first kind has a report. */
type Host = Pick<NodeState, 'name' | 'report'>;

function withApiServerHosts(nodes: readonly Host[], { apiServers = [] }: Situation): readonly Host[] {
  const others = apiServers.filter(({ host }) => !nodes.some(({ name }) => name === host));
  return [...nodes, ...others.map(({ host }) => ({ name: host }))];
}

/** Returns the properties of a host: those of its member and certificates, and the options of its API server. */
function propertiesOf({ name, report }: Host, { apiServers }: Situation): ReadonlyMap<string, string> {
  const options = [...(apiServers?.find(({ host }) => host === name)?.options ?? [])];
  const ofCertificates = Object.entries(report ? certificateTraits(report, ALL_CERTIFICATE_PARTS) : {});
  return new Map([
    ...(report?.traits ?? []),
    ...ofCertificates.flatMap(([trait, value]) => (value ? [[trait, value] as const] : [])),
    ...options.map(([flag, value]) => [`--${flag}${OF_API_SERVER}`, value] as const),
  ]);
}

export function healthyStateOf(situation: Situation, atMs: number): HealthyState {
  const hosts = withApiServerHosts(situation.nodes.filter(isExamined), situation).map(host => ({
    name: host.name,
    traits: [...propertiesOf(host, situation)],
    surroundings: host.report?.surroundings,
  }));
  return { atMs, hosts };
}

/** A property of a member's host that has another value than at the last healthy check. */
export interface Change {
  readonly trait: string;
  readonly value: string | undefined;
  readonly text: string;
}

export function changedTraits(node: Host, evidence: ClusterEvidence): readonly Change[] {
  const stored = evidence.lastHealthy?.hosts.find(({ name }) => name === node.name);
  if (!stored) return [];
  const [before, now] = [new Map(stored.traits), propertiesOf(node, evidence)];
  // API servers are examined only while there is a quorum.
  const hasApiServer = [before, now].every(traits => [...traits.keys()].some(isOfApiServer));
  return [...new Set([...now.keys(), ...before.keys()])]
    .filter(trait => now.get(trait) !== before.get(trait))
    .filter(trait => (isOfApiServer(trait) ? hasApiServer : node.report !== undefined))
    .filter(trait => now.has(trait) || !(mayBeUnknown(trait) || isHiddenByScript(trait, node.report)))
    .filter(trait => (now.has(trait) && before.has(trait)) || !isOfCertificate(trait))
    .map(trait => {
      const value = now.get(trait);
      return { trait, value, text: describeChange(trait, before.get(trait), value) };
    });
}

const shown = (value: string | undefined): string => (value === undefined ? 'not set' : value || 'empty');

function describeChange(trait: string, before: string | undefined, now: string | undefined): string {
  if (!trait.startsWith('the drop-in ')) return `${trait} is ${shown(now)}, and was ${shown(before)}`;
  if (now === undefined) return `${trait} is gone`;
  return before === undefined ? `${trait} (${now}) is new` : `${trait} has ${now}, and had ${before}`;
}

/**
 * Lists the files that were written since the last healthy check, the newest first. Lines whose effect is already known
 * as a changed property, or as a change around etcd, are left out.
 */
export function changedFiles(node: ExaminedNode, evidence: ClusterEvidence): readonly ChangedFile[] {
  const traits = changedTraits(node, evidence);
  const things = changedSurroundings(node, evidence).map(({ thing }) => thing.line);
  const isKnown = (line: string): boolean =>
    things.includes(line.trim().replace(/\s+/g, ' ')) ||
    traits.some(({ trait, value }) => mentionIn([line], trait, value) === 'exact');
  return writtenSinceHealth(node, evidence)
    .filter(path => !traits.some(({ trait }) => trait === `the drop-in ${path}`))
    .map(path => compareFile(path, node, evidence, isKnown));
}

/**
 * Describes what has changed on the members since a check last found no malfunction. If there is none now either, only
 * the flags and the network are of interest, because they can harm clients in ways that no check sees.
 */
export function changesSinceHealth(evidence: ClusterEvidence, hasMalfunction: boolean): readonly string[] {
  const { lastHealthy } = evidence;
  if (!lastHealthy) return [];
  const members = examinedMembers(evidence).map(({ node }) => node);
  const changes = withApiServerHosts(members, evidence).flatMap(host => {
    const traits = changedTraits(host, evidence).filter(({ trait }) => hasMalfunction || trait.startsWith('--'));
    const node = members.find(member => member === host);
    const things = node ? changedSurroundings(node, evidence) : [];
    const parts = [
      ...firstFew(traits),
      ...firstFew(things.filter(({ thing }) => hasMalfunction || thing.isOfNetwork)),
      ...(node && hasMalfunction ? changedFiles(node, evidence).map(file => describeFile(file)) : []),
    ];
    return parts.length > 0 ? [{ node: host.name, text: parts.join('; ') }] : [];
  });
  const since = `since the last healthy check (${timeOf(lastHealthy.atMs)})`;
  return [...Map.groupBy(changes, ({ text }) => text)].map(
    ([text, group]) => `changed on ${nodesOf(group).toSorted().join(', ')} ${since}: ${text}`,
  );
}

function firstFew(changes: readonly { readonly text: string }[]): readonly string[] {
  const lines = changes.map(({ text }) => text);
  const more = lines.length - MOST_CHANGES;
  return more > 1 ? [...lines.slice(0, MOST_CHANGES), `${more} more changes`] : lines;
}
