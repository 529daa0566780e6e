import type { ClusterHosts, EtcdCluster } from '../core/cluster.ts';
import { isSameRoute } from '../core/cluster.ts';
import { Failure } from '../core/failure.ts';
import type { ClusterAccess, MembershipView, Risk } from '../core/guard.ts';
import type { Inventory } from '../core/inventory.ts';
import { probeOf, withoutGateways } from './host.ts';
import type { RunDeps } from './run-deps.ts';
import type { RunState } from './run-state.ts';

interface Site {
  readonly deps: RunDeps;
  readonly inventory: Pick<Inventory, 'groups'>;
}

/** The cluster that the run is about: its members are shown before and after it. */
export function ownCluster(site: Site): ClusterHosts {
  return withHosts(site.deps.clusters[0], site);
}

/** All etcd clusters of the inventory, the run's own first. */
export function clustersOf(site: Site): readonly ClusterHosts[] {
  return site.deps.clusters.map(cluster => withHosts(cluster, site));
}

function withHosts({ access, group }: EtcdCluster, { inventory }: Site): ClusterHosts {
  return { access, hosts: inventory.groups.get(group) ?? [] };
}

/** The cluster that the inventory has this host in; undefined if it is not a host of etcd. */
export function clusterOn(host: string, site: Site): ClusterHosts | undefined {
  return clustersOf(site).findLast(({ hosts }) => hosts.includes(host));
}

/** The cluster that an access leads to, with the hosts from which it can be read. */
export function clusterAt(access: ClusterAccess, site: Site): ClusterHosts {
  const named = clustersOf(site).find(cluster => isSameRoute(cluster.access, access));
  return { access, hosts: access.via ?? (named ?? ownCluster(site)).hosts };
}

/**
 * Reads the current members through the first host of the cluster that can; undefined if none can. With `assumed` risks,
 * returns the members as they would be after these.
 */
export async function readMembership(
  runState: RunState,
  assumed?: readonly Risk[],
  { access, hosts }: ClusterHosts = ownCluster(runState),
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
export async function watchMembership(runState: RunState, cluster: ClusterHosts): Promise<MembershipView | undefined> {
  if (cluster.hosts.length === 0) return undefined;
  const view = await readMembership(runState, undefined, cluster);
  runState.membership.report(cluster.access, view);
  return view;
}
