import { offer } from '../../core/commands/choice.ts';
import { isLoopbackHost } from '../../core/survey/loopback.ts';
import type { Member } from '../../etcd/model/cluster.ts';
import { hasPeerUrl } from '../../etcd/model/cluster.ts';
import { tcpUrlsIn } from '../../etcd/model/restart/listen-clash.ts';
import { whereSettingsAre } from '../commands.ts';
import type { Finding } from '../finding.ts';
import { type ClusterEvidence, type ExaminedNode, examinedMembers } from './check.ts';
import { isOddOneOut } from './clues/differences.ts';

const hostAndPort = (url: string) => {
  const { hostname = '', port = '' } = URL.parse(url) ?? {};
  return { host: hostname.replace(/^\[|\]$/g, ''), port };
};

/**
 * Reports a member that cannot be reached at its registered peer URLs, which are the only ones its peers use. Returns
 * undefined if one of them is correct, or if the URL it listens on is unknown.
 */
export function wrongPeerUrl(member: Member, { name, address, report }: ExaminedNode): Finding | undefined {
  const { settings, addresses } = report;
  const urlsOf = (setting: string): readonly string[] => settings.get(setting)?.split(',').filter(Boolean) ?? [];
  const advertised = urlsOf('initial-advertise-peer-urls');
  const [wanted] = advertised;
  if (wanted === undefined || advertised.some(url => hasPeerUrl(member, url))) return undefined;
  const ports = urlsOf('listen-peer-urls').map(url => hostAndPort(url).port);
  const leadsToIt = member.peerUrls.map(hostAndPort).some(({ host, port }) => {
    const isNode = [name, address, ...addresses].includes(host) || host.startsWith(`${name}.`);
    return isNode && ports.includes(port);
  });
  if (leadsToIt) return undefined;
  return {
    kind: 'peer-url-wrong',
    text: `etcd's list of members has ${name} at ${member.peerUrls.join(', ')}, but it listens at ${wanted}`,
  };
}

/** Reports that no member is at its registered peer URL any more. Only a quorum could change these, and there is none. */
export function allAddressesChanged(evidence: ClusterEvidence): Finding | undefined {
  const { members, linearizable } = evidence.cluster;
  const moved = examinedMembers(evidence).filter(({ member, node }) => wrongPeerUrl(member, node));
  if (linearizable || members.length < 2 || moved.length < members.length) return undefined;
  return {
    kind: 'addresses-changed',
    text: 'the members still know each other by their old addresses, and only a quorum could change those peer URLs',
    evidence: moved.flatMap(({ member, node }) => wrongPeerUrl(member, node)?.text ?? []).toSorted(),
  };
}

/** Reports members that are set up to advertise TLS to their peers, while etcd's list still has them without it. */
export function unencryptedPeers(evidence: ClusterEvidence): Finding | undefined {
  const isPlain = (url: string): boolean => url.startsWith('http://');
  const plain = examinedMembers(evidence).filter(({ member, node }) => {
    const advertised = node.report.settings.get('initial-advertise-peer-urls') ?? '';
    // The correction of a wrong URL brings TLS with it.
    if (wrongPeerUrl(member, node)) return false;
    return member.health === 'healthy' && advertised.startsWith('https://') && member.peerUrls.every(isPlain);
  });
  const names = plain.map(({ node }) => node.name).toSorted();
  const [first] = names;
  if (first === undefined) return undefined;
  return {
    kind: 'peers-unencrypted',
    text: `the other members reach ${names.join(', ')} without TLS: the settings there advertise https, but etcd's list of members has http`,
    note: `Change one member at a time. Give ${first} https in --listen-peer-urls and restart it`,
    choices: [offer('Then', { playbook: 'update-peer-url', inputs: { node: first } })],
  };
}

const isLoopback = ({ hostname }: URL): boolean => isLoopbackHost(hostname);

/** True if no other host can reach the member. Any other URL that looks wrong may still lead to it. */
export const isRegisteredOnLoopback = (member: Member, node: ExaminedNode): boolean =>
  wrongPeerUrl(member, node) !== undefined && tcpUrlsIn(member.peerUrls.join(',')).every(isLoopback);

/** Reports a stopped member that its peers would not reach after a start. The path to a running one is measured. */
export function unreachableAfterStart(
  member: Member,
  node: ExaminedNode,
  evidence: ClusterEvidence,
): Finding | undefined {
  const { unit, settings } = node.report;
  // If the others listen in the same way, something may forward the connections.
  if (unit.hasProcess || !isOddOneOut(node, '--listen-peer-urls', evidence)) return undefined;
  const listening = tcpUrlsIn(settings.get('listen-peer-urls'));
  const registered = tcpUrlsIn(member.peerUrls.join(','));
  if (listening.length === 0 || !listening.every(isLoopback) || registered.every(isLoopback)) return undefined;
  return {
    kind: 'option-wrong',
    text: `etcd on ${node.name} would listen for peers on loopback only, but they look for it at ${member.peerUrls.join(', ')}`,
    ...whereSettingsAre(node, evidence),
  };
}

/**
 * Reports a node on which the name in the member's own peer URL leads to another member. etcd compares those URLs by
 * their addresses when it joins, so it would take itself for that member again after any replacement.
 */
export function misleadingName(member: Member, node: ExaminedNode, evidence: ClusterEvidence): Finding | undefined {
  const names = tcpUrlsIn(member.peerUrls.join(',')).map(({ hostname }) => hostname);
  const entries = (node.report.surroundings?.['host-entries'] ?? []).map(line => line.split(' '));
  const [address = ''] = entries.find(([, ...aliases]) => aliases.some(alias => names.includes(alias))) ?? [];
  const other = examinedMembers(evidence).find(one => one.node.report.addresses.includes(address));
  if (!other || node.report.addresses.includes(address)) return undefined;
  return {
    kind: 'path-broken',
    text: `/etc/hosts on ${node.name} gives the name in its own peer URL the address ${address}, which belongs to ${other.node.name}`,
    note: `Correct that line to ${node.address}`,
  };
}
