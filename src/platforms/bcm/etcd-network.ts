// For a node with several interfaces, it is undocumented which address BCM substitutes for `$ip` in the role's URLs. So
// the network is inferred from the existing members.

import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { describeFailure, otherHost } from '../../etcd/client/client.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { CmshReading, Unreadable } from './client/cmsh.ts';
import type { Device, NodeInterface } from './devices.ts';
import { SMALL_SITE } from './roles/site-roles.ts';
import { readDevices, readInterfaces } from './session.ts';

/**
 * Returns the devices, each with its address on the network that the existing etcd `members` use. If that is not the
 * main network, each device takes a query, so a large site returns only the members and the nodes in `wanted`.
 */
export async function withEtcdAddresses(
  cmsh: CmshReading,
  devices: readonly Device[],
  members: readonly Device[],
  wanted: readonly string[] | 'all',
): Promise<readonly Device[]> {
  const { probe } = cmsh;
  const network = await otherNetworkOf(cmsh, members);
  if (network === undefined) return devices;
  // A member whose node lacks the role was placed when the members were read.
  const placed = [...probe.clusterCache.members.values()].flatMap(({ hosts }) => hosts);
  const asked =
    wanted === 'all' ? devices : worthAsking(devices, [...wanted, ...placed, ...members.map(({ name }) => name)]);
  const interfaces = await readInterfaces(
    cmsh,
    asked.map(({ name }) => name),
  );
  const addressed = asked.map(device => ({
    ...device,
    ip: interfaces.get(device.name)?.find(one => one.network === network)?.ip ?? device.ip,
  }));
  // Remember these addresses: the inventory has different ones, and a member's name may not identify its node.
  for (const { ip, name } of addressed) probe.clusterCache.addresses.set(ip, name);
  return addressed;
}

const worthAsking = (devices: readonly Device[], names: readonly string[]): readonly Device[] =>
  devices.length <= SMALL_SITE ? devices : devices.filter(({ name }) => names.includes(name));

/** Maps the addresses of `hosts`, or of all devices, to their names. Empty if the active head node cannot be queried. */
export async function devicesByAddress(probe: Probe, hosts?: readonly string[]): Promise<ReadonlyMap<string, string>> {
  const [active] = probe.group('headnode');
  if (active === undefined) return new Map();
  const cmsh = new CmshReading(otherHost(probe, active));
  try {
    const devices = await readDevices(cmsh);
    const names = (hosts ? worthAsking(devices, hosts) : devices).map(({ name }) => name);
    const interfaces = await readInterfaces(cmsh, names);
    return new Map([...interfaces].flatMap(([name, own]) => own.map(({ ip }) => [ip, name])));
  } catch (error) {
    if (!(error instanceof Unreadable)) describeFailure(error);
    return new Map();
  }
}

/** Returns the network that etcd uses, or undefined if the first readable member uses the main `ip` of its device. */
async function otherNetworkOf(cmsh: CmshReading, members: readonly Device[]): Promise<string | undefined> {
  const interfaces = await readInterfaces(
    cmsh,
    members.map(({ name }) => name),
  );
  const { probe } = cmsh;
  for (const { name, ip } of members) {
    const own = interfaces.get(name) ?? [];
    if (own.length < 2) return undefined;
    const used = probe.clusterCache.unresponsive.has(name) ? [] : await peerInterfaces(probe, name, own);
    if (used.length > 0) return used.some(one => one.ip === ip) ? undefined : used[0]?.network;
  }
  return undefined;
}

/** Returns the node's interfaces whose addresses appear in the peer URLs that BCM wrote for its etcd. */
async function peerInterfaces(
  probe: Probe,
  node: string,
  own: readonly NodeInterface[],
): Promise<readonly NodeInterface[]> {
  const settings = await orNothing(() => readSettings(otherHost(probe, node)));
  const urls = settings?.nextStart?.values.get('initial-advertise-peer-urls')?.value.split(',') ?? [];
  return own.filter(({ ip }) => urls.some(url => URL.parse(url)?.hostname === ip));
}
