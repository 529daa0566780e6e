// Determines a site's etcd clusters, and which of them a command targets.

import { posix } from 'node:path';
import {
  CLUSTER_GROUP_PREFIX,
  type Clusters,
  CONTROL_PLANE_GROUP,
  ETCD_GROUP,
  type EtcdCluster,
  PLATFORM_NAMES,
} from '../core/cluster.ts';
import type { Probe } from '../core/host.ts';
import type { Inventory, SiteDefaults } from '../core/inventory.ts';
import { BCM_DIRECTORIES, bcmCluster, USUAL_NAME } from './bcm/cluster.ts';

type ClusterInventory = Pick<Inventory, 'siteDefaults' | 'groups' | 'clusters'>;

/** Where snapshots go on hosts without shared storage. */
export const BACKUP_DIRECTORY = '/var/backups/etcd';

/** The largest plausible etcd cluster. A larger inventory group is assumed to have a similar name by chance. */
const MAX_MEMBERS = 9;

/** The placeholder used if a site has several clusters and the command names none. Any attempt to reach it fails. */
const UNDECIDED: EtcdCluster = { name: '', platform: 'bcm', group: ETCD_GROUP, access: {}, isDefault: true };

interface Wanted {
  /** The cluster's name. Empty or absent if the user did not give one. */
  readonly name?: string | undefined;
  /** The hosts that the command works on. */
  readonly hosts?: readonly string[];
}

/**
 * Lists a site's clusters with the target cluster first. The target is the named cluster, or else the only one that the
 * hosts belong to, or else the default.
 */
export function clustersOf(site: ClusterInventory, { name, hosts = [] }: Wanted = {}): Clusters {
  const known = site.clusters ?? clustersInGroups(site);
  const own = name ? namedCluster(name, known, site) : unnamedCluster(hosts, known, site);
  const others = known.filter(other => other.name !== own.name && other.group !== own.group);
  return [withSiteDefaults(own, site), ...others];
}

function withSiteDefaults(cluster: EtcdCluster, { siteDefaults }: ClusterInventory): EtcdCluster {
  if (!siteDefaults) return cluster;
  const { backup_dir, copies_dir } = { ...BCM_DIRECTORIES, ...cluster.directories, ...siteDefaults.values };
  const { keep } = siteDefaults.values;
  return { ...cluster, directories: { backup_dir, copies_dir }, keep: typeof keep === 'number' ? keep : undefined };
}

/** Returns the site's defaults without the directories if the inventory names its own, which is more specific. */
export function defaultsFor(inventory: Inventory, defaults: SiteDefaults): SiteDefaults {
  const hasOwnDirectories = inventory.clusters?.[0]?.directories && backupDirectoryIn(inventory) !== undefined;
  if (!hasOwnDirectories) return defaults;
  const { backup_dir: _backups, copies_dir: _copies, ...values } = defaults.values;
  return { ...defaults, values };
}

const variableIn = ({ hosts }: Inventory, name: string): string | undefined =>
  hosts.values().find(({ etcdVars }) => etcdVars?.[name])?.etcdVars?.[name];

function backupDirectoryIn(inventory: Inventory): string | undefined {
  const folder = variableIn(inventory, 'quorate_folder');
  return variableIn(inventory, 'etcd_backup_dir') ?? (folder && posix.join(folder, '../backups'));
}

function namedCluster(name: string, known: readonly EtcdCluster[], site: ClusterInventory): EtcdCluster {
  const found = known.find(cluster => cluster.name === name);
  if (found) return found;
  // On a site with several clusters, an unknown name gets its own empty group instead of the group `etcd`.
  const isAmongSeveral = site.clusters !== undefined && known.length > 1;
  return assumedCluster(name, isAmongSeveral ? `${CLUSTER_GROUP_PREFIX}${name}` : ETCD_GROUP);
}

function unnamedCluster(hosts: readonly string[], known: readonly EtcdCluster[], site: ClusterInventory): EtcdCluster {
  const [used, ...alsoUsed] = known.filter(({ group }) => sharesHosts(hosts, site.groups.get(group)));
  if (used && alsoUsed.length === 0 && site.clusters) return used;
  return known.find(({ isDefault }) => isDefault) ?? UNDECIDED;
}

/**
 * Infers the clusters from inventory groups, if there is no platform to query. A group that shares hosts with the group
 * `etcd` counts as part of that cluster.
 */
function clustersInGroups({ groups }: ClusterInventory): readonly EtcdCluster[] {
  const others = [...groups]
    .filter(([group, hosts]) => group.startsWith(CLUSTER_GROUP_PREFIX) && hosts.length <= MAX_MEMBERS)
    .filter(([, hosts]) => !sharesHosts(hosts, groups.get(ETCD_GROUP)))
    .map(([group]) => bcmCluster(group.slice(CLUSTER_GROUP_PREFIX.length), group));
  return others.some(({ isDefault }) => isDefault) ? others : [assumedCluster(USUAL_NAME, ETCD_GROUP), ...others];
}

/**
 * Derives the clusters from the groups of an inventory file, or returns undefined if BCM runs them. The platform comes
 * from `etcd_platform`. Without it, the platform is `local` for hosts that are folders, BCM if there is a head node,
 * and kubeadm if the inventory lists only a control plane. Otherwise systemd is assumed until the hosts are inspected.
 */
export function clustersWithoutBcm(
  inventory: Inventory,
  isOnHeadNode: boolean,
  isControlPlane = false,
): readonly EtcdCluster[] | undefined {
  const { hosts, groups } = inventory;
  const variable = (name: string) => variableIn(inventory, name);
  const hasHeadNode = isOnHeadNode || groups.has('headnode') || hosts.has('headnode');
  const withoutBcm = isControlPlane ? 'kubeadm' : 'systemd';
  const usual = hasHeadNode ? 'bcm' : withoutBcm;
  const named = variable('etcd_platform') ?? (variable('quorate_folder') ? 'local' : usual);
  const platform = PLATFORM_NAMES.find(name => name === named);
  const listed = clustersInGroups(inventory).filter(({ group }) => groups.get(group)?.length);
  if (platform === undefined || platform === 'bcm' || listed.length === 0) return undefined;
  const backups = backupDirectoryIn(inventory) ?? BACKUP_DIRECTORY;
  return listed.map(({ name, group, isDefault }) => ({
    name: group === ETCD_GROUP ? ETCD_GROUP : name,
    platform,
    group,
    access: { group },
    directories: { backup_dir: backups, copies_dir: posix.join(backups, 'members') },
    isDefault: isDefault || listed.length === 1,
    ...(platform === 'systemd' && !variable('etcd_platform') && { isPlatformAssumed: true }),
  }));
}

/**
 * If an inventory lists a Kubernetes control plane but no etcd hosts, returns a copy in which the control plane is also
 * the group `etcd`.
 */
export function withStackedEtcd(inventory: Inventory, isOnHeadNode: boolean): Inventory | undefined {
  const { hosts, groups } = inventory;
  const controlPlane = groups.get(CONTROL_PLANE_GROUP) ?? [];
  const listsEtcd = clustersInGroups(inventory).some(({ group }) => groups.get(group)?.length);
  if (listsEtcd || controlPlane.length === 0 || isOnHeadNode || groups.has('headnode') || hosts.has('headnode'))
    return undefined;
  return { ...inventory, groups: new Map([...groups, [ETCD_GROUP, controlPlane]]) };
}

const assumedCluster = (name: string, group: string): EtcdCluster => ({ ...bcmCluster(name, group), isAssumed: true });

const sharesHosts = (hosts: readonly string[], others: readonly string[] = []): boolean =>
  hosts.some(host => others.includes(host));

/** Returns the cluster that a task names, or the run's cluster by default. */
export function clusterNamed({ cluster, clusters }: Pick<Probe, 'cluster' | 'clusters'>, name = ''): EtcdCluster {
  if (name === '') return cluster;
  return clusters.find(known => known.name === name) ?? bcmCluster(name);
}

/**
 * Returns the inventory with the group `etcd` set to the selected cluster's hosts, if it has groups for several
 * clusters.
 */
export function inventoryForCluster(inventory: Inventory, name: string | undefined): Inventory {
  const hosts = inventory.groups.get(`${CLUSTER_GROUP_PREFIX}${name || USUAL_NAME}`);
  const hasSeveral = inventory.groups.keys().some(group => group.startsWith(CLUSTER_GROUP_PREFIX));
  if (!hasSeveral || (!hosts && !name)) return inventory;
  return { ...inventory, groups: new Map([...inventory.groups, [ETCD_GROUP, hosts ?? []]]) };
}

/** The hosts that run a member of any of several clusters. */
export function hostsOfAnyEtcd({ groups }: Inventory): readonly string[] {
  return [...groups].flatMap(([name, hosts]) => (name.startsWith(CLUSTER_GROUP_PREFIX) ? hosts : []));
}
