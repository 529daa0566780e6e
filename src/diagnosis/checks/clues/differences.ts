// Compares a member's settings, unit, program and files with those of the other members.

import { MUST_AGREE } from '../../../etcd/model/must-agree.ts';
import { describeProperty, isOfCertificate, keyOf, sourceOf } from '../../../etcd/model/properties.ts';
import type { Certificate } from '../../../facts/certificate.ts';
import type { NodeReport } from '../../../facts/host/node-report.ts';
import { type ClusterEvidence, type ExaminedNode, examinedMembers } from '../check.ts';
import { errorsOf, type Mention, mentionIn } from './mentions.ts';

/** The limit on the differences shown. A longer list would bury the one that matters. */
const MAX_DIFFERENCES = 6;

/** True for the properties that may be unknown for a member that is not serving. */
const isOfProcess = (trait: string): boolean =>
  ['limit', 'variable', 'version'].includes(sourceOf(trait)) || isOfCertificate(trait);

export interface Difference {
  readonly trait: string;
  readonly text: string;
  /** The number of other members that agree on a value which this member does not have. */
  readonly agreeing: number;
  /** How clearly the member's errors refer to this property. */
  readonly mention: Mention;
}

/** Describes how a member differs from the healthy members, or from all others if none is healthy. */
export const differencesOf = (node: ExaminedNode, evidence: ClusterEvidence): readonly string[] =>
  summarizeDifferences(compareWithOthers(node, evidence));

/** True if at least two other members agree on a property, and this member differs from them. */
export function isOddOneOut(node: ExaminedNode, trait: string, evidence: ClusterEvidence): boolean {
  return compareWithOthers(node, evidence).some(one => one.trait === trait && one.agreeing > 1);
}

/** True if the property describes the owner and mode of a file. Such a property is named after the file's path. */
const isFile = (trait: string): boolean => sourceOf(trait) === 'file';

/** True if the absence of a property proves nothing, because it is read from a process or a file that may be gone. */
export const mayBeUnknown = (trait: string): boolean => isOfProcess(trait) || isFile(trait);

/** True for a flag of a stopped etcd that a script starts, because only the process would show it. */
export const isHiddenByScript = (trait: string, report: NodeReport | undefined): boolean =>
  trait.startsWith('--') && report?.host?.startScript !== undefined && !report.host.running;

/**
 * Formats the differences as a short list. Differences in files share one line, because they tend to have one cause,
 * such as a different user.
 */
export function summarizeDifferences(found: readonly Difference[]): readonly string[] {
  const lines = found.filter(({ trait }) => !isFile(trait)).map(({ text }) => text);
  const [file, ...moreFiles] = found.filter(({ trait }) => isFile(trait));
  if (file) lines.push(moreFiles.length > 0 ? `${file.text} (${moreFiles.length + 1} files differ)` : file.text);
  const more = lines.length - MAX_DIFFERENCES;
  return more > 1 ? [...lines.slice(0, MAX_DIFFERENCES), `${more} more differences`] : lines;
}

/**
 * Lists the properties in which a member differs from a value that most of the other members share. Those that are
 * most likely to explain a failure come first.
 */
export function compareWithOthers(node: ExaminedNode, evidence: ClusterEvidence): readonly Difference[] {
  const isKnown = ({ unread = [] }: ExaminedNode): boolean => !unread.includes('properties');
  if (!isKnown(node)) return [];
  // A node on which etcd has never been set up is no model for anything.
  const isSetUp = (one: ExaminedNode): boolean =>
    isKnown(one) && (one.report.unit.exists || one.report.unit.hasProcess);
  const others = examinedMembers(evidence).filter(other => other.node.name !== node.name && isSetUp(other.node));
  const healthy = others.filter(({ member }) => member.health === 'healthy');
  const models = (healthy.length > 0 ? healthy : others).map(other => ({
    name: other.node.name,
    traits: traitsOf(other.node, evidence),
  }));
  const own = traitsOf(node, evidence);
  const errors = errorsOf(node.report);
  const names = new Set([own, ...models.map(({ traits }) => traits)].flatMap(traits => [...traits.keys()]));
  const differences = [...names].flatMap((trait): Difference[] => {
    const here = own.get(trait);
    const groups = Map.groupBy(models, ({ traits }) => traits.get(trait));
    const [there, agreeing] = [...groups].find(([, group]) => group.length * 2 > models.length) ?? [];
    if (!agreeing || here === there) return [];
    const isUnknown = here === undefined || (there === undefined && healthy.length === 0);
    if (isUnknown && (isOfProcess(trait) || isHiddenByScript(trait, node.report))) return [];
    // Skip a file that only one side has. A different path shows up as a different setting, and a missing file is
    // reported separately.
    // A member whose one certificate serves clients and peers has no properties of a peer certificate.
    const isOfOneSide = isFile(trait) || sourceOf(trait) === 'peer-certificate';
    if (isOfOneSide && (here === undefined || there === undefined)) return [];
    const where = agreeing.map(({ name }) => name).toSorted();
    const text = describe(
      describeProperty(trait),
      { nodes: node.name, value: here },
      { nodes: where.join(', '), value: there },
    );
    return [{ trait, text, agreeing: agreeing.length, mention: mentionIn(errors, trait, here) }];
  });
  return differences.toSorted((a, b) => suspicionOf(b) - suspicionOf(a));
}

interface Side {
  readonly nodes: string;
  readonly value: string | undefined;
}

function describe(trait: string, own: Side, usual: Side): string {
  if (usual.value === undefined) return `${own.nodes} has ${trait} (${own.value}), unlike ${usual.nodes}`;
  if (own.value === undefined) return `${own.nodes} lacks ${trait}, unlike ${usual.nodes}`;
  return `${trait}: ${own.value || 'empty'} on ${own.nodes}, ${usual.value || 'empty'} on ${usual.nodes}`;
}

/**
 * These properties often differ between members, and hardly ever keep one from serving. What a drop-in sets is compared
 * on its own.
 */
const HARMLESS = [
  /^--(log-level|logger|metrics|snapshot-count|max-wals|max-snapshots|auto-compaction-.*)$/,
  /^(Documentation|After|Before|Wants|WantedBy|Alias|Restart|RestartSec|Nice)$/,
  /^(version:running$|drop-in:|(peer-)?certificate:key$)/,
];

/** Ranks a difference as the cause of a failure. Zero means that there is no reason to suspect it. */
export function suspicionOf({ trait, mention }: Pick<Difference, 'trait' | 'mention'>): number {
  if (mention === 'exact') return 3;
  if (HARMLESS.some(pattern => pattern.test(trait)) || isFile(trait)) return 0;
  return mention === 'related' ? 2 : 1;
}

function withoutWord(text: string, word: string): string {
  const isPartOfWord = (at: number): boolean => /[a-z\d]/i.test(`${text[at - 1] ?? ''}${text[at + word.length] ?? ''}`);
  return text.replaceAll(word, (found, at: number) => (isPartOfWord(at) ? found : 'NAME'));
}

/** Replaces the node's own names and addresses in a text, so that they do not count as differences. */
function withoutOwnNames(text: string, { name, address, report }: ExaminedNode): string {
  const addresses = [address, ...report.addresses];
  // A member may be called etcd, which is also a part of most paths.
  const names = [name, report.settings.get('name') || name].filter(one => one !== 'etcd');
  return names
    .reduce((neutral, one) => withoutWord(neutral, one), text)
    .replace(/[\d.]{7,}|(?<=\[)[\da-f:]+/g, found => (addresses.includes(found) ? 'ADDRESS' : found));
}

/** Returns a node's properties for comparison. */
function traitsOf(node: ExaminedNode, { cluster }: ClusterEvidence): ReadonlyMap<string, string> {
  const { name, report, installedVersion } = node;
  const version = cluster.members.find(member => member.node === name)?.status?.version;
  const traits = new Map(MUST_AGREE);
  const described = {
    [keyOf('version', 'running')]: version,
    [keyOf('version', 'installed')]: installedVersion ?? version,
    ...certificateTraits(report, ['issuer', 'use', 'key']),
  };
  for (const [trait, value] of [...Object.entries(described), ...report.traits]) {
    const isDefault = MUST_AGREE.has(trait) && value === '0';
    if (value !== undefined && !isDefault) traits.set(withoutOwnNames(trait, node), withoutOwnNames(value, node));
  }
  return traits;
}

const CERTIFICATE_PARTS = {
  issuer: ({ issuer }) => issuer,
  use: ({ uses }) => uses,
  key: ({ keyType }) => keyType,
  subject: ({ subject }) => subject,
  'list of names': ({ names }) => names.toSorted().join(', ') || 'empty',
} satisfies Record<string, (certificate: Certificate) => string | undefined>;

type CertificatePart = keyof typeof CERTIFICATE_PARTS;

export const ALL_CERTIFICATE_PARTS = Object.keys(CERTIFICATE_PARTS) as readonly CertificatePart[];

/** Describes the given parts of a member's certificates, and whom it trusts. */
export function certificateTraits(
  { certificate, peerCertificate }: NodeReport,
  parts: readonly CertificatePart[],
): Readonly<Record<string, string | undefined>> {
  const describe = (
    source: 'certificate' | 'peer-certificate',
    one: Certificate | null | undefined,
  ): [string, string | undefined][] =>
    one ? parts.map(part => [keyOf(source, part), CERTIFICATE_PARTS[part](one)]) : [];
  return Object.fromEntries([
    [keyOf('authorities', 'trusted'), certificate?.trusted?.toSorted().join(', ')],
    ...describe('certificate', certificate),
    ...describe('peer-certificate', peerCertificate),
  ]);
}
