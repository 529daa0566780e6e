// Programs that keep a connection to etcd open, and have certificates of their own, as Patroni does.
import type { Machine } from './machine.ts';
import type { MemoryCluster } from './model.ts';

interface OtherClient {
  readonly host: Machine;
  readonly member: Machine;
  readonly program: string;
}

const clients = new WeakMap<MemoryCluster, readonly OtherClient[]>();

export const clientsOf = (cluster: MemoryCluster): readonly OtherClient[] => clients.get(cluster) ?? [];

/** Lets a program on `host` connect to the member on the node `member`. */
export function connectClient(cluster: MemoryCluster, program: string, host: string, member: string): void {
  const client = { host: cluster.machine(host), member: cluster.machine(member), program };
  clients.set(cluster, [...clientsOf(cluster), client]);
}
