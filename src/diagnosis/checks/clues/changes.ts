// Compares the members with their own past. That reveals a mistake that was made on all of them, or outside etcd.

import { describeProperty, isOfCertificate, keyOf, sourceOf } from '../../../etcd/model/properties.ts';
import { writtenSinceHealth } from '../../evidence/host-clues.ts';
import { lateFacts } from '../../facts.ts';
import { nodesOf } from '../../finding.ts';
import type { HealthyState, NodeState, Situation } from '../../situation.ts';
import { timeOf } from '../../words.ts';
import type { HostNote } from '../check.ts';
import { type ClusterEvidence, type ExaminedNode, examinedMembers, isExamined } from '../check.ts';
import { ALL_CERTIFICATE_PARTS, certificateTraits, isHiddenByScript, mayBeUnknown } from './differences.ts';
import { changedSurroundings } from './surroundings.ts';

/** A longer list of one node's changed properties would bury the errors. */
const MAX_CHANGES = 2;

const isOfApiServer = (trait: string): boolean => sourceOf(trait) === 'api-server';

/** The host of a member or of an API server. Only the first kind has a report. */
type Host = Pick<NodeState, 'name' | 'report' | 'unread'>;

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
    ...options.map(([flag, value]) => [keyOf('api-server', `--${flag}`), value] as const),
  ]);
}

export function healthyStateOf(situation: Situation, atMs: number): HealthyState {
  const hosts = withApiServerHosts(
    situation.nodes.filter(node => isExamined(node) && lateFacts(node).length === 0),
    situation,
  ).map(host => ({
    name: host.name,
    traits: [...propertiesOf(host, situation)],
    surroundings: host.report?.surroundings,
  }));
  return { atMs, hosts };
}

export const listedAt = ({ atMs, listedMs = atMs }: HealthyState): number => listedMs;

/** A property of a member's host that has another value than at the last healthy check. */
export interface Change {
  readonly trait: string;
  readonly value: string | undefined;
  readonly text: string;
}

export function changedTraits(node: Host, evidence: ClusterEvidence, since = evidence.lastHealthy): readonly Change[] {
  const stored = since?.hosts.find(({ name }) => name === node.name);
  if (!stored || lateFacts(node).length > 0) return [];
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
  const label = describeProperty(trait);
  if (sourceOf(trait) !== 'drop-in') return `${label} is ${shown(now)}, and was ${shown(before)}`;
  if (now === undefined) return `${label} is gone`;
  return before === undefined ? `${label} (${now}) is new` : `${label} has ${now}, and had ${before}`;
}

/** Lists the files that were written since the last healthy check, except drop-ins, which are compared as properties. */
export const changedFiles = (node: ExaminedNode, evidence: ClusterEvidence): readonly string[] =>
  writtenSinceHealth(node, evidence).filter(path => !node.report.traits.has(keyOf('drop-in', path)));

/**
 * Describes what has changed on the members since a check last found no malfunction. If there is none now either, only
 * the flags and the network are of interest, because they can harm clients in ways that no check sees.
 */
export function changesSinceHealth(evidence: ClusterEvidence, hasMalfunction: boolean): readonly HostNote[] {
  const { lastHealthy } = evidence;
  if (!lastHealthy) return [];
  // On a reinstalled node, everything has changed.
  const members = examinedMembers(evidence).flatMap(({ node }) =>
    node.report.host?.conditions?.isBlank ? [] : [node],
  );
  const changes = withApiServerHosts(members, evidence).flatMap(host => {
    const traits = changedTraits(host, evidence).filter(
      ({ trait }) => hasMalfunction || ['flag', 'api-server'].includes(sourceOf(trait)),
    );
    const node = members.find(member => member === host);
    const things = node ? changedSurroundings(node, evidence) : [];
    const parts = [
      ...firstFew(traits),
      ...firstFew(things.filter(({ thing }) => hasMalfunction || thing.isOfNetwork)),
      ...(node && hasMalfunction ? changedFiles(node, evidence) : []),
    ];
    const isOlder = things.length > 0 && lastHealthy.listedMs !== undefined;
    const since = isOlder
      ? `a healthy check (${timeOf(listedAt(lastHealthy))})`
      : `the last healthy check (${timeOf(lastHealthy.atMs)})`;
    return parts.length > 0 ? [{ node: host.name, text: `since ${since}: ${parts.join('; ')}` }] : [];
  });
  return [...Map.groupBy(changes, ({ text }) => text)].map(([text, group]) => {
    const hosts = nodesOf(group).toSorted();
    return { hosts, text: `changed on ${hosts.join(', ')} ${text}` };
  });
}

function firstFew(changes: readonly { readonly text: string }[]): readonly string[] {
  const lines = changes.map(({ text }) => text);
  const more = lines.length - MAX_CHANGES;
  return more > 1 ? [...lines.slice(0, MAX_CHANGES), `${more} more changes`] : lines;
}
