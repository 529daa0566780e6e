// Determines which cluster a task targets and how to reach it.
import { accessTo, type ClusterAccess, type EtcdCluster } from '../../core/cluster.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';

/** The module parameters that specify how to reach etcd (see `accessParams`). */
export interface AccessParams extends Omit<ClusterAccess, 'module' | 'group' | 'via'> {
  readonly environment_module?: string;
  readonly via?: readonly string[] | undefined;
}

/**
 * Returns only the access settings that the parameters give explicitly. Risks use this, because the guard applies them
 * to the cluster of the affected host.
 */
export function givenAccess(params: AccessParams): ClusterAccess {
  const { environment_module: module, endpoints, cacert, cert, key, etcdctl, via } = params;
  return {
    ...(endpoints ? { endpoints } : module && { module }),
    ...withoutUndefined({ cacert, cert, key, etcdctl, via }),
  };
}

/** Returns a task's etcd access settings from its parameters, falling back to those of the run's cluster. */
export function accessOf({ cluster }: Pick<Probe, 'cluster'>, params: AccessParams = {}): ClusterAccess {
  return accessTo(cluster, givenAccess(params));
}

/** Returns the site's cluster that the access settings identify, ignoring the version of the environment module. */
export function clusterAt(
  { clusters }: Pick<Probe, 'clusters'>,
  { module = '', group }: ClusterAccess,
): EtcdCluster | undefined {
  if (group !== undefined) return clusters.find(({ access }) => access.group === group);
  return clusters.find(({ access }) => access.module !== undefined && `${module}/`.startsWith(`${access.module}/`));
}

/** Builds the error for a command that selects no cluster although the site has several. */
export function undecidedCluster({ clusters }: Pick<Probe, 'clusters'>): Failure {
  const names = clusters.flatMap(({ name }) => name || []);
  return new Failure('wrong-cluster', `this site has several etcd clusters: ${names.join(', ')}`, {
    note: `name the one that you mean: -e ${shellCommand([`etcd_cluster=${names[0]}`])}`,
  });
}
