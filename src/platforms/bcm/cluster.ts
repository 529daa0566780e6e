import { CLUSTER_GROUP_PREFIX, ETCD_GROUP, type EtcdCluster } from '../../core/cluster.ts';

/** The name that BCM's setup proposes. Of several clusters, a command that names none means this one. */
export const USUAL_NAME = 'kube-default';

/** BCM names the environment module after the cluster. */
export function bcmCluster(name: string, group = ETCD_GROUP): EtcdCluster {
  return { name, platform: 'bcm', group, access: { module: `etcd/${name}` }, isDefault: name === USUAL_NAME };
}

/** The clusters that BCM has. The only one needs no name. */
export function bcmClusters(names: readonly string[]): readonly EtcdCluster[] {
  if (names.length === 1) return names.map(name => ({ ...bcmCluster(name), isDefault: true }));
  return names.map(name => bcmCluster(name, `${CLUSTER_GROUP_PREFIX}${name}`));
}
