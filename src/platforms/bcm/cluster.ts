import { CLUSTER_GROUP_PREFIX, ETCD_GROUP, type EtcdCluster } from '../../core/cluster.ts';

/** The cluster name that BCM's setup proposes. If there are several clusters, this one is the default. */
export const USUAL_NAME = 'kube-default';

/** The storage that the head nodes share with the nodes. */
export const SHARED_STORAGE = '/cm/shared';

/** The defaults of the common inputs that name directories. */
export const BCM_DIRECTORIES = {
  backup_dir: `${SHARED_STORAGE}/backup/etcd`,
  copies_dir: `${SHARED_STORAGE}/etcd-backups`,
} as const;

/** Describes a BCM cluster, which is reached through the environment module that BCM names after it. */
export function bcmCluster(name: string, group = ETCD_GROUP): EtcdCluster {
  return { name, platform: 'bcm', group, access: { module: `etcd/${name}` }, isDefault: name === USUAL_NAME };
}

/** Describes BCM's etcd clusters. If there is only one, it is the default. */
export function bcmClusters(names: readonly string[]): readonly EtcdCluster[] {
  if (names.length === 1) return names.map(name => ({ ...bcmCluster(name), isDefault: true }));
  return names.map(name => bcmCluster(name, `${CLUSTER_GROUP_PREFIX}${name}`));
}

/** Where BCM installs cmsh. It is not in the PATH of a shell that is not a login shell. */
export const CMSH_PATH = '/cm/local/apps/cmd/bin/cmsh';

/** The refusal for a cluster whose hosts belong to BCM, if quorate has no cmsh to ask. */
export const WITHOUT_CMSH = {
  client: CMSH_PATH,
  message:
    'BCM manages the hosts of this etcd, and would undo a change of its unit. quorate has no cmsh here to tell BCM',
  hint: 'run quorate on the active head node, or list that in the group headnode. If BCM does not run this etcd, set etcd_platform=systemd in the inventory',
} as const;
