// Loads the hosts and the cluster that `quorate status` examines.

import { hostname } from 'node:os';
import type { Clusters } from '../core/cluster.ts';
import type { Caller } from '../core/commands/next-command.ts';
import { type Diagnostic, hasErrors } from '../core/diagnostic.ts';
import type { Probe } from '../core/host.ts';
import type { Inventory } from '../core/inventory.ts';
import type { LoginOptions } from '../core/run-options.ts';
import type { ClusterMemory } from '../core/survey/cluster-memory.ts';
import { clusterToShow } from '../diagnosis/cluster-to-show.ts';
import { acceptedAt, readOnly } from '../diagnosis/evidence/memory.ts';
import { changeMemory, readMemory, rememberedClusters } from '../history/cluster-memory.ts';
import { callerOf } from '../io/command-line.ts';
import type { Io } from '../io/io.ts';
import { clustersOf, inventoryForCluster } from '../platforms/clusters.ts';
import { learnAddresses } from '../platforms/describe.ts';
import { detectPlatform } from '../platforms/detect.ts';
import { platformOf } from '../platforms/registry.ts';
import { Connections } from '../runner/interpreter/hosts/connections.ts';
import { probeOf } from '../runner/interpreter/hosts/host.ts';
import { withLoginDefaults } from './conventions.ts';
import { loadInventory, loadInventoryToLook, type Roles } from './inventory/hosts.ts';
import { hostsOfApiServer, inventoryOfLastKnown } from './inventory/last-known.ts';
import { connector } from './run/connector.ts';

export interface StatusSite {
  readonly inventory: Inventory;
  readonly clusters: Clusters;
  readonly caller?: Caller;
  readonly memory?: ClusterMemory;
  readonly roles?: Roles | undefined;
  /** The reason why BCM could not list the hosts. If it is set, the inventory holds the last known hosts. */
  readonly platformProblem?: string;
  /** Set if the site's defaults have a fault, which stops every run. */
  readonly defaultsProblem?: string | undefined;
}

export interface SiteOptions extends LoginOptions {
  readonly inventory?: string;
  readonly etcdCluster?: string;
}

/**
 * Loads the hosts and clusters to examine, or returns diagnostics that explain why it cannot. Throws Failure `no-hosts`
 * if the platform does not have the requested cluster.
 */
export async function loadSite(
  io: Io,
  wanted: SiteOptions,
  stop: AbortSignal,
): Promise<{ site?: StatusSite; diagnostics: readonly Diagnostic[] }> {
  const { value: hosts, diagnostics, roles, defaultsProblem } = await loadInventoryToLook(io, wanted.inventory);
  const caller = callerOf(wanted);
  const refusal = diagnostics.find(({ code }) => code === 'bcm-refused');
  const lastKnown = refusal && (await lastKnownSite(io, wanted, stop));
  if (refusal && lastKnown)
    return { site: { ...lastKnown, caller, platformProblem: refusal.message }, diagnostics: [] };
  if (!hosts || hasErrors(diagnostics)) return { diagnostics };
  const name = clusterToShow(hosts, wanted.etcdCluster);
  const inventory = withLoginDefaults(io, inventoryForCluster(hosts, name));
  const clusters = clustersOf(inventory, { name });
  const memory = readOnly(() =>
    readMemory(io, { cluster: clusters[0], inventory: wanted.inventory, hosts: inventory.hosts }),
  );
  return { site: { inventory, clusters, caller, memory, roles, defaultsProblem }, diagnostics };
}

/** Discards the records of an earlier cluster after a new one has been created in its place. */
export async function forgetEarlierCluster(io: Io, inventory: string): Promise<void> {
  const { value: hosts } = await loadInventory(io, inventory);
  if (hosts) await changeMemory(io, { cluster: clustersOf(hosts)[0], inventory }, () => acceptedAt(io.clock.now()));
}

async function lastKnownSite(io: Io, { etcdCluster }: SiteOptions, stop: AbortSignal): Promise<StatusSite | undefined> {
  const head = hostname().replace(/\..*/s, '');
  const [only, ...others] = await rememberedClusters(io);
  const alone = inventoryOfLastKnown(head, []);
  const [cluster] = clustersOf(alone, { name: etcdCluster ?? (others.length === 0 ? only : undefined) });
  const { hosts } = await readMemory(io, { cluster, inventory: undefined });
  const members =
    hosts.length > 0 ? hosts : await withProbe(io, { inventory: alone, clusters: [cluster] }, stop, hostsOfApiServer);
  const clusters: Clusters = [etcdCluster === undefined ? { ...cluster, isDefault: true } : cluster];
  return members.length === 0
    ? undefined
    : { inventory: withLoginDefaults(io, inventoryOfLastKnown(head, members)), clusters };
}

/** Runs `work` with a probe of the first host. Any host will do, because a probe can reach the other hosts. */
export async function withProbe<T>(
  io: Io,
  site: StatusSite,
  signal: AbortSignal,
  work: (probe: Probe, connections: Connections) => Promise<T>,
): Promise<T> {
  const connections = new Connections(
    { ...site, platform: platformOf(site.clusters[0]), learnAddresses, clock: io.clock },
    'status',
    connector(io, `status-${io.random(4)}`),
  );
  const [from = ''] = [...(site.inventory.groups.get('etcd') ?? []), ...site.inventory.hosts.keys()];
  const options = { connections, task: 'status', signal, clock: io.clock, check: false, assumed: [] };
  const newProbe = (): Probe => probeOf(from, { ...options, progress: () => undefined });
  try {
    Object.assign(connections, await detectPlatform(newProbe()));
    return await work(newProbe(), connections);
  } finally {
    await connections.close();
  }
}
