// Adapts one member's files for another member, by replacing the member name and the host's names and addresses.

import { hostOfUrl, hostsInUrls } from '../../core/survey/placement.ts';
import type { EtcdSettings } from '../../etcd/model/settings.ts';

export interface HostIdentity {
  /** The host's name in the inventory. */
  readonly node: string;
  /** The host name that the host itself reports. */
  readonly hostname: string;
  readonly machineId?: string | undefined;
  /** The host name or address at which the host is reached, according to the inventory. */
  readonly reachedAt: string;
  readonly addresses: readonly string[];
  /** The member name and address requested by the inventory variables `etcd_member_name` and `etcd_address`. */
  readonly wanted: { readonly name: string | undefined; readonly address: string | undefined };
}

/** Maps names and addresses in one member's files to their replacements for another member. */
export type Renaming = ReadonlyMap<string, string>;

/** Returns 4 or 6 for an IP address, and 0 for a host name. */
function ipFamily(host: string): 0 | 4 | 6 {
  if (host.includes(':')) return 6;
  return /^[\d.]+$/.test(host) ? 4 : 0;
}

/**
 * Generic names and addresses that are never replaced. They could match the program's name or Debian's data directory.
 */
const GENERIC = new Set(['', 'etcd', 'default', 'localhost', '127.0.0.1', '0.0.0.0', '::', '::1']);

/** The hosts in the URLs at which a member listens or is reached. */
export function urlHosts({ values }: EtcdSettings): readonly string[] {
  const urls = [...values].flatMap(([name, { value }]) => (name.endsWith('-urls') ? value.split(',') : []));
  return [...new Set(hostsInUrls(urls))];
}

/**
 * True if etcd advertises a peer address that other hosts could use. The default etcd that Debian's package starts does
 * not.
 */
export const hasPeerAddress = ({ peerUrls }: EtcdSettings): boolean =>
  peerUrls.some(url => !GENERIC.has(hostOfUrl(url)));

export function renamingOf(settings: EtcdSettings, from: HostIdentity, to: HostIdentity): Renaming {
  const short = (name: string): string => (ipFamily(name) ? name : (name.split('.')[0] ?? name));
  const names = specific([
    [short(from.hostname), short(to.hostname)],
    [from.hostname, to.hostname],
    [from.node, to.node],
  ]);
  const peerHost = hostOfUrl(settings.peerUrls[0] ?? '');
  const hosts = urlHosts(settings).map((host): [string, string] => {
    if (host === peerHost && to.wanted.address !== undefined) return [host, to.wanted.address];
    if (host === from.reachedAt && ipFamily(host) === ipFamily(to.reachedAt)) return [host, to.reachedAt];
    return [host, ipFamily(host) ? (nearestAddress(host, to.addresses) ?? host) : rename(host, names)];
  });
  const renamed = rename(settings.name, names);
  const name = to.wanted.name ?? (renamed === settings.name ? to.node : renamed);
  // If a member is named after its host, the host's replacement wins, so that other uses of that name follow the host.
  return specific([[settings.name, name], ...names, ...hosts]);
}

/** Returns the name for the new member on the host `to`. */
export function memberName(settings: EtcdSettings, renaming: Renaming, to: HostIdentity): string {
  return to.wanted.name ?? renaming.get(settings.name) ?? to.node;
}

const specific = (pairs: readonly (readonly [string, string])[]): Renaming =>
  new Map(pairs.filter(([word]) => !GENERIC.has(word)));

/** Words that occur in etcd's options, in units and in usual paths, whatever the host is called. */
const ORDINARY_WORDS: ReadonlySet<string> = new Set(
  `advertise auth auto backend backup bin ca cert certs client cluster conf config crt data db dir disk env etc existing file http
  https initial key lib listen local log member metrics mnt multi name network new notify online opt peer pem pki private run server
  service snap snapshot srv ssl state storage system target tls token trusted urls user usr var wal`.split(/\s+/),
);

/**
 * Replaces whole words only, so `node1` does not match in `node10`, nor `10.0.0.1` in `10.0.0.12`. A name that is an
 * ordinary word, such as `data`, is replaced only where it must mean the host: in a URL, in the member list, and as a
 * whole name in a certificate.
 */
export function rename(text: string, renaming: Renaming): string {
  if (renaming.size === 0) return text;
  const patterns = [...renaming.keys()].sort((a, b) => b.length - a.length).map(patternOf);
  return text.replace(new RegExp(patterns.join('|'), 'g'), word => renaming.get(word) ?? word);
}

function patternOf(word: string): string {
  if (ORDINARY_WORDS.has(word)) return String.raw`(?<=://|^|^CN=)${word}(?![\w-])|(?<![\w-])${word}(?==https?:)`;
  return `(?<![A-Za-z0-9])${RegExp.escape(word)}(?![A-Za-z0-9])`;
}

/**
 * Returns the candidate address that shares the longest prefix with `address`, if any shares one. This matters for
 * hosts with several networks.
 */
function nearestAddress(address: string, candidates: readonly string[]): string | undefined {
  const groups = address.split(/[.:]/);
  const shared = (other: string): number => other.split(/[.:]/).findIndex((group, at) => group !== groups[at]);
  return candidates
    .filter(other => ipFamily(other) === ipFamily(address) && shared(other) > 0)
    .toSorted((a, b) => shared(b) - shared(a))[0];
}
