import { Cancelled, Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { openClient, otherHost } from '../../etcd/client/client.ts';
import { type ClusterView, readCluster, readThrough } from '../../etcd/client/read-cluster.ts';
import { listMembers, readStatus } from '../../etcd/client/reads.ts';

/** What the members tell, or why they can't be read. */
export type Seen = ClusterView | { readonly failure: Failure };

/** `via`: the hosts to ask, if not all of the probe's cluster. */
export async function readMembers(probe: Probe, via: readonly string[] = []): Promise<Seen> {
  try {
    return await readCluster(probe, { ...probe.cluster.access, ...(via.length > 0 && { via }) });
  } catch (failure) {
    if (!(failure instanceof Failure) || failure instanceof Cancelled) throw failure;
    return { failure };
  }
}

/** How long a member without a leader may take to list the others. etcd 3.5 never does it. */
const LIST_WITHOUT_LEADER_S = 1;

/**
 * What the last members on the `hosts` tell if etcd is known to be down on most of the others. It waits for nothing that needs a quorum.
 * Returns undefined if a member knows a leader, or if none answers.
 */
export async function readLastMembers(probe: Probe, hosts: readonly string[]): Promise<Seen | undefined> {
  const access = { ...probe.cluster.access, via: hosts };
  try {
    const clients = await Promise.all(hosts.map(host => openClient(otherHost(probe, host), access)));
    const told = await Promise.all(clients.map(client => readStatus(client, client.endpoints)));
    const isLeaderless = (one: (typeof told)[number]): boolean => 'value' in one && one.value.leaderId === undefined;
    if (!told.every(isLeaderless)) return undefined;
    const timeoutS = LIST_WITHOUT_LEADER_S;
    const lists = await Promise.all(clients.map(client => listMembers(client, { timeoutS })));
    const client = clients.find((_, i) => 'value' in (lists[i] ?? {}));
    if (client) return await readThrough(probe, access, { client });
    return { failure: new Failure('no-quorum', `etcd on ${hosts.join(', ')} has no leader`) };
  } catch (failure) {
    if (!(failure instanceof Failure) || failure instanceof Cancelled) throw failure;
    return undefined;
  }
}
