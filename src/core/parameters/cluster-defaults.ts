// The schemas show `kube-default` as the default of the parameters that name a cluster. A task that omits such a
// parameter gets the run's own cluster, which on a typical site is the same.
import type { Module } from '../module.ts';
import type { Json } from '../value.ts';

const MARK = 'x-quorate-run-cluster';

export const CLUSTER_NAME_DEFAULT = { default: 'kube-default', [MARK]: true };
export const CLUSTER_MODULE_DEFAULT = { default: 'etcd/kube-default', [MARK]: true };

/** Returns the parameters of a module that name a cluster, each with the value that selects the run's own cluster. */
export function runClusterDefaults({ params }: Pick<Module, 'params'>): Record<string, Json> {
  const properties: Readonly<Record<string, object>> = Reflect.get(params, 'properties') ?? {};
  return Object.fromEntries(
    Object.entries(properties).flatMap(([name, schema]) => (MARK in schema ? [[name, '']] : [])),
  );
}
