import { Cancelled, Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import type { MemberHash } from '../../diagnosis/situation.ts';
import { type Client, openClient, otherHost } from '../../etcd/client/client.ts';
import { readHashes } from '../../etcd/client/hashes.ts';
import { type BrokenLock, type ObservedLock, observeLocks } from '../../etcd/client/lock/lock.ts';
import { readCluster, readThrough } from '../../etcd/client/read-cluster.ts';
import { listMembers, readStatus } from '../../etcd/client/reads.ts';
import type { Cluster } from '../../etcd/model/cluster.ts';
import { votersOf } from '../../etcd/model/cluster.ts';
import { quorumStatusOf } from '../../etcd/model/quorum-status.ts';
import { isDead } from '../history/lock-owner.ts';

/** Computing a hash reads the whole database, so only `quorate run verify` compares larger ones. */
const HASHED_BYTES = 256 * 1024 * 1024;

/** What the members tell, or why they can't be read. */
export type Seen =
  | {
      readonly cluster: Cluster;
      readonly client: Client;
      readonly hashes?: readonly MemberHash[];
      readonly lock?: ObservedLock;
      readonly brokenLock?: BrokenLock;
    }
  | { readonly failure: Failure };

const accessTo = ({ cluster }: Probe, name: string) =>
  cluster.platform === 'bcm' ? { module: `etcd/${name}` } : cluster.access;

/** `on`: the hosts to ask, if not the whole group `etcd`. */
export async function readMembers(probe: Probe, etcdCluster: string, on?: readonly string[]): Promise<Seen> {
  try {
    const access = { ...accessTo(probe, etcdCluster), ...(on === undefined || on.length === 0 ? {} : { via: on }) };
    const { cluster, client } = await readCluster(probe, access);
    if (!cluster.linearizable) return { cluster, client };
    const [{ locks, broken }, hashes] = await Promise.all([observeLocks(client, access), compareData(client, cluster)]);
    const lock = locks.find(holder => holder.cluster === cluster.id && !isDead(holder.process));
    return {
      cluster,
      client,
      ...(hashes ? { hashes } : {}),
      ...(lock ? { lock } : {}),
      ...(broken ? { brokenLock: broken } : {}),
    };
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
export async function readLastMembers(
  probe: Probe,
  etcdCluster: string,
  hosts: readonly string[],
): Promise<Seen | undefined> {
  const access = { ...accessTo(probe, etcdCluster), via: hosts };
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

/** Compared only if all voters are healthy; otherwise something else is more urgent. */
async function compareData(client: Client, cluster: Cluster): Promise<readonly MemberHash[] | undefined> {
  const voters = votersOf(cluster.members);
  const { healthy } = quorumStatusOf(voters);
  if (healthy < voters.length || voters.length < 2) return undefined;
  const sizes = voters.map(({ status }) => status?.dbInUseBytes ?? status?.dbSizeBytes ?? 0);
  const largest = Math.max(...sizes);
  // Equal data take about the same space, so a much smaller database is suspicious.
  const isSuspicious = Math.min(...sizes) < largest / 2;
  return largest <= HASHED_BYTES || isSuspicious ? await readHashes(client, voters) : undefined;
}
