import { isList, type Value } from '../../../core/value.ts';
import {
  anyList,
  anything,
  booleanType,
  integerType,
  listOf,
  oneOf,
  stringType,
  type Type,
  union,
} from '../../types/types.ts';
import type { Call } from '../call.ts';
import {
  bitsOf,
  containsNetwork,
  enclosingNetwork,
  firstOf,
  type IpNetwork,
  lastOf,
  mergeNetworks,
  networkText,
  sizeOf,
  usableRange,
  wholeNetwork,
} from '../ip-network.ts';
import { OperandError } from '../operand-error.ts';
import type { FilterSpec, ParameterSpec } from '../signature.ts';
import { pythonText } from '../text.ts';
import { addressTextIn, neighbour, networkOf, nth, runAddressQuery, subjectOf } from './address-queries.ts';

/** Returns a subnet by prefix length and index, or a subnet's position within a larger network. */
function subnet(call: Call): Value {
  const subject = subjectOf(call.input);
  if (!subject) return false;
  const value = wholeNetwork(subject.network);
  const query = pythonText(call.argument('query'));
  const index = call.argument('index') === null ? undefined : BigInt(call.wholeArgument('index'));
  if (query === '') return networkText(value);
  if (!/^\d+$/.test(query)) return rankIn(networkOf(query), value);
  const prefix = Number(query);
  if (prefix > bitsOf(value.version)) return false;
  if (sizeOf(value) === 1n) {
    let wanted: number | undefined;
    if (index === undefined || index === 0n) wanted = prefix;
    else if (index > 0n) wanted = prefix + Number(index);
    return networkText(wholeNetwork({ ...value, prefix: wanted ?? bitsOf(value.version) + Number(index) }));
  }
  if (prefix < value.prefix && index !== undefined) return false;
  if (prefix < value.prefix) throw new OperandError(`a network /${value.prefix} has no subnets of /${prefix}`);
  const count = 1n << BigInt(prefix - value.prefix);
  if (index === undefined) return String(count);
  const at = index < 0n ? index + count : index;
  if (at < 0n || at >= count) return false;
  return networkText({ ...value, prefix, address: value.address + (at << BigInt(bitsOf(value.version) - prefix)) });
}

function rankIn(outer: IpNetwork, inner: IpNetwork): Value {
  if (!containsNetwork(outer, inner)) throw new OperandError(`${networkText(inner)} is not in ${networkText(outer)}`);
  return String((inner.address - firstOf(outer)) / sizeOf(inner) + 1n);
}

const hardwareStyles: Readonly<Record<string, (digits: string) => string>> = {
  '': digits => digits.match(/../g)?.join(':') ?? '',
  linux: digits => digits.match(/../g)?.join(':') ?? '',
  unix: digits => digits.replace(/../g, pair => `${Number.parseInt(pair, 16).toString(16)}:`).slice(0, -1),
  win: digits => digits.toUpperCase().match(/../g)?.join('-') ?? '',
  eui48: digits => digits.toUpperCase().match(/../g)?.join('-') ?? '',
  cisco: digits => digits.match(/..../g)?.join('.') ?? '',
  bare: digits => digits.toUpperCase(),
  bool: () => 'True',
  int: digits => String(BigInt(`0x${digits}`)),
};

function hardware(call: Call): Value {
  const digits = call.text().replace(/[-:.]/g, '').toLowerCase();
  const query = call.textArgument('query');
  if (!/^[0-9a-f]{12}$/.test(digits)) return false;
  const style = Object.hasOwn(hardwareStyles, query) ? hardwareStyles[query] : undefined;
  if (!style)
    throw new OperandError(`there is no form \`${query}\``, Object.keys(hardwareStyles).filter(Boolean).join(', '));
  return style(digits);
}

const queryParameter: ParameterSpec = { name: 'query', type: anything, default: '' };
const input: Type = anything;
const answer = () => anything;

function addressQueryFilter(
  name: string,
  version: 4 | 6 | undefined,
  summary: string,
  examples: FilterSpec['examples'],
): FilterSpec {
  return {
    name,
    summary,
    examples,
    input,
    parameters: [queryParameter],
    returns: answer,
    apply: call => runAddressQuery(call.input, pythonText(call.argument('query')), version),
  };
}

/** Builds a filter that tests whether one network contains another. With `usable`, only host addresses count. */
function containmentFilter(
  name: string,
  usable: boolean,
  summary: string,
  example: string,
  value: boolean,
): FilterSpec {
  return {
    name,
    summary,
    examples: [{ expression: example, value }],
    input,
    parameters: [{ name: 'test', type: stringType }],
    returns: () => booleanType,
    apply: call => {
      const [outer, inner] = [networkOf(call.input), networkOf(call.argument('test'))];
      const [first, last] = usable ? usableRange(outer) : [firstOf(outer), lastOf(outer)];
      return outer.version === inner.version && firstOf(inner) >= first && lastOf(inner) <= last;
    },
  };
}

function addressOffsetFilter(name: string, direction: 1n | -1n, example: string, value: string): FilterSpec {
  return {
    name,
    summary: `The address at the given distance ${direction > 0n ? 'after' : 'before'} this one, if a host of the network can have it.`,
    examples: [{ expression: example, value }],
    input,
    parameters: [{ name: 'offset', type: integerType }],
    returns: answer,
    apply: call => {
      const subject = subjectOf(call.input);
      return subject ? neighbour(subject, direction * BigInt(call.wholeArgument('offset'))) : false;
    },
  };
}

/** The IP address filters of the `ansible.utils` collection. */
export const addressFilters: readonly FilterSpec[] = [
  addressQueryFilter(
    'ipaddr',
    undefined,
    'The value if it is an address or a network, false otherwise; or what `query` asks about it, such as `address`, `netmask`, `network`, `prefix`, `private`, or an index, which gives the address at that position.',
    [
      { expression: "'10.141.0.1/16' | ipaddr('address')", value: '10.141.0.1' },
      { expression: "'10.141.0.1/16' | ipaddr('netmask')", value: '255.255.0.0' },
      { expression: "'10.141.0.0/16' | ipaddr(5)", value: '10.141.0.5/16' },
      { expression: "['10.0.0.1', 'node001', '8.8.8.8'] | ipaddr('private')", value: ['10.0.0.1'] },
    ],
  ),
  addressQueryFilter('ipv4', 4, 'The same for IPv4 only.', [
    { expression: "['10.0.0.1', '::1'] | ipv4", value: ['10.0.0.1'] },
  ]),
  addressQueryFilter('ipv6', 6, 'The same for IPv6 only.', [
    { expression: "['10.0.0.1', '::1'] | ipv6", value: ['::1'] },
  ]),
  {
    name: 'ipwrap',
    summary: 'An IPv6 address in brackets, as a URL requires. Other values are unchanged.',
    examples: [
      { expression: "['fe80::1', '10.0.0.1', 'node001'] | ipwrap", value: ['[fe80::1]', '10.0.0.1', 'node001'] },
    ],
    input,
    parameters: [queryParameter],
    returns: type => type,
    apply: call => {
      const wrap = (value: Value): Value => runAddressQuery(value, 'wrap') || value;
      return isList(call.input) ? call.input.map(wrap) : wrap(call.input);
    },
  },
  {
    name: 'ipsubnet',
    summary:
      'For a network, the number of its subnets of a size, or the subnet at an index. For an address, the subnet that contains it.',
    examples: [
      { expression: "'10.141.0.0/16' | ipsubnet(24, 3)", value: '10.141.3.0/24' },
      { expression: "'10.141.0.0/16' | ipsubnet(24)", value: '256' },
      { expression: "'10.141.3.7' | ipsubnet(24)", value: '10.141.3.0/24' },
    ],
    input,
    parameters: [queryParameter, { name: 'index', type: anything, default: null }],
    returns: answer,
    apply: subnet,
  },
  {
    name: 'ipmath',
    summary: 'The address plus the given offset.',
    examples: [{ expression: "'10.141.0.250' | ipmath(10)", value: '10.141.1.4' }],
    input: stringType,
    parameters: [{ name: 'amount', type: integerType }],
    returns: () => stringType,
    apply: call => {
      const network = networkOf(call.input);
      return addressTextIn(network, network.address + BigInt(call.wholeArgument('amount')));
    },
  },
  containmentFilter(
    'network_in_usable',
    true,
    'True if a host of the network can have the address, or all of another network.',
    "'10.0.0.0/24' | network_in_usable('10.0.0.255')",
    false,
  ),
  containmentFilter(
    'network_in_network',
    false,
    'True if the network contains the address, or all of another network.',
    "'10.0.0.0/24' | network_in_network('10.0.0.255')",
    true,
  ),
  addressOffsetFilter('next_nth_usable', 1n, "'10.0.0.1/24' | next_nth_usable(2)", '10.0.0.3'),
  addressOffsetFilter('previous_nth_usable', -1n, "'10.0.0.5/24' | previous_nth_usable(2)", '10.0.0.3'),
  {
    name: 'nthhost',
    summary: 'The address at an index of the network.',
    examples: [{ expression: "'10.0.0.0/24' | nthhost(305)", value: false }],
    input,
    parameters: [queryParameter],
    returns: answer,
    apply: call => {
      const query = pythonText(call.argument('query'));
      const subject = subjectOf(call.input);
      return subject && /^-?\d+$/.test(query) ? nth(subject.network, BigInt(query), false) : false;
    },
  },
  {
    name: 'reduce_on_network',
    summary: 'The addresses of the list that are in a network.',
    examples: [{ expression: "['10.0.0.1', '10.1.0.1'] | reduce_on_network('10.0.0.0/16')", value: ['10.0.0.1'] }],
    input: anyList,
    parameters: [{ name: 'network', type: stringType }],
    returns: () => listOf(stringType),
    apply: call => call.items().filter(item => containsNetwork(networkOf(call.argument('network')), networkOf(item))),
  },
  {
    name: 'cidr_merge',
    summary: 'The fewest networks with the same addresses, or with `span` the smallest one that contains them all.',
    examples: [
      { expression: "['10.0.0.0/25', '10.0.0.128/25'] | cidr_merge", value: ['10.0.0.0/24'] },
      { expression: "['10.0.0.0/25', '10.0.1.0/24'] | cidr_merge('span')", value: '10.0.0.0/23' },
    ],
    input: anyList,
    parameters: [{ name: 'action', type: oneOf('merge', 'span'), default: 'merge' }],
    returns: () => union(stringType, listOf(stringType)),
    apply: call => {
      const networks = call.items().map(networkOf);
      if (call.textArgument('action') !== 'span') return mergeNetworks(networks).map(networkText);
      const around = enclosingNetwork(networks);
      return around ? networkText(around) : null;
    },
  },
  {
    name: 'ip4_hex',
    summary: 'The address in hexadecimal digits.',
    examples: [{ expression: "'10.141.0.1' | ip4_hex(':')", value: '0a:8d:00:01' }],
    input: stringType,
    parameters: [{ name: 'delimiter', type: stringType, default: '' }],
    returns: () => stringType,
    apply: call => {
      const digits = networkOf(call.input).address.toString(16).padStart(8, '0');
      return digits.match(/../g)?.join(call.textArgument('delimiter')) ?? '';
    },
  },
  {
    name: 'hwaddr',
    aliases: ['macaddr'],
    summary: `The hardware address in the given format, or false if the value is not one. The formats are ${Object.keys(hardwareStyles).filter(Boolean).join(', ')}.`,
    examples: [{ expression: "'1A-2B-3C-4D-5E-6F' | hwaddr", value: '1a:2b:3c:4d:5e:6f' }],
    input: stringType,
    parameters: [{ name: 'query', type: stringType, default: '' }],
    returns: answer,
    apply: hardware,
  },
];
