import type { Static } from '../../../core/schema.ts';
import type { Json } from '../../../core/value.ts';
import { withoutUndefined } from '../../../core/without-undefined.ts';
import type { Facts, ipv4 } from './facts-schema.ts';
import { type Link, linksOf } from './link-facts.ts';
import { linesOf, type Sections } from './sections.ts';

type Fields = Readonly<Record<string, Json>>;

/** A line of `ip -o address`. */
interface Address {
  readonly device: string;
  /** The name of an alias such as `eth0:1`, or else that of the device. */
  readonly label: string;
  readonly isV4: boolean;
  readonly isSecondary: boolean;
  readonly facts: Fields & { readonly address: string };
}

export function networkFacts(section: Sections): Facts {
  const links = linksOf(section);
  const addresses = linesOf(section('addresses')).flatMap(line => addressOf(line) ?? []);
  const names = [...new Set([...links.keys(), ...addresses.map(({ label }) => label)])];
  const outward = addresses.filter(({ facts }) => !/^(127\.|::1$)/.test(facts.address));
  return {
    all_ipv4_addresses: outward.filter(({ isV4 }) => isV4).map(({ facts }) => facts.address),
    all_ipv6_addresses: outward.filter(({ isV4 }) => !isV4).map(({ facts }) => facts.address),
    interfaces: names.map(name => name.replaceAll(':', '_')),
    default_ipv4: defaultRoute(section('route4'), links, addresses),
    default_ipv6: defaultRoute(section('route6'), links, addresses),
    dns: dnsOf(section('resolv')),
    ...Object.fromEntries(
      names.map(name => [name.replaceAll(/[-:]/g, '_'), { ...links.get(name), ...addressFacts(name, addresses) }]),
    ),
  };
}

function addressOf(line: string): Address | undefined {
  const [, device, family, address = '', prefix = '32'] =
    /^\d+: (\S+)\s+(inet6?) ([^/ ]+)(?:\/(\d+))?/.exec(line) ?? [];
  if (device === undefined) return undefined;
  const isSecondary = /\bsecondary\b/.test(line);
  if (family === 'inet6') {
    const facts = { address, prefix, scope: wordAfter('scope', line) ?? '' };
    return { device, label: device, isV4: false, isSecondary, facts };
  }
  const label = line.split('\\')[0]?.split(' ').at(-1) || device;
  return {
    device,
    label,
    isV4: true,
    isSecondary,
    facts: subnet(address, Number(prefix), wordAfter('brd', line) ?? ''),
  };
}

const wordAfter = (keyword: string, text: string): string | undefined =>
  new RegExp(`\\b${keyword} (\\S+)`).exec(text)?.[1];

/** Returns the addresses of a device or an alias. The secondary addresses of an alias also count for its device. */
function addressFacts(name: string, addresses: readonly Address[]): Fields {
  const own = addresses.filter(({ label, device, isSecondary }) => label === name || (isSecondary && device === name));
  const main = own.find(({ isV4, isSecondary }) => isV4 && !isSecondary);
  const secondaries = own.filter(one => one.isV4 && one !== main).map(({ facts }) => facts);
  const ipv6 = own.filter(({ isV4 }) => !isV4).map(({ facts }) => facts);
  return withoutUndefined({
    ipv4: main?.facts,
    ipv4_secondaries: secondaries.length > 0 ? secondaries : undefined,
    ipv6: ipv6.length > 0 ? ipv6 : undefined,
  });
}

function subnet(address: string, prefix: number, broadcast: string): Static<typeof ipv4> {
  const mask = prefix === 0 ? 0 : (0xffffffff << (32 - prefix)) >>> 0;
  const bits = address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
  const dotted = (value: number): string => [24, 16, 8, 0].map(shift => (value >>> shift) & 255).join('.');
  return {
    address,
    netmask: dotted(mask),
    network: dotted((bits & mask) >>> 0),
    prefix: `${prefix}`,
    broadcast,
  };
}

/** Describes the route that `ip route get` has printed, with its source address. */
function defaultRoute(route: string, links: ReadonlyMap<string, Link>, addresses: readonly Address[]): Fields {
  const source = addresses.find(({ facts }) => facts.address === wordAfter('src', route));
  if (!source) return {};
  const { macaddress, mtu, type } = links.get(source.device) ?? {};
  return withoutUndefined({
    ...source.facts,
    interface: wordAfter('dev', route),
    gateway: wordAfter('via', route),
    macaddress,
    mtu,
    type,
    alias: source.isV4 ? source.label : undefined,
  });
}

/** Parses resolv.conf. Name servers add up, and of the other keywords the last line counts. */
function dnsOf(text: string): Fields {
  const entries = linesOf(text).map(line => line.trim().split(/\s+/));
  const valuesOf = (keyword: string) => entries.filter(([first]) => first === keyword).map(([, ...rest]) => rest);
  const nameservers = valuesOf('nameserver').flat();
  const options = valuesOf('options')
    .at(-1)
    ?.map(option => option.split(':'));
  return withoutUndefined({
    nameservers: nameservers.length > 0 ? nameservers : undefined,
    domain: valuesOf('domain').at(-1)?.[0],
    search: valuesOf('search').at(-1),
    sortlist: valuesOf('sortlist').at(-1),
    options: options && Object.fromEntries(options.map(([name, value]) => [name, value || true])),
  });
}
