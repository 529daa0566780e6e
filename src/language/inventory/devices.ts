import { Findings } from '../syntax/findings.ts';
import { etcdGroupOf } from './etcd-cluster.ts';
import { InventoryBuilder, type ParsedInventory } from './parsed-inventory.ts';

/** A device of BCM's, as far as an inventory needs it. */
export interface InventoryDevice {
  readonly name: string;
  /** '' where it is not known. */
  readonly ip: string;
  /** '' for a head node. */
  readonly category: string;
  readonly kind: 'head' | 'node';
}

interface BcmOrigin {
  readonly origin: string;
  readonly local: string;
  /** Of two head nodes, the one on which BCM is changed. */
  readonly activeHead?: string;
}

/**
 * The inventory of a BCM cluster: groups `headnode` (the active one), `etcd` (the nodes on which the role is in effect) and one for each
 * category; with several etcd clusters, also one for each of them. `etcd` has the name of its etcd cluster by node, '' where there is
 * only one. `local` is the name of the machine that quorate runs on; it is not reached by ssh.
 */
export function inventoryFromDevices(
  devices: readonly InventoryDevice[],
  etcd: ReadonlyMap<string, string>,
  { origin, local, activeHead }: BcmOrigin,
): ParsedInventory {
  const short = (name: string): string => name.replace(/\..*/s, '');
  const writing = new InventoryBuilder(origin, new Findings());
  for (const { name, ip, category, kind } of devices) {
    const connection = short(name) === short(local) ? 'local' : 'ssh';
    writing.host('all', name, { connection, address: ip || name }, []);
    if (category !== '') writing.group(category).hosts.add(name);
    if (kind === 'head') writing.group((activeHead ?? name) === name ? 'headnode' : 'passive_headnode').hosts.add(name);
    const cluster = etcd.get(name);
    if (cluster !== undefined) writing.group('etcd').hosts.add(name);
    if (cluster) writing.group(etcdGroupOf(cluster)).hosts.add(name);
  }
  // Playbooks may name them where they are empty.
  writing.group('headnode');
  writing.group('passive_headnode');
  writing.group('etcd');
  return writing;
}
