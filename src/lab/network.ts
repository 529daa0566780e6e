import { readdir } from 'node:fs/promises';
import { type Machine, mustRun } from './machine.ts';
import { bridgeNamespace, type HostName, hostNamespace, namespacePrefix, prefixLength } from './names.ts';
import { addressesOf, type SiteTraits } from './site/traits.ts';
import { macFor } from './standin/state.ts';

// The lab's switch is a bridge in a network namespace that has nothing else, so no packet of a host can leave it. The
// cable of a host is a veth pair, whose end at the switch is named after the host's address: names of hosts are too
// long for it.
const cableOf = ({ ip }: HostName): string => `to-${ip.split('.').slice(2).join('-')}`;

const switchCommands = `link set lo up
link add br0 type bridge
link set br0 up
`;

export async function makeSwitch(machine: Machine, lab: string): Promise<void> {
  const namespace = bridgeNamespace(lab);
  await mustRun(machine, ['ip', 'netns', 'add', namespace], { lab });
  await mustRun(machine, ['ip', '-n', namespace, '-batch', '-'], { lab, input: switchCommands });
}

/** Creates a host's network interface and connects it to the lab's bridge. With `cut`, the link stays down. */
export async function connectHost(
  machine: Machine,
  lab: string,
  host: HostName,
  cut: boolean,
  site: SiteTraits,
): Promise<void> {
  const namespace = hostNamespace(lab, host.name);
  await mustRun(machine, ['ip', 'netns', 'add', namespace], { lab });
  // Keep the MAC address across power cycles, or other hosts would send to the old one until their ARP caches expire.
  const atSwitch = [
    `link add ${cableOf(host)} type veth peer name eth0 address ${macFor(host.ip)} netns ${namespace}`,
    `link set ${cableOf(host)} master br0`,
    ...(cut ? [] : [`link set ${cableOf(host)} up`]),
    '',
  ].join('\n');
  await mustRun(machine, ['ip', '-n', bridgeNamespace(lab), '-batch', '-'], { lab, input: atSwitch });
  const addresses = addressesOf(site, host.ip).map(ip => `addr add ${ip}/${prefixLength} dev eth0\n`);
  const atHost = `link set lo up\n${addresses.join('')}link set eth0 up\n`;
  await mustRun(machine, ['ip', '-n', namespace, '-batch', '-'], { lab, input: atHost });
}

/**
 * Enables IP forwarding, which kubeadm requires, and shortens ARP retries, so that control-plane clients, which try the
 * nodes in turn, quickly notice a node that is off. Both settings belong to the host's network namespace, but are
 * read-only inside the host.
 */
export async function prepareForKubernetes(machine: Machine, lab: string, host: HostName): Promise<void> {
  const script = 'cd /proc/sys/net/ipv4 && echo 1 > ip_forward && echo 100 > neigh/eth0/retrans_time_ms';
  await mustRun(machine, ['ip', 'netns', 'exec', hostNamespace(lab, host.name), 'sh', '-c', script], { lab });
}

/**
 * Removes a host's network interface, so that connections to a switched-off host get no response rather than a refusal.
 */
export async function disconnectHost(machine: Machine, lab: string, host: HostName): Promise<void> {
  await machine.run(['ip', '-n', bridgeNamespace(lab), 'link', 'del', cableOf(host)], { lab });
  await machine.run(['ip', 'netns', 'del', hostNamespace(lab, host.name)], { lab });
}

export async function setCable(machine: Machine, lab: string, host: HostName, state: 'up' | 'down'): Promise<void> {
  await mustRun(machine, ['ip', '-n', bridgeNamespace(lab), 'link', 'set', cableOf(host), state], { lab });
}

export const namespaceDirectory = '/run/netns';

/** The names of the lab's network namespaces that exist. */
export async function labNamespaces(lab: string): Promise<string[]> {
  const names = await readdir(namespaceDirectory).catch(() => []);
  return names.filter(name => name.startsWith(namespacePrefix(lab)));
}
