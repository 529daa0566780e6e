import type { ClusterAccess, EtcdCluster } from '../../core/guard.ts';
import type { Inventory } from '../../core/inventory.ts';

const PREFIX = 'etcd_';

/** The name in the vendor's article. */
export const DEFAULT_CLUSTER = 'kube-default';

/** No etcd cluster has more members: a larger group only has a similar name. */
const MOST_MEMBERS = 9;

/** The group of the hosts of one of several etcd clusters. */
export const etcdGroupOf = (cluster: string): string => `${PREFIX}${cluster}`;

/**
 * The inventory as work on one etcd cluster sees it: where there are groups for several, `etcd` is that of the cluster that is meant.
 * Not `given`, it is the one of the default name, if there is one.
 */
export function inventoryForCluster(inventory: Inventory, given: string | undefined): Inventory {
  const hosts = inventory.groups.get(etcdGroupOf(given ?? DEFAULT_CLUSTER));
  const several = [...inventory.groups.keys()].some(name => name.startsWith(PREFIX));
  if (!several || (!hosts && given === undefined)) return inventory;
  return { ...inventory, groups: new Map([...inventory.groups, ['etcd', hosts ?? []]]) };
}

/** Where members of whichever etcd cluster run, as far as the groups tell. */
export function hostsOfAnyEtcd({ groups }: Inventory): readonly string[] {
  return [...groups].flatMap(([name, hosts]) => (name.startsWith(PREFIX) ? hosts : []));
}

interface RunClusters {
  readonly name: string;
  readonly access: ClusterAccess;
  readonly group: string;
  readonly otherClusters: readonly EtcdCluster[];
}

/**
 * The cluster that a run is about, and the others. Unless it is `named`, BCM's groups tell which one the run's `hosts` belong to.
 * In a file, a group that shares hosts with the group `etcd` is taken for a part of that cluster.
 */
export function clustersOfRun(
  { groups }: Inventory,
  run: { readonly named: string | undefined; readonly hosts: readonly string[]; readonly isFromBcm: boolean },
): RunClusters {
  const sharesHosts = (hosts: readonly string[], others: readonly string[] = []) =>
    hosts.some(one => others.includes(one));
  const clusters = [...groups]
    .filter(([group, hosts]) => group.startsWith(PREFIX) && hosts.length <= MOST_MEMBERS)
    .filter(([, hosts]) => run.isFromBcm || !sharesHosts(hosts, groups.get('etcd')))
    .map(([group, hosts]) => ({ name: group.slice(PREFIX.length), hosts }));
  const hasSeveral = run.isFromBcm && clusters.length > 0;
  const [used, ...alsoUsed] = clusters.filter(({ hosts }) => hasSeveral && sharesHosts(hosts, run.hosts));
  const own = run.named ?? (used && alsoUsed.length === 0 ? used.name : DEFAULT_CLUSTER);
  const accessTo = (name: string): ClusterAccess => ({ module: `etcd/${name}` });
  return {
    name: own,
    access: accessTo(own),
    group: hasSeveral ? etcdGroupOf(own) : 'etcd',
    otherClusters: clusters
      .filter(({ name }) => name !== own)
      .map(({ name, hosts }) => ({ access: accessTo(name), hosts })),
  };
}
