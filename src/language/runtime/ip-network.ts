import ipaddr from 'ipaddr.js';

/** An IPv4 or IPv6 address with its prefix length. */
export interface IpNetwork {
  readonly version: 4 | 6;
  /** The address itself, which may be any in the network. */
  readonly address: bigint;
  readonly prefix: number;
}

export const bitsOf = (version: 4 | 6): number => (version === 4 ? 32 : 128);

const numberOf = (address: ipaddr.IPv4 | ipaddr.IPv6): bigint =>
  BigInt(`0x${Buffer.from(address.toByteArray()).toString('hex')}`);

/** Accepts only dotted-decimal IPv4. The library alone would also accept C's octal, hexadecimal and short forms. */
function readIpv4(text: string): bigint | undefined {
  const decimal = text.replaceAll(/(?<=^|\.)0{1,2}(?=\d)/g, '');
  return ipaddr.IPv4.isValidFourPartDecimal(decimal) ? numberOf(ipaddr.IPv4.parse(decimal)) : undefined;
}

function readIpv6(text: string): bigint | undefined {
  // Work around the library, which reads `::1.2.3.4` as `::ffff:1.2.3.4` and accepts a zone ID.
  const explicit = text.replace(/^::(?=\d+\.)/, '0::');
  return !text.includes('%') && ipaddr.IPv6.isValid(explicit) ? numberOf(ipaddr.IPv6.parse(explicit)) : undefined;
}

/** Parses a prefix length such as `24`, or a mask such as `255.255.255.0` or `0.0.0.255`. */
function readPrefix(text: string, version: 4 | 6): number | undefined {
  const bits = bitsOf(version);
  if (/^\d{1,3}$/.test(text)) return Number(text) <= bits ? Number(text) : undefined;
  const mask = version === 4 ? readIpv4(text) : readIpv6(text);
  if (mask === undefined) return undefined;
  const all = (1n << BigInt(bits)) - 1n;
  for (let prefix = 0; prefix <= bits; prefix += 1) {
    const host = all >> BigInt(prefix);
    if (mask === (all ^ host) || (mask === host && prefix > 0)) return prefix;
  }
  return undefined;
}

/**
 * Parses an address or network such as `10.0.0.1`, `10.0.0.0/24` or `fe80::1/64`. Returns undefined if the string is
 * invalid.
 */
export function readNetwork(text: string): IpNetwork | undefined {
  const [host = '', length, ...others] = text.trim().split('/');
  if (others.length > 0) return undefined;
  const ipv4 = readIpv4(host);
  const version = ipv4 === undefined ? 6 : 4;
  const address = ipv4 ?? readIpv6(host);
  const prefix = length === undefined ? bitsOf(version) : readPrefix(length, version);
  return address === undefined || prefix === undefined ? undefined : { version, address, prefix };
}

/** Formats an address, using the compressed form for IPv6. */
export function addressText(address: bigint, version: 4 | 6): string {
  const bytes = Buffer.from(address.toString(16).padStart(bitsOf(version) / 4, '0'), 'hex');
  const parsed = ipaddr.fromByteArray([...bytes]);
  if (parsed instanceof ipaddr.IPv4) return parsed.toString();
  return parsed.isIPv4MappedAddress() ? `::ffff:${parsed.toIPv4Address()}` : parsed.toRFC5952String();
}

export const networkText = ({ address, version, prefix }: IpNetwork): string =>
  `${addressText(address, version)}/${prefix}`;

/** How many addresses a network has. */
export const sizeOf = ({ version, prefix }: IpNetwork): bigint => 1n << BigInt(bitsOf(version) - prefix);
export const firstOf = (network: IpNetwork): bigint => (network.address / sizeOf(network)) * sizeOf(network);
export const lastOf = (network: IpNetwork): bigint => firstOf(network) + sizeOf(network) - 1n;
/** Returns the network with its host bits cleared. */
export const wholeNetwork = (network: IpNetwork): IpNetwork => ({ ...network, address: firstOf(network) });

/** True if `outer` contains all addresses of `inner`. */
export const containsNetwork = (outer: IpNetwork, inner: IpNetwork): boolean =>
  outer.version === inner.version && firstOf(outer) <= firstOf(inner) && lastOf(outer) >= lastOf(inner);

/** The first and last host address. The network and broadcast addresses are excluded if there are more than two. */
export function usableRange(network: IpNetwork): readonly [bigint, bigint] {
  const kept = sizeOf(network) > 2n ? 1n : 0n;
  return [firstOf(network) + kept, lastOf(network) - kept];
}

const isIn = (network: IpNetwork, ranges: readonly string[]): boolean =>
  ranges.some(range => {
    const outer = readNetwork(range);
    return outer !== undefined && containsNetwork(outer, { ...network, prefix: bitsOf(network.version) });
  });

export const isLoopback = (network: IpNetwork): boolean => isIn(network, ['127.0.0.0/8', '::1/128']);
export const isMulticast = (network: IpNetwork): boolean => isIn(network, ['224.0.0.0/4', 'ff00::/8']);
export const isLinkLocal = (network: IpNetwork): boolean => isIn(network, ['169.254.0.0/16', 'fe80::/10']);
export const isPrivate = (network: IpNetwork): boolean =>
  isLinkLocal(network) ||
  isIn(network, [
    '10.0.0.0/8',
    '172.16.0.0/12',
    '192.168.0.0/16',
    '192.0.2.0/24',
    '198.18.0.0/15',
    '198.51.100.0/24',
    '203.0.113.0/24',
    '239.0.0.0/8',
    'fc00::/7',
    'fec0::/10',
  ]);

/** Merges networks into the shortest list that covers the same addresses. */
export function mergeNetworks(networks: readonly IpNetwork[]): readonly IpNetwork[] {
  const all = networks.map(wholeNetwork);
  const kept: IpNetwork[] = [];
  for (const next of all.toSorted(
    (a, b) => a.version - b.version || (a.address < b.address ? -1 : a.address > b.address ? 1 : a.prefix - b.prefix),
  )) {
    let added = next;
    const last = kept.at(-1);
    if (last && containsNetwork(last, added)) continue;
    for (;;) {
      const before = kept.at(-1);
      const joined = { ...added, prefix: added.prefix - 1 };
      if (
        !before ||
        before.prefix !== added.prefix ||
        before.version !== added.version ||
        !containsNetwork(joined, before)
      )
        break;
      kept.pop();
      added = wholeNetwork(joined);
    }
    kept.push(added);
  }
  return kept;
}

/** Returns the smallest network that contains all the given networks. */
export function enclosingNetwork(networks: readonly IpNetwork[]): IpNetwork | undefined {
  const [first] = networks;
  if (!first) return undefined;
  let around = first;
  while (!networks.every(network => containsNetwork(around, network)) && around.prefix > 0)
    around = { ...around, prefix: around.prefix - 1 };
  return wholeNetwork(around);
}
