// The facts of network devices, apart from their addresses.
import { posix } from 'node:path';
import type { Json } from '../../../core/value.ts';
import { withoutUndefined } from '../../../core/without-undefined.ts';
import { linesOf, pairOf, type Sections } from './sections.ts';

export type Link = Readonly<Record<string, Json>>;

/** Ansible's names for the link types that `ip` prints. */
const TYPES: ReadonlyMap<string, string> = new Map([
  ['ether', 'ether'],
  ['infiniband', 'infiniband'],
  ['ppp', 'ppp'],
  ['loopback', 'loopback'],
  ['none', 'tunnel'],
]);

/** Returns each device's facts, by its name. */
export function linksOf(section: Sections): ReadonlyMap<string, Link> {
  const files = new Map(linesOf(section('link-details')).map(line => pairOf(line, ':')));
  const links = linesOf(section('links')).flatMap(line => {
    const [, device, rest = ''] = /^\d+: ([^:@]+)(?:@\S+)?: <[^>]*>(.*)$/.exec(line) ?? [];
    return device === undefined ? [] : [{ device, rest }];
  });
  return new Map(
    links.map(({ device, rest }) => {
      const [, kind = '', macaddress] = /\blink\/(\S+)(?: ([0-9a-f:]+)(?!\S))?/.exec(rest) ?? [];
      const ports = links.filter(other => other.rest.includes(` master ${device} `)).map(other => other.device);
      const facts = withoutUndefined({
        device,
        active: !/\bstate DOWN\b/.test(rest),
        type: TYPES.get(kind) ?? 'unknown',
        mtu: Number(/\bmtu (\d+)/.exec(rest)?.[1]),
        promisc: /\bpromiscuity [1-9]/.test(rest),
        macaddress: kind === 'loopback' ? undefined : macaddress,
      });
      return [device, { ...facts, ...detailsOf(name => files.get(`${device}/${name}`), ports) }];
    }),
  );
}

/** Returns what the files of a device in /sys/class/net say about its hardware, or about it as a bridge or a bond. */
function detailsOf(file: (name: string) => string | undefined, ports: readonly string[]): Link {
  const [speed, hardware, driver] = ['speed', 'device', 'device/driver/module'].map(file);
  const common = withoutUndefined({
    speed: speed === undefined ? undefined : Number(speed),
    pciid: hardware && posix.basename(hardware),
    module: driver && posix.basename(driver),
    perm_macaddress: file('bonding_slave/perm_hwaddr'),
  });
  const id = file('bridge/bridge_id');
  if (id !== undefined)
    return { ...common, type: 'bridge', id, interfaces: ports, stp: file('bridge/stp_state') === '1' };

  const [mode, miimon, lacp_rate, primary] = ['mode', 'miimon', 'lacp_rate', 'primary'].map(
    name => file(`bonding/${name}`)?.split(' ')[0] || undefined,
  );
  if (mode === undefined) return common;
  return { ...common, type: 'bonding', slaves: ports, ...withoutUndefined({ mode, miimon, lacp_rate, primary }) };
}
