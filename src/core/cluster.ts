/** The platforms that start and stop the members of a cluster. `external` is one that quorate cannot control. */
export const PLATFORM_NAMES = ['bcm', 'systemd', 'kubeadm', 'local', 'external'] as const;
export type PlatformName = (typeof PLATFORM_NAMES)[number];

/** A platform, or a variant of one that is recognized on the hosts and never named in an inventory. */
export type PlatformVariant = PlatformName | 'kubeadm-external';

/** The inventory variables that configure how etcd is run and reached on a host, on platforms other than BCM. */
export const ETCD_VARIABLES = [
  'etcd_platform',
  'etcd_member_name',
  'etcd_address',
  'etcd_ca_host',
  'etcd_ca_key',
  'etcd_backup_dir',
  'quorate_folder',
  'etcdctl_path',
  'etcdctl_endpoints',
  'etcdctl_cacert',
  'etcdctl_cert',
  'etcdctl_key',
  'etcdctl_user',
  'etcdctl_password',
] as const;

/**
 * How to run etcdctl on a host: through an environment module, with the settings of the host's etcd, or with explicit
 * flags. If none is given, the access settings of the run's cluster apply.
 */
export interface ClusterAccess {
  /** The environment module: `etcd/NAME` (its newest version) or `etcd/NAME/3.4.13`. */
  readonly module?: string;
  /** An inventory group in which each host reaches its own member, using that member's etcd settings. */
  readonly group?: string;
  readonly endpoints?: readonly string[];
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
  /** The path of etcdctl, if it is not on the PATH. */
  readonly etcdctl?: string;
  /** Hosts on which etcdctl may be run. Default: the hosts of the cluster, else the host of the task. */
  readonly via?: readonly string[];
}

/** An etcd cluster of the site, as defined by its platform or by the inventory. */
export interface EtcdCluster {
  /** Empty if the site has several clusters and none of them was selected. */
  readonly name: string;
  readonly platform: PlatformVariant;
  /** The inventory group of the hosts that run its members. */
  readonly group: string;
  readonly access: ClusterAccess;
  /** The default backup directories for sites without BCM's shared storage. */
  readonly directories?: Readonly<Record<'backup_dir' | 'copies_dir', string>>;
  /** The site's default of the input `keep`. */
  readonly keep?: number | undefined;
  /** True if commands target this cluster when the user does not name one. */
  readonly isDefault: boolean;
  /** Set if no platform has confirmed the name. */
  readonly isAssumed?: true;
  /** Set if the platform was inferred only from the lack of a head node in the inventory. */
  readonly isPlatformAssumed?: true;
  /**
   * Set if a cluster manager owns the members' units and the inventory names no host from which to ask it.
   * Only tasks for a host that has its program `client` may change them. Others are refused with `message` and `hint`.
   */
  readonly managedElsewhere?: { readonly client: string; readonly message: string; readonly hint: string };
}

/** The clusters of a site. The first is the one that the current command targets. */
export type Clusters = readonly [EtcdCluster, ...EtcdCluster[]];

/** A way to reach a cluster, with the hosts that run its members. */
export interface ClusterHosts {
  readonly access: ClusterAccess;
  readonly hosts: readonly string[];
}

/**
 * The inventory group of all hosts that run etcd. If a command targets one of several clusters, the group contains only
 * that cluster's hosts.
 */
export const ETCD_GROUP = 'etcd';

/** The group in which kubespray and others list the hosts of the API servers. */
export const CONTROL_PLANE_GROUP = 'kube_control_plane';

/** If a site has several clusters, this prefix plus a cluster's name is the group of its hosts. */
export const CLUSTER_GROUP_PREFIX = 'etcd_';

/** True if the access settings alone identify a cluster. */
export const namesCluster = ({ module, group, endpoints }: ClusterAccess): boolean =>
  module !== undefined || group !== undefined || endpoints !== undefined;

/**
 * True if two sets of access settings use the same environment module and inventory group. Endpoints are not compared.
 */
export const isSameRoute = (a: ClusterAccess, b: ClusterAccess): boolean =>
  a.module === b.module && a.group === b.group;

/** Returns a cluster key that is independent of the environment module's version and of the host used to read it. */
export function clusterKey({ endpoints, group, module = '' }: ClusterAccess): string {
  return endpoints?.join() ?? group ?? module.split('/').slice(0, 2).join('/');
}

/** Fills in the access settings of `cluster`, unless the given settings already identify a cluster. */
export const accessTo = (cluster: EtcdCluster, given: ClusterAccess): ClusterAccess =>
  namesCluster(given) ? given : { ...cluster.access, ...given };

/**
 * A group name for a play's `hosts` that selects the hosts running a member when the play begins. If the inventory
 * defines the same name, the inventory wins.
 */
export const MEMBERS_GROUP = 'etcd_members';
