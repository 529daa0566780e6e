// Collects the changes and differences that may have caused a failure, and that a person can undo.

import { sourceOf } from '../../../etcd/model/properties.ts';
import { tcpUrlsIn } from '../../../etcd/model/restart/listen-clash.ts';
import type { HostItem } from '../../../facts/host/surroundings.ts';
import { MANIFEST } from '../../../host/scripts/find-api-server.ts';
import { ETCD_MANIFEST } from '../../../host/scripts/static-pod.ts';
import { type ClusterEvidence, type ExaminedNode, examinedMembers, nodesWhere } from '../check.ts';
import { type Change, changedFiles, changedTraits } from './changes.ts';
import { compareWithOthers, type Difference, suspicionOf } from './differences.ts';
import { errorsOf, type Mention, mentionIn } from './mentions.ts';
import { type Anomaly, changedSurroundings, oddSurroundings } from './surroundings.ts';

export interface Lead {
  /** The key of the property, the line that lists the thing, or the path of the file. */
  readonly subject: string;
  readonly text: string;
  /** Where it is undone. `etcd` means its settings, its unit or its manifest. */
  readonly place: 'etcd' | 'api-server' | 'network' | 'host' | 'elsewhere';
  /** True if it has changed since the last healthy check. */
  readonly isRecent: boolean;
  /** How clearly an error, a port or an address connects it with the failure. */
  readonly mention: Mention;
}

/** A member has served with its older differences, so a recent change counts for more than a word in an error. */
const RANKS = ['recent exact', 'recent related', 'old exact', 'recent none', 'old related', 'old none'];

const rankOf = ({ isRecent, mention }: Lead): number => RANKS.indexOf(`${isRecent ? 'recent' : 'old'} ${mention}`);

export const sortByRank = (leads: readonly Lead[]): readonly Lead[] => leads.toSorted((a, b) => rankOf(a) - rankOf(b));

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
  const source = sourceOf(trait);
  if (source === 'api-server') return source;
  return ['kubelet', 'certificate', 'peer-certificate', 'authorities'].includes(source) ? 'elsewhere' : 'etcd';
}

/** Returns the leads in the properties of a member and of the API server on its node. */
export function leadsInSettings(node: ExaminedNode, evidence: ClusterEvidence): readonly Lead[] {
  const changes = changedTraits(node, evidence);
  const errors = errorsOf(node.report);
  const differences = suspectsOf(node, evidence);
  const shared = changes
    .filter(change => !differences.some(({ trait }) => trait === change.trait) && !isProven(change, evidence))
    .map(({ trait, value, text }) => {
      const nodes = nodesWhere(other => changedTraits(other, evidence).some(one => one.text === text), evidence);
      return { trait, mention: mentionIn(errors, trait, value), text: `on ${nodes}, ${text}` };
    });
  return [...differences, ...shared.filter(change => suspicionOf(change) > 0)].map(({ trait, text, mention }) => {
    const isRecent = changes.some(change => change.trait === trait);
    return { subject: trait, text, place: placeOf(trait), isRecent, mention };
  });
}

/** True if another member has served with the new value all along. Such a change is more likely a repair than a cause. */
function isProven({ trait, value }: Change, evidence: ClusterEvidence): boolean {
  if (sourceOf(trait) === 'api-server') return false;
  return examinedMembers(evidence).some(
    ({ node }) =>
      node.report.traits.get(trait) === value && !changedTraits(node, evidence).some(one => one.trait === trait),
  );
}

/** The options of an API server can burden a member, but they do not keep it from running. */
export const leadsInMember = (node: ExaminedNode, evidence: ClusterEvidence): readonly Lead[] =>
  leadsInSettings(node, evidence).filter(({ place }) => place !== 'api-server');

function aboutThing({ thing, text }: Anomaly, nodes: string, isRecent: boolean, isConnected: boolean): Lead {
  const place = thing.isOfNetwork ? 'network' : 'host';
  const mention = isConnected ? 'related' : 'none';
  return { subject: thing.line, text: `on ${nodes}, ${text}`, place, isRecent, mention };
}

function changesAround(node: ExaminedNode, evidence: ClusterEvidence, errors: readonly string[]): readonly Lead[] {
  const textsOn = (other: ExaminedNode) => new Set(changedSurroundings(other, evidence).map(({ text }) => text));
  const texts = new Map(examinedMembers(evidence).map(member => [member.node, textsOn(member.node)]));
  return changedSurroundings(node, evidence).map(change => {
    const { thing, text } = change;
    const nodes = nodesWhere(other => texts.get(other)?.has(text) === true, evidence);
    const isConnected = isMentioned(thing, errors) || namesPortOfEtcd(thing, node) || hasLoggedAddress(thing, evidence);
    return aboutThing(change, nodes, true, isConnected);
  });
}

function namesPortOfEtcd({ line, isOfNetwork }: HostItem, { report }: ExaminedNode): boolean {
  const urls = ['listen-peer-urls', 'listen-client-urls'].flatMap(flag => tcpUrlsIn(report.settings.get(flag)));
  const numbers = line.split(/\D+/);
  return isOfNetwork === true && urls.some(({ port }) => numbers.includes(port));
}

/** True if the thing has an address that is no member's, and about which a member complains. */
function hasLoggedAddress({ line }: HostItem, evidence: ClusterEvidence): boolean {
  const nodes = examinedMembers(evidence).map(({ node }) => node);
  const addressesIn = (text: string): readonly string[] => text.match(/\b\d{1,3}(\.\d{1,3}){3}\b/g) ?? [];
  const usual = ['127.0.0.1', '0.0.0.0', ...nodes.map(({ address }) => address)];
  const logged = nodes.flatMap(({ report }) => report.complaints.flatMap(addressesIn));
  return addressesIn(line).some(address => !usual.includes(address) && logged.includes(address));
}

/** True if an error has the address or the mount point with which the thing begins, or the lookup of a name that it has. */
function isMentioned({ line }: HostItem, errors: readonly string[]): boolean {
  const [, address, mountPoint] = /^(?:(?!127\.0\.0\.1\b)(\d[\d.]{6,14})\b|(\/\S+))/.exec(line) ?? [];
  const words = errors.join(' ').split(/[^\w./-]+/);
  const isLookedUp = (word: string, at: number): boolean =>
    words[at - 1] === 'lookup' && line.split(' ').includes(word);
  const isBelow = (word: string): boolean => mountPoint !== undefined && `${word}/`.startsWith(`${mountPoint}/`);
  return words.some((word, at) => word === address || isBelow(word) || isLookedUp(word, at));
}

/** Returns the files that were written on the node, and that an error names or that are about etcd or what runs it. */
function leadsInFiles(node: ExaminedNode, evidence: ClusterEvidence): readonly Lead[] {
  const errors = errorsOf(node.report);
  const related = evidence.closerLooks?.get(node.name)?.relatedFiles ?? [];
  const isRelated = (path: string): boolean =>
    related.includes(path) || /etcd|kubelet|containerd/.test(path) || errors.some(error => error.includes(path));
  // These files are compared by their settings instead, because a run or the platform may rewrite them unchanged.
  const compared = [ETCD_MANIFEST, MANIFEST, ...(node.report.host?.conditions?.settingsFiles ?? [])];
  return changedFiles(node, evidence)
    .filter(path => !compared.includes(path) && isRelated(path))
    .map(path => {
      const nodes = nodesWhere(other => changedFiles(other, evidence).includes(path), evidence);
      return { subject: path, text: `${path} on ${nodes} was written`, place: 'host', isRecent: true, mention: 'none' };
    });
}

/**
 * Returns the leads outside etcd. Nodes change in many harmless ways, so only what is connected with the failure counts:
 * a change on the member's node or in the network of any member, or else something that only its node has.
 */
export function leadsAround(node: ExaminedNode, evidence: ClusterEvidence): readonly Lead[] {
  const errors = errorsOf(node.report);
  const ofPeers = examinedMembers(evidence).flatMap(peer => changesAround(peer.node, evidence, []));
  const changes = [...changesAround(node, evidence, errors), ...ofPeers.filter(({ place }) => place === 'network')];
  const connected = changes.filter(({ mention }) => mention !== 'none');
  const named = oddSurroundings(node, evidence).filter(({ thing }) => isMentioned(thing, errors));
  const differences = connected.length > 0 ? [] : named.map(oddity => aboutThing(oddity, node.name, false, true));
  return [...connected, ...differences, ...leadsInFiles(node, evidence)];
}

/** Returns all leads about a member, the most likely first. */
export const leadsOf = (node: ExaminedNode, evidence: ClusterEvidence): readonly Lead[] =>
  sortByRank([...leadsInMember(node, evidence), ...leadsAround(node, evidence)]);

/** Returns the recent changes of the network on the hosts, and what only one of them has. */
export function networkLeads(hosts: readonly string[], evidence: ClusterEvidence): readonly Lead[] {
  const members = examinedMembers(evidence).map(({ node }) => node);
  const nodes = hosts.flatMap(host => members.filter(({ name }) => name === host));
  const differences = nodes.flatMap(node =>
    oddSurroundings(node, evidence)
      .filter(({ thing }) => !/ accept$/i.test(thing.line))
      .map(one => aboutThing(one, node.name, false, namesPortOfEtcd(one.thing, node))),
  );
  const changes = nodes.flatMap(node => changesAround(node, evidence, []));
  return [...changes, ...differences].filter(({ place }) => place === 'network');
}
