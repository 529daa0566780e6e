import { isList, type Value } from '../../../core/value.ts';
import {
  addressText,
  bitsOf,
  containsNetwork,
  firstOf,
  type IpNetwork,
  isLinkLocal,
  isLoopback,
  isMulticast,
  isPrivate,
  lastOf,
  networkText,
  readNetwork,
  sizeOf,
  usableRange,
  wholeNetwork,
} from '../ip-network.ts';
import { OperandError } from '../operand-error.ts';
import { pythonText } from '../text.ts';

/** The subject of an `ipaddr` query: an address, or a network if it has a prefix. */
interface Subject {
  readonly network: IpNetwork;
  readonly given: 'address' | 'network';
  readonly text: string;
}

export function subjectOf(value: Value): Subject | undefined {
  const text = pythonText(value).trim();
  if (/^\d+$/.test(text)) {
    const address = BigInt(text);
    const version = address < 1n << 32n ? 4 : 6;
    const network: IpNetwork = { version, address, prefix: bitsOf(version) };
    return { network, given: 'address', text: networkText(network) };
  }
  const network = readNetwork(text);
  return network && { network, given: text.includes('/') ? 'network' : 'address', text };
}

export const addressTextIn = ({ version }: IpNetwork, address: bigint): string => addressText(address, version);
/** Integers too large to represent exactly are returned as strings. */
const whole = (value: bigint): Value => (value <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(value) : String(value));
const maskOf = (network: IpNetwork): bigint => (1n << BigInt(bitsOf(network.version))) - sizeOf(network);
const isHost = (network: IpNetwork): boolean => sizeOf(network) === 1n || network.address !== firstOf(network);
const isNetwork = (network: IpNetwork): boolean => !isHost(network);

export function neighbour({ network }: Subject, offset: bigint): Value {
  const [first, last] = usableRange(network);
  const address = network.address + offset;
  return sizeOf(network) > 1n && address >= first && address <= last ? addressTextIn(network, address) : null;
}

type AddressQuery = (subject: Subject) => Value;

const ifTrue =
  (holds: (network: IpNetwork) => boolean): AddressQuery =>
  ({ network, text }) =>
    holds(network) ? text : null;

/** Restricts a query to subjects that were given with a prefix. */
function ofNetwork(query: AddressQuery): AddressQuery {
  return subject => {
    if (subject.given === 'network') return query(subject);
    throw new OperandError('an address without a prefix is no network', 'write it as 10.0.0.1/24');
  };
}

/** Returns the first and the last address that a host of the network can have, or none if it has only one address. */
const usableEnds = (network: IpNetwork): readonly string[] =>
  sizeOf(network) > 1n ? usableRange(network).map(address => addressTextIn(network, address)) : [];

const hostWithPrefix: AddressQuery = ({ network }) => {
  const isEdge = network.address === firstOf(network) || network.address === lastOf(network);
  return sizeOf(network) > 2n && isEdge ? false : networkText(network);
};

const reversed = ({ network: { address, version } }: Subject): string => {
  if (version === 4) return `${addressText(address, 4).split('.').toReversed().join('.')}.in-addr.arpa.`;
  return `${[...address.toString(16).padStart(32, '0')].toReversed().join('.')}.ip6.arpa.`;
};

/** The supported `ipaddr` queries. */
const answers: Readonly<Record<string, AddressQuery>> = {
  '': ({ network, given }) => (given === 'address' ? addressTextIn(network, network.address) : networkText(network)),
  address: ({ network }) =>
    isHost(network) || network.version === 6 || sizeOf(network) === 2n ? addressTextIn(network, network.address) : null,
  'address/prefix': hostWithPrefix,
  bool: () => true,
  broadcast: ({ network }) => (sizeOf(network) > 2n ? addressTextIn(network, lastOf(network)) : null),
  cidr: ({ network }) => networkText(network),
  first_usable: ofNetwork(({ network }) => usableEnds(network)[0] ?? null),
  host: ({ network }) => (isHost(network) || sizeOf(network) === 2n ? networkText(network) : null),
  hostmask: ({ network }) => addressTextIn(network, sizeOf(network) - 1n),
  int: ({ network, given }) => (given === 'address' ? whole(network.address) : `${network.address}/${network.prefix}`),
  'ip/prefix': ({ network }) =>
    sizeOf(network) > 1n && (isHost(network) || sizeOf(network) === 2n) ? networkText(network) : null,
  ip_netmask: ({ network }) =>
    sizeOf(network) === 2n || (sizeOf(network) > 1n && isHost(network))
      ? `${addressTextIn(network, network.address)} ${addressTextIn(network, maskOf(network))}`
      : null,
  ipv4: ({ network, text }) => {
    if (network.version === 4) return text;
    const isMapped = network.address >> 32n === 0xffffn || network.address >> 32n === 0n;
    return isMapped ? `${addressText(network.address & 0xffffffffn, 4)}/${Math.max(0, network.prefix - 96)}` : false;
  },
  ipv6: ({ network, text }) =>
    network.version === 6 ? text : `::ffff:${addressTextIn(network, network.address)}/${network.prefix + 96}`,
  last_usable: ofNetwork(({ network }) => usableEnds(network)[1] ?? null),
  'link-local': ifTrue(isLinkLocal),
  loopback: ifTrue(isLoopback),
  multicast: ifTrue(isMulticast),
  net: ({ network }) => (isNetwork(network) ? networkText(network) : null),
  netmask: ({ network }) => addressTextIn(network, maskOf(network)),
  network: ({ network }) => addressTextIn(network, firstOf(network)),
  network_netmask: ({ network }) =>
    `${addressTextIn(network, firstOf(network))} ${addressTextIn(network, maskOf(network))}`,
  network_wildcard: ({ network }) =>
    `${addressTextIn(network, firstOf(network))} ${addressTextIn(network, sizeOf(network) - 1n)}`,
  next_usable: ofNetwork(subject => neighbour(subject, 1n)),
  peer: ofNetwork(({ network }) => {
    if (sizeOf(network) === 2n) return addressTextIn(network, network.address ^ 1n);
    if (sizeOf(network) !== 4n || !isHost(network) || network.address === lastOf(network))
      throw new OperandError('only a host of a network with two hosts has a peer');
    return addressTextIn(network, network.address ^ 3n);
  }),
  prefix: ({ network }) => network.prefix,
  previous_usable: ofNetwork(subject => neighbour(subject, -1n)),
  private: ifTrue(isPrivate),
  public: ifTrue(network => !isPrivate(network) && !isLoopback(network) && !isMulticast(network)),
  range_usable: ofNetwork(({ network }) => usableEnds(network).join('-') || null),
  revdns: reversed,
  size: ({ network }) => whole(sizeOf(network)),
  size_usable: ({ network }) => {
    const size = sizeOf(network);
    if (size === 1n) return whole(0n);
    return whole(size === 2n ? 2n : size - 2n);
  },
  subnet: ({ network }) => networkText(wholeNetwork(network)),
  type: ({ network }) => (isHost(network) ? 'address' : 'network'),
  unicast: ifTrue(network => !isMulticast(network)),
  version: ({ network }) => network.version,
  wrap: ({ network, given, text }) => {
    if (network.version === 4) return text;
    return `[${addressTextIn(network, network.address)}]${given === 'network' ? `/${network.prefix}` : ''}`;
  },
};

/** Aliases of the query names. */
const same: Readonly<Record<string, string>> = {
  gateway: 'address/prefix',
  gw: 'address/prefix',
  'host/prefix': 'address/prefix',
  hostnet: 'address/prefix',
  router: 'address/prefix',
  ip: 'address',
  lo: 'loopback',
  network_id: 'network',
  'network/prefix': 'subnet',
  v4: 'ipv4',
  v6: 'ipv6',
  wildcard: 'hostmask',
};

/** Runs a query on an address, a network or a list of them. Returns false for any other value. */
export function runAddressQuery(value: Value, query: string, version?: 4 | 6): Value {
  if (isList(value)) return value.map(item => runAddressQuery(item, query, version)).filter(Boolean);
  if (value === null || value === '' || typeof value === 'boolean') return false;
  const subject = subjectOf(value);
  if (!subject || (version !== undefined && subject.network.version !== version)) return false;
  const name = Object.hasOwn(same, query) ? (same[query] ?? query) : query;
  const answer = Object.hasOwn(answers, name) ? answers[name] : undefined;
  if (answer) return answer(subject);
  if (/^-?\d+$/.test(query))
    return sizeOf(subject.network) === 1n
      ? (answers['']?.(subject) ?? null)
      : nth(subject.network, BigInt(query), true);
  const outer = readNetwork(query);
  if (outer) return containsNetwork(outer, subject.network) ? subject.text : null;
  throw new OperandError(
    `\`${query}\` cannot be asked about an address`,
    Object.keys(answers).filter(Boolean).join(', '),
  );
}

/** Returns the address at an index within a network. A negative index counts from the end. */
export function nth(network: IpNetwork, index: bigint, withPrefix: boolean): Value {
  const address = index < 0n ? lastOf(network) + 1n + index : firstOf(network) + index;
  if (address < firstOf(network) || address > lastOf(network)) return false;
  return addressTextIn(network, address) + (withPrefix ? `/${network.prefix}` : '');
}

/** Parses a value as an address or network. Throws `OperandError` if it is neither. */
export function networkOf(value: Value): IpNetwork {
  const found = subjectOf(value);
  if (!found) throw new OperandError('the value is neither an address nor a network');
  return found.network;
}
