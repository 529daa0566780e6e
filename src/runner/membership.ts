import { Failure } from '../core/failure.ts';
import type { ClusterAccess, EtcdCluster, MembershipView, Risk } from '../core/guard.ts';
import type { Inventory } from '../core/inventory.ts';
import { probeOf, withoutGateways } from './host.ts';
import type { RunDeps } from './run-deps.ts';
import type { RunState } from './run-state.ts';

/** The inventory group of the hosts on which BCM runs etcd. */
const ETCD_GROUP = 'etcd';

interface Site {
  readonly deps: RunDeps;
  readonly inventory: Pick<Inventory, 'groups'>;
}

/** The cluster that the run is about: its members are shown before and after it. */
export function ownCluster({ deps, inventory }: Site): EtcdCluster {
  return { access: deps.access, hosts: inventory.groups.get(deps.group ?? ETCD_GROUP) ?? [] };
}

/** All etcd clusters of the inventory, the run's own first. */
export function clustersOf(site: Site): readonly EtcdCluster[] {
  return [ownCluster(site), ...(site.deps.otherClusters ?? [])];
}

/** The cluster that the inventory has this host in; undefined if it is not a host of etcd. */
export function clusterOn(host: string, site: Site): EtcdCluster | undefined {
  return clustersOf(site).findLast(({ hosts }) => hosts.includes(host));
}

/** The cluster that an access leads to, with the hosts from which it can be read. */
export function clusterAt(access: ClusterAccess, site: Site): EtcdCluster {
  const named = clustersOf(site).find(cluster => cluster.access.module === access.module);
  return { access, hosts: access.via ?? (named ?? ownCluster(site)).hosts };
}

/**
 * Reads the current members through the first host of the cluster that can; undefined if none can. With `assumed` risks,
 * returns the members as they would be after these.
 */
export async function readMembership(
  runState: RunState,
  assumed?: readonly Risk[],
  { access, hosts }: EtcdCluster = ownCluster(runState),
): Promise<MembershipView | undefined> {
  const { deps, connections } = runState;
  // Through an environment module, one reading asks all hosts of the cluster.
  for (const host of access.endpoints ? hosts : hosts.slice(0, 1)) {
    const connectionOptions = {
      connections,
      ...(connections.defaultLogin ? { login: connections.defaultLogin } : {}),
      task: 'membership',
      signal: deps.abort,
      clock: deps.clock,
      check: assumed !== undefined,
      ...(connections.frozen ? { frozen: true as const } : {}),
      assumed: assumed ?? [],
      progress: () => {},
    };
    try {
      const view = await deps.guard.membership(probeOf(host, withoutGateways(connectionOptions)), access);
      if (view) return view;
    } catch (error) {
      // An unreachable host is no error here: the next one is tried.
      if (!(error instanceof Failure)) throw error;
    }
  }
  return undefined;
}

/** Reads the members, and tells the run's history what it saw, even if that is nothing. */
export async function watchMembership(runState: RunState, cluster: EtcdCluster): Promise<MembershipView | undefined> {
  if (cluster.hosts.length === 0) return undefined;
  const view = await readMembership(runState, undefined, cluster);
  runState.membership.report(cluster.access, view);
  return view;
}
