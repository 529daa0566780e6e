/** What starts and stops the members of a cluster. */
export type PlatformName = 'bcm';

/** How to reach etcdctl on a host: through an environment module, or with explicit flags. Without either, as the run's cluster is reached. */
export interface ClusterAccess {
  /** The environment module: `etcd/NAME` (its newest version) or `etcd/NAME/3.4.13`. */
  readonly module?: string;
  readonly endpoints?: readonly string[];
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
  /** The path of etcdctl, if it is not on the PATH. */
  readonly etcdctl?: string;
  /** Hosts on which etcdctl may be run. Default: the hosts of the cluster, else the host of the task. */
  readonly via?: readonly string[];
}

/** An etcd cluster of the site, as its platform or the inventory has it. */
export interface EtcdCluster {
  /** Empty if the site has several, and nothing tells which one is meant. */
  readonly name: string;
  readonly platform: PlatformName;
  /** The inventory group of the hosts that run its members. */
  readonly group: string;
  readonly access: ClusterAccess;
  /** True if a command that names no cluster means this one. */
  readonly isDefault: boolean;
  /** Set if no platform has confirmed the name. */
  readonly isAssumed?: true;
}

/** The clusters of a site, first the one that a command is about. */
export type Clusters = readonly [EtcdCluster, ...EtcdCluster[]];

/** A way to reach a cluster, with the hosts that run its members. */
export interface ClusterHosts {
  readonly access: ClusterAccess;
  readonly hosts: readonly string[];
}

/** The group of all hosts that run etcd. For a command about one of several clusters, it has only the hosts of that one. */
export const ETCD_GROUP = 'etcd';

/** With the name of a cluster: the group of its hosts, where a site has several. */
export const CLUSTER_GROUP_PREFIX = 'etcd_';

/** True if an access says by itself which cluster it leads to. */
export const namesCluster = ({ module, endpoints }: ClusterAccess): boolean =>
  module !== undefined || endpoints !== undefined;

/** Completes an access that names no cluster, so that it leads to this one. */
export const accessTo = (cluster: EtcdCluster, given: ClusterAccess): ClusterAccess =>
  namesCluster(given) ? given : { ...cluster.access, ...given };
