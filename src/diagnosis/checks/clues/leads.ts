// Collects and ranks the things that may have caused a failure, and that a person can undo.

import { tcpUrlsIn } from '../../../etcd/model/restart/listen-clash.ts';
import type { Thing } from '../../../facts/host/surroundings.ts';
import { MANIFEST } from '../../../host/scripts/find-api-server.ts';
import { ETCD_MANIFEST } from '../../../host/scripts/static-pod.ts';
import { writtenSinceHealth } from '../../evidence/closer-look.ts';
import { type ClusterEvidence, type ExaminedNode, examinedMembers, nodesWhere } from '../check.ts';
import { type Change, changedFiles, changedTraits, isOfApiServer, isOfCertificate } from './changes.ts';
import { compareWithOthers, type Difference, suspicionOf } from './differences.ts';
import { type ChangedFile, describeFile } from './files.ts';
import { errorsOf, mentionIn } from './mentions.ts';
import { changedSurroundings, type Oddity, oddSurroundings } from './surroundings.ts';

export interface Lead {
  /** The name of the property or thing. It is the same on all nodes. */
  readonly subject: string;
  readonly text: string;
  readonly kind: 'difference' | 'change';
  /** The only node to change, if that has the difference. */
  readonly node?: string;
  /** Where it is undone. `etcd` means its settings, its unit or its manifest. */
  readonly place: 'etcd' | 'api-server' | 'certificate' | 'kubelet' | 'network' | 'host';
  /** True if it has changed since the last healthy check. */
  readonly isRecent: boolean;
  /** True if an error of the member names it. */
  readonly isNamed: boolean;
  /** How likely it is to keep a member from serving, from 0 to 3. */
  readonly suspicion: number;
}

/** A member has served with its older differences, so a recent one counts for more than a word in an error. */
const rankOf = ({ suspicion, isRecent }: Lead): number => suspicion + (isRecent ? 1.5 : 0);

export const ranked = (leads: readonly Lead[]): readonly Lead[] => leads.toSorted((a, b) => rankOf(b) - rankOf(a));

export const distinct = (leads: readonly Lead[]): readonly Lead[] =>
  leads.filter((lead, at) => leads.findIndex(({ subject }) => subject === lead.subject) === at);

/** Returns the differences that could explain a failure of the member, with the most likely one first. */
export function suspectsOf(node: ExaminedNode, evidence: ClusterEvidence): readonly Difference[] {
  const hasChanged = (one: ExaminedNode, { trait }: Difference): boolean =>
    changedTraits(one, evidence).some(change => change.trait === trait);
  // A single other member is no model in a property that it has just changed itself.
  const isOthersDoing = (difference: Difference): boolean =>
    difference.agreeing === 1 && examinedMembers(evidence).some(other => hasChanged(other.node, difference));
  return compareWithOthers(node, evidence)
    .filter(difference => suspicionOf(difference) > 0)
    .filter(one => hasChanged(node, one) || !(locatesOwnData(one.trait, node, evidence) || isOthersDoing(one)));
}

/** True if the property leads the member to its data, so that it would lose them with the value of the others. */
function locatesOwnData(trait: string, { name, report }: ExaminedNode, { cluster }: ClusterEvidence): boolean {
  const { owner, directory } = report.data;
  const isOwn = cluster.members.some(({ id, node }) => node === name && id === owner?.memberId);
  return isOwn && (/^--(data|wal)-dir$/.test(trait) || report.traits.get(trait) === directory);
}

function placeOf(trait: string): Lead['place'] {
  if (isOfApiServer(trait)) return 'api-server';
  if (isOfCertificate(trait)) return 'certificate';
  return trait.endsWith(' of the kubelet') ? 'kubelet' : 'etcd';
}

function aboutTrait(
  found: Pick<Difference, 'trait' | 'mention' | 'text'>,
  kind: Lead['kind'],
  isRecent: boolean,
): Lead {
  const { trait, mention, text } = found;
  const isNamed = mention === 'exact';
  return { subject: trait, text, kind, place: placeOf(trait), isRecent, isNamed, suspicion: suspicionOf(found) };
}

/** Returns the leads in the properties of a member and of the API server on its node. */
export function leadsInSettings(node: ExaminedNode, evidence: ClusterEvidence): readonly Lead[] {
  const changes = changedTraits(node, evidence);
  const errors = errorsOf(node.report);
  const isRecent = ({ trait }: Difference): boolean => changes.some(change => change.trait === trait);
  const differences = suspectsOf(node, evidence).map(one => ({
    ...aboutTrait(one, 'difference', isRecent(one)),
    node: node.name,
  }));
  const others = changes
    .filter(change => !differences.some(({ subject }) => subject === change.trait) && !isProven(change, evidence))
    .map(({ trait, value, text }) => {
      const nodes = nodesWhere(other => changedTraits(other, evidence).some(one => one.text === text), evidence);
      const mention = mentionIn(errors, trait, value);
      return aboutTrait({ trait, mention, text: `on ${nodes}, ${text}` }, 'change', true);
    });
  return ranked([...differences, ...others.filter(({ suspicion }) => suspicion > 0)]);
}

/** True if another member has served with the new value all along. Such a change is more likely a repair than a cause. */
function isProven({ trait, value }: Change, evidence: ClusterEvidence): boolean {
  if (isOfApiServer(trait)) return false;
  return examinedMembers(evidence).some(
    ({ node }) =>
      node.report.traits.get(trait) === value && !changedTraits(node, evidence).some(one => one.trait === trait),
  );
}

/** The options of an API server can burden a member, but they do not keep it from running. */
export const leadsInMember = (node: ExaminedNode, evidence: ClusterEvidence): readonly Lead[] =>
  leadsInSettings(node, evidence).filter(({ place }) => place !== 'api-server');

/** Nodes change in many harmless ways, so these leads rank below recent changes of etcd's own settings. */
const SUSPICION_AROUND = { telling: 2.5, related: 1, network: 0.6, file: 0.4, host: 0.3 } as const;

/** True if an error or a port connects the lead with the failure. */
export const isTelling = ({ suspicion }: Lead): boolean => suspicion >= SUSPICION_AROUND.telling;

/** True for a change around etcd that nothing connects with the failure. */
export const isWeak = ({ suspicion }: Lead): boolean => suspicion < 1;

function aboutThing({ thing, text }: Oddity, nodes: string, kind: Lead['kind'], isConnected = false): Lead {
  const place = thing.isOfNetwork ? 'network' : 'host';
  const suspicion = SUSPICION_AROUND[isConnected ? 'telling' : place];
  const isRecent = kind === 'change';
  return { subject: text, text: `on ${nodes}, ${text}`, kind, place, isRecent, isNamed: false, suspicion };
}

function changesAround(node: ExaminedNode, evidence: ClusterEvidence, errors: readonly string[]): readonly Lead[] {
  const textsOn = (other: ExaminedNode) => new Set(changedSurroundings(other, evidence).map(({ text }) => text));
  const texts = new Map(examinedMembers(evidence).map(member => [member.node, textsOn(member.node)]));
  return changedSurroundings(node, evidence).map(change => {
    const nodes = nodesWhere(other => texts.get(other)?.has(change.text) === true, evidence);
    const isConnected =
      isMentioned(change.thing, errors) ||
      namesPortOfEtcd(change.thing, node) ||
      hasLoggedAddress(change.thing, evidence);
    return aboutThing(change, nodes, 'change', isConnected);
  });
}

function namesPortOfEtcd({ line, isOfNetwork }: Thing, { report }: ExaminedNode): boolean {
  const urls = ['listen-peer-urls', 'listen-client-urls'].flatMap(flag => tcpUrlsIn(report.settings.get(flag)));
  const numbers = line.split(/\D+/);
  return isOfNetwork === true && urls.some(({ port }) => numbers.includes(port));
}

/** True if the thing has an address that is no member's, and about which a member complains. */
function hasLoggedAddress({ line }: Thing, evidence: ClusterEvidence): boolean {
  const nodes = examinedMembers(evidence).map(({ node }) => node);
  const addressesIn = (text: string): readonly string[] => text.match(/\b\d{1,3}(\.\d{1,3}){3}\b/g) ?? [];
  const usual = ['127.0.0.1', '0.0.0.0', ...nodes.map(({ address }) => address)];
  const logged = nodes.flatMap(({ report }) => report.complaints.flatMap(addressesIn));
  return addressesIn(line).some(address => !usual.includes(address) && logged.includes(address));
}

/** True if an error has the address or the mount point with which the thing begins, or the lookup of a name that it has. */
function isMentioned({ line }: Thing, errors: readonly string[]): boolean {
  const [, address, mountPoint] = /^(?:(?!127\.0\.0\.1\b)(\d[\d.]{6,14})\b|(\/\S+))/.exec(line) ?? [];
  const words = errors.join(' ').split(/[^\w./-]+/);
  const isLookedUp = (word: string, at: number): boolean =>
    words[at - 1] === 'lookup' && line.split(' ').includes(word);
  const isBelow = (word: string): boolean => mountPoint !== undefined && `${word}/`.startsWith(`${mountPoint}/`);
  return words.some((word, at) => word === address || isBelow(word) || isLookedUp(word, at));
}

/** Returns the files that were written on the node. One that equals that of the others may be a repair. */
function leadsInFiles(node: ExaminedNode, evidence: ClusterEvidence): readonly Lead[] {
  const errors = errorsOf(node.report);
  const isRelated = ({ path, differingLines, isAlike }: ChangedFile): boolean =>
    (!isAlike && errors.some(error => error.includes(path))) ||
    (differingLines !== undefined && /etcd|kubelet|containerd|23(79|80)\b/i.test([path, ...differingLines].join(' ')));
  // The contents of manifests are compared as properties, and a run that moves one aside and back changes its time.
  const files = changedFiles(node, evidence).filter(({ path }) => ![ETCD_MANIFEST, MANIFEST].includes(path));
  return files.map(file => {
    const nodes = file.comparison
      ? node.name
      : nodesWhere(one => writtenSinceHealth(one, evidence).includes(file.path), evidence);
    return {
      subject: file.path,
      text: describeFile(file, ` on ${nodes} was written`),
      kind: 'change',
      place: 'host',
      isRecent: true,
      isNamed: false,
      suspicion: SUSPICION_AROUND[isRelated(file) ? 'related' : 'file'],
    };
  });
}

/**
 * Returns the leads outside etcd: what has changed on the member's node or in the network of any member, and what only
 * its node has, if its errors refer to that.
 */
export function leadsAround(node: ExaminedNode, evidence: ClusterEvidence): readonly Lead[] {
  const errors = errorsOf(node.report);
  const ofPeers = examinedMembers(evidence).flatMap(peer => changesAround(peer.node, evidence, []));
  const named = oddSurroundings(node, evidence).filter(({ thing }) => isMentioned(thing, errors));
  const changes = [...changesAround(node, evidence, errors), ...ofPeers.filter(({ place }) => place === 'network')];
  const differences = named.map(oddity => aboutThing(oddity, node.name, 'difference', true));
  return distinct(ranked([...(changes.length > 0 ? changes : differences), ...leadsInFiles(node, evidence)]));
}

/**
 * Returns all leads about a member, the most likely first. While something has changed that could be the cause, the
 * differences with which the member has served are left out, unless an error names them.
 */
export function leadsOf(node: ExaminedNode, evidence: ClusterEvidence): readonly Lead[] {
  const leads = ranked([...leadsInMember(node, evidence), ...leadsAround(node, evidence)]);
  const hasChanged = leads.some(({ isRecent, place }) => isRecent && place !== 'host');
  return hasChanged ? leads.filter(({ isRecent, isNamed }) => isRecent || isNamed) : leads;
}

/** Returns the recent changes of the network on the hosts, or else what only one of them has. */
export function networkLeads(hosts: readonly string[], evidence: ClusterEvidence): readonly Lead[] {
  const members = examinedMembers(evidence).map(({ node }) => node);
  const nodes = hosts.flatMap(host => members.filter(({ name }) => name === host));
  // The failure points to the network, so everything unusual there counts as much as a setting of etcd.
  const ofNetwork = (leads: readonly Lead[]): readonly Lead[] =>
    ranked(leads.filter(({ place }) => place === 'network')).map(lead => ({
      ...lead,
      suspicion: Math.max(1, lead.suspicion),
    }));
  const changes = ofNetwork(nodes.flatMap(node => changesAround(node, evidence, [])));
  if (changes.length > 0) return distinct(changes);
  const differences = nodes.flatMap(node =>
    oddSurroundings(node, evidence).map(one =>
      aboutThing(one, node.name, 'difference', namesPortOfEtcd(one.thing, node)),
    ),
  );
  return ofNetwork(differences);
}
