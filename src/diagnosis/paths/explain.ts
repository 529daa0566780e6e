// Explains a failed network connection: the first layer that fails, and the host that is at fault.

import { type Advice, joinAdvice } from '../../core/commands/advice.ts';
import { type Choice, offer } from '../../core/commands/choice.ts';
import { onNode, shellCommand } from '../../core/manual-steps.ts';
import { isUndelivered, LOOKUP_TIMEOUT, type Path, type PathEnd } from '../../etcd/client/paths/follow.ts';
import { tcpUrlsIn } from '../../etcd/model/restart/listen-clash.ts';
import { listensAt } from '../../facts/host/listeners.ts';
import { type ClusterEvidence, type ExaminedNode, nodeNamed } from '../checks/check.ts';
import { seeSettings } from '../commands.ts';
import type { Finding } from '../finding.ts';
import { type BlockingRule, findBlockingRule } from './firewall.ts';

export interface PathFault extends Advice {
  readonly path: Path;
  readonly layer: PathEnd | 'address' | 'listener' | 'source';
  /** The host that causes the fault, if that can be determined from this connection alone. */
  readonly side?: string | undefined;
  /** The cause, as a clause that can follow a colon. */
  readonly why: string;
  readonly guess?: string;
  readonly rule?: BlockingRule | undefined;
}

/** True if packets get lost on their way, and the connection alone does not show where. */
export const isInNetwork = (layer: PathFault['layer']): boolean => layer === 'connection' || layer === 'answer';

const SHOW_NETWORK = 'nft list ruleset || iptables -S; ip rule; ip route; tc qdisc';

/** Returns what to do about a fault between these hosts, of which the first is the most suspect. */
export function adviceOnPath(
  { layer, side, note, choices = [], rule, guess = rule?.text }: PathFault,
  hosts: readonly string[],
  evidence: ClusterEvidence,
): Advice & Pick<Finding, 'guess' | 'suspects' | 'concerns'> {
  // A member has many reasons to reject a certificate, and gives none to its caller.
  if (layer === 'client-rejected' && side === undefined) return { note, choices, concerns: hosts, suspects: 'network' };
  if (!isInNetwork(layer)) return { note, choices, guess, concerns: hosts };
  const show = onNode(nodeNamed(rule?.host ?? hosts[0] ?? '', evidence), SHOW_NETWORK);
  return { note, choices: [...choices, offer('To see the rules', show)], guess, concerns: hosts, suspects: 'network' };
}

/**
 * Explains why a connection failed. `target` is the destination node, or undefined if the URL does not belong to an
 * examined member.
 */
export function explainPath(path: Path, target: ExaminedNode | undefined, evidence: ClusterEvidence): PathFault {
  const { from, url, files } = path;
  const end = path.end === 'client-rejected' && listensWithoutTls(path, target) ? 'scheme' : path.end;
  const { hostname, protocol, host } = new URL(url);
  const to = target?.name ?? host;
  const fault = { path, layer: end };
  const cause = faultOfSource(path, target) ?? damagedOnTheWay(path, target);
  if (cause) return cause;
  switch (end) {
    case 'name':
      return { ...fault, side: from, ...whyNotResolved(path) };
    case 'scheme':
      return {
        ...fault,
        side: target?.name,
        why: `${to} does not speak ${protocol.slice(0, -1)} at ${host}`,
        ...joinAdvice(whichSchemeToChange(path, to, evidence), { choices: settingsOn(target, evidence) }),
      };
    case 'server-rejected':
      return (
        misdirected(path, target) ??
        lacksAuthority(path, to) ?? {
          ...fault,
          why: `${from} rejects the certificate of ${to}`,
          note: `The certificate of ${to} must be valid for a server at ${hostname}, with a strong key and signature, and its chain must lead to an authority in ${files?.authority} on ${from}. Correct the setting or the file that is wrong`,
        }
      );
    case 'client-rejected': {
      const source = strangeSource(path, target, evidence);
      if (source !== undefined)
        return {
          ...fault,
          why: `${to} sees the connections of ${from} come from ${source}, which is not in the certificate of ${from}`,
          note: `Have ${from} connect from its own address, or add that one to its peer certificate. A route, a proxy or an address translation can change the source`,
          choices: [onSource(path, 'To see the route', ['ip', 'route', 'get', path.address ?? hostname])],
        };
      if (path.user === 'api-server' && files?.cert === undefined)
        return {
          ...fault,
          why: `${to} refuses the TLS connection from ${from}, which presents no certificate`,
          note: 'Give that API server --etcd-cafile, --etcd-certfile and --etcd-keyfile',
        };
      return {
        ...fault,
        why: `${to} refuses the TLS connection from ${from}, which presents ${files?.cert ?? 'no certificate'}`,
        note: `That certificate and the authorities above it must allow client authentication, and ${to} must accept its authority, its names and the cipher. Correct the certificate or the TLS settings`,
        choices: [...chainCheck(path), ...settingsOn(target, evidence)],
      };
    }
    case 'connection':
      return misdirected(path, target) ?? misdelivered(path, target) ?? whyNotConnected(path, target, evidence);
    case 'own-files':
      return {
        ...fault,
        side: from,
        why: `its certificate, key or authority on ${from} cannot be loaded`,
        note: `Check that ${[files?.cert, files?.key, files?.authority].filter(Boolean).join(', ')} exist there, and that the key belongs to the certificate`,
      };
    default:
      return {
        ...fault,
        why: 'the connections open, but the TLS handshake or the answer never arrives',
        guess: 'large packets get lost, because an MTU is wrong or a filter drops them',
        choices: [onSource(path, 'To test large packets', ['ping', '-c', '3', '-M', 'do', '-s', '1472', hostname])],
      };
  }
}

/** Offers a command for the host that opens the connection. */
const onSource = ({ from }: Path, purpose: string, words: readonly string[]): Choice =>
  offer(purpose, onNode({ name: from }, shellCommand(words)));

/** etcd accepts a peer only from an address in its certificate. This returns a rejected address that is no member's. */
function strangeSource(
  { user }: Path,
  target: ExaminedNode | undefined,
  { nodes }: ClusterEvidence,
): string | undefined {
  const lines = user === 'peer' ? (target?.report.complaints ?? []) : [];
  const rejected = lines.flatMap(line => /tls: \\?"([\da-f.:]{3,45})\\?" does not match any of/.exec(line)?.[1] ?? []);
  return rejected.find(source => !nodes.some(({ address }) => address === source));
}

const DAMAGED = /bad record mac|decryption failed/i;

/** TLS ends a connection whose bytes were altered, which otherwise looks like the rejection of a certificate. */
function damagedOnTheWay(path: Path, target: ExaminedNode | undefined): PathFault | undefined {
  const errors = [path.message, ...(target?.report.complaints ?? [])];
  if (!['client-rejected', 'answer'].includes(path.end) || !errors.some(line => DAMAGED.test(line))) return undefined;
  return {
    path,
    layer: 'answer',
    why: 'the data arrive damaged, so TLS ends the connections (bad record MAC)',
    note: 'Neither the certificates nor a restart would help. Look for a faulty interface, checksum offloading, or a device that alters packets',
  };
}

const OUT_OF_RESOURCES = /Cannot assign requested address|No buffer space|Too many open files|Cannot allocate/;

/** Explains a connection that never leaves the host that opens it. */
function faultOfSource(path: Path, target: ExaminedNode | undefined): PathFault | undefined {
  const { from, address = '', reason = '', staysLocal } = path;
  const fault = { path, layer: 'source', side: from } as const;
  if (OUT_OF_RESOURCES.test(reason))
    return {
      ...fault,
      why: `${from} cannot open a connection (${reason})`,
      guess: 'another program has used up its local ports or sockets',
      choices: [offer('To count them', onNode({ name: from }, 'ss -s; sysctl net.ipv4.ip_local_port_range'))],
    };
  // Several members may share one machine, and so its addresses.
  const isOtherMachine = target !== undefined && target.name !== from && !target.isLocal;
  if (!staysLocal || !isOtherMachine || !target.report.addresses.includes(address)) return undefined;
  return {
    ...fault,
    why: `${from} has the address ${address} too, so its connections to ${target.name} end at itself`,
    note: `Remove that address from ${from}`,
    choices: [onSource(path, 'To see its interface', ['ip', 'address', 'show', 'to', address])],
  };
}

function lacksAuthority(path: Path, to: string): PathFault | undefined {
  const { from, user, files } = path;
  if (files?.cert === undefined || files.authority !== undefined || user === 'client') return undefined;
  const flag = user === 'peer' ? '--peer-trusted-ca-file' : '--etcd-cafile';
  return {
    path,
    layer: 'server-rejected',
    side: from,
    why: `${from} rejects the certificate of ${to}, and has no setting for the authority to trust`,
    note: `Set ${flag} on ${from} to the certificate of the authority`,
  };
}

/** Gives the command that shows which link of the client's certificate chain is unfit. */
function chainCheck(path: Path): readonly Choice[] {
  const { cert, authority } = path.files ?? {};
  if (cert === undefined || authority === undefined) return [];
  const verify = ['openssl', 'verify', '-purpose', 'sslclient', '-CAfile', authority, '-untrusted', cert, cert];
  return [onSource(path, 'To check the chain', verify)];
}

/** A peer URL is in etcd's list of members, which only a quorum can change. */
function whichSchemeToChange({ user, url }: Path, to: string, { cluster }: ClusterEvidence): Advice | string {
  if (user !== 'peer') return `Use the same scheme in that URL and in the URLs on which ${to} listens`;
  const listen = `give ${to} ${new URL(url).protocol.slice(0, -1)} in --listen-peer-urls again, and restart it`;
  if (!cluster.linearizable) return `Only a quorum can change that URL, so first ${listen}`;
  const update = offer('If it does, change that URL', { playbook: 'update-peer-url', inputs: { node: to } });
  return { note: `Unless ${to} listens as it should, ${listen}`, choices: [update] };
}

const listenFlag = ({ user }: Path): string => (user === 'peer' ? 'listen-peer-urls' : 'listen-client-urls');

/** A port without TLS may just close the connection, which looks like the rejection of a certificate. */
function listensWithoutTls(path: Path, target: ExaminedNode | undefined): boolean {
  const { port } = new URL(path.url);
  const urls = tcpUrlsIn(target?.report.settings.get(listenFlag(path))).filter(url => url.port === port);
  return urls.length > 0 && urls.every(({ protocol }) => protocol === 'http:');
}

function whyNotResolved(path: Path): Advice & Pick<PathFault, 'why'> {
  const { from, url, message } = path;
  const { hostname } = new URL(url);
  if (!message.includes(LOOKUP_TIMEOUT))
    return { why: `the name ${hostname} does not resolve on ${from}`, ...correctName(path) };
  return {
    why: `the lookup of ${hostname} on ${from} takes longer than two seconds`,
    note: `A name server in /etc/resolv.conf on ${from} does not answer in time. Repair or remove it, or put the members into /etc/hosts`,
  };
}

const correctName = (path: Path): Advice => ({
  note: 'Correct that name in DNS or in /etc/hosts',
  choices: [onSource(path, 'To check it', ['getent', 'ahosts', new URL(path.url).hostname])],
});

const settingsOn = (node: ExaminedNode | undefined, { site }: ClusterEvidence): readonly Choice[] =>
  node ? [seeSettings(node, site)] : [];

function misdirected(path: Path, target: ExaminedNode | undefined): PathFault | undefined {
  const { from, url, address } = path;
  if (!target || address === undefined || from === target.name) return undefined;
  const { name, report } = target;
  if ([target.address, ...report.addresses].includes(address)) return undefined;
  const { hostname } = new URL(url);
  const actual = `${name} has ${report.addresses.join(', ')}`;
  const flag = path.user === 'peer' ? 'initial-advertise-peer-urls' : 'advertise-client-urls';
  const isName = !/^([\d.]+|\[.*|localhost)$/.test(hostname);
  if (isName)
    return {
      path,
      layer: 'name',
      side: from,
      why: `${hostname} resolves to ${address} on ${from}, but ${actual}`,
      ...correctName(path),
    };
  return {
    path,
    layer: 'address',
    side: name,
    why: `its URL is ${url}, but ${actual}`,
    note: `Set --${flag} on ${name} to one of its addresses, or give it its former address back`,
  };
}

/** Explains a connection whose packets go to a network interface that is not the target's. */
function misdelivered(path: Path, target: ExaminedNode | undefined): PathFault | undefined {
  const { from, address, neighbour } = path;
  const actual = target?.report.hardwareAddresses ?? [];
  if (!target || !address || !neighbour || actual.length === 0 || actual.includes(neighbour)) return undefined;
  return {
    path,
    layer: 'source',
    side: from,
    why: `${from} sends the packets for ${address} to the hardware address ${neighbour}, which ${target.name} does not have`,
    note: `If that entry comes back, another machine answers for ${address}`,
    choices: [onSource(path, 'To remove it', ['ip', 'neighbour', 'flush', 'to', address, 'nud', 'all'])],
  };
}

function whyNotConnected(path: Path, target: ExaminedNode | undefined, evidence: ClusterEvidence): PathFault {
  const { host, hostname, port } = new URL(path.url);
  if (!target)
    return {
      path,
      layer: 'address',
      side: path.from,
      why: `nothing answers at ${host}, which is not the address of a member`,
      note: 'Correct that URL',
    };
  const { name, report } = target;
  const source = evidence.nodes.find(node => node.name === path.from);
  const fault = {
    path,
    layer: 'connection',
    note: `A firewall or a route is in the way of port ${port}; a restart would not help`,
    choices: otherNetwork(path, target),
    rule: findBlockingRule(path, source, target, evidence.lastHealthy),
  } as const;
  if (listensAt(report.listeners, Number(port), path.address ?? hostname))
    return { ...fault, why: `etcd listens on port ${port}, but the connections do not arrive` };
  if (isUndelivered(path)) return { ...fault, why: `the connections to ${host} do not arrive` };
  const flag = listenFlag(path);
  return {
    path,
    layer: 'listener',
    side: name,
    why: `nothing listens at ${host} on ${name}, where --${flag} is ${report.settings.get(flag) ?? 'not set'}`,
    note: 'Correct whichever of the two is wrong',
    choices: settingsOn(target, evidence),
  };
}

/** Adds a second way out for a member that is registered at another address than the one at which quorate reaches its node. */
function otherNetwork({ user, address }: Path, node: ExaminedNode): readonly Choice[] {
  const isOther = address !== undefined && address !== node.address && node.report.addresses.includes(node.address);
  if (user !== 'peer' || !isOther) return [];
  const purpose = `If ${address} is on the wrong network, put ${node.address} into the URLs and certificates of ${node.name} instead. Once etcd listens there, which may need a restart`;
  return [offer(purpose, { playbook: 'update-peer-url', inputs: { node: node.name } })];
}
