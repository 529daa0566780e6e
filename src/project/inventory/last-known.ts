// Finds the hosts to examine if BCM does not list any.
import { ETCD_GROUP } from '../../core/cluster.ts';
import type { Probe } from '../../core/host.ts';
import type { Inventory, InventoryHost } from '../../core/inventory.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import type { Memory } from '../../diagnosis/evidence/memory.ts';
import { readCommand } from '../../host/read-command.ts';
import { etcdServersOf, readApiServer } from '../../platforms/kubernetes/api-server.ts';

/** Returns the etcd hosts that the head node's API server is configured to use. */
export async function hostsOfApiServer(head: Probe): Promise<Memory['hosts']> {
  const server = await orNothing(() => readApiServer(head));
  const addresses = (server ? etcdServersOf(server) : []).flatMap(url => URL.parse(url)?.hostname ?? []);
  const hosts = addresses.filter(isHostName).map(async address => {
    const out = await orNothing(() => head.read(readCommand(['getent', 'hosts', address], { timeoutMs: 2000 })));
    const [, name = address] = out?.stdout.trim().split(/\s+/) ?? [];
    return { name: name === address ? address : name.replace(/\..*/s, ''), address };
  });
  return await Promise.all(hosts);
}

const isHostName = (text: string): boolean => /^\w[\w.:-]*$/.test(text);

export function inventoryOfLastKnown(head: string, members: Memory['hosts']): Inventory {
  const valid = members.filter(({ name, address }) => isHostName(name) && isHostName(address));
  const hosts = [...valid, { name: head, address: head }].map(({ name, address }): [string, InventoryHost] => [
    name,
    { name, address, connection: name === head ? 'local' : 'ssh', vars: {} },
  ]);
  const groups = { all: [...new Map(hosts).keys()], headnode: [head], [ETCD_GROUP]: valid.map(({ name }) => name) };
  return { origin: 'the last known members', hosts: new Map(hosts), groups: new Map(Object.entries(groups)) };
}
