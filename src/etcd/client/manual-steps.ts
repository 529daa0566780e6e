import type { ClusterAccess } from '../../core/guard.ts';
import { shellCommand } from '../../core/manual-steps.ts';

/** etcdctl and how it reaches the cluster, as it is typed; with an environment module, its name alone. */
export function etcdctlWord(access: ClusterAccess): string {
  const { endpoints, cacert, cert, key, etcdctl = 'etcdctl' } = access;
  return shellCommand([
    etcdctl,
    ...(endpoints ? [`--endpoints=${endpoints.join(',')}`] : []),
    ...(cacert === undefined ? [] : [`--cacert=${cacert}`]),
    ...(cert === undefined ? [] : [`--cert=${cert}`]),
    ...(key === undefined ? [] : [`--key=${key}`]),
  ]);
}

/** A command of etcdctl as the article types it: the environment module first. */
export function etcdctlLine(access: ClusterAccess, words: string): string {
  const line = `${etcdctlWord(access)} ${words}`;
  return access.endpoints ? line : `module load ${shellCommand([access.module ?? 'etcd/kube-default'])}; ${line}`;
}

/** The same from any other machine, as one line. Holds only what is quoted or needs no quotes. */
export function etcdctlOverSsh(host: string, access: ClusterAccess, words: string): string {
  const line = etcdctlLine(access, words);
  // Two levels of quotes are easier to read than the escapes that any text would need.
  const isPlain = !/['"$`\\!]/.test(line);
  return isPlain
    ? `ssh ${shellCommand([host])} "bash -lc '${line}'"`
    : shellCommand(['ssh', host, shellCommand(['bash', '-lc', line])]);
}
/** What a command of quorate says of an etcd cluster, by BCM's name of it, that is not the usual one. */
export const clusterInput = (etcdCluster: string): string =>
  etcdCluster === 'kube-default' ? '' : ` -e ${shellCommand([`etcd_cluster=${etcdCluster}`])}`;
