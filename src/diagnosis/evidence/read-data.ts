// What only a cluster with a quorum can tell.
import { Failure } from '../../core/failure.ts';
import { type Client, readEtcdctl } from '../../etcd/client/client.ts';
import { readHashes } from '../../etcd/client/hashes.ts';
import { mapIn, parseEtcdJson } from '../../etcd/client/json.ts';
import { observeLocks } from '../../etcd/client/lock/lock.ts';
import type { ClusterView } from '../../etcd/client/read-cluster.ts';
import { isCompacted } from '../../etcd/client/space.ts';
import { votersOf } from '../../etcd/model/cluster.ts';
import { isNear, spaceOf } from '../checks/data.ts';
import { revisionOf } from '../checks/identity.ts';
import type { MemberHash, NodeState, Situation } from '../situation.ts';
import type { Records } from './history.ts';
import { orNothing } from './or-nothing.ts';

/** Computing a hash reads the whole database, so larger ones are compared only on suspicion. */
const HASHED_BYTES = 256 * 1024 * 1024;

export async function readLocks(
  { client, cluster }: ClusterView,
  records: Records,
): Promise<Pick<Situation, 'lock' | 'brokenLock' | 'authentication'>> {
  try {
    const { locks, broken } = await observeLocks(client, client.probe.cluster.access);
    for (const lock of locks) if (lock.cluster === cluster.id && !(await records.isDead(lock))) return { lock };
    return { brokenLock: broken };
  } catch (error) {
    if (!(error instanceof Failure) || error.code === 'interrupted') throw error;
    return /permission denied|user name/.test(error.message) ? { authentication: 'denied' } : {};
  }
}

export async function compareData({ client, cluster }: ClusterView): Promise<readonly MemberHash[] | undefined> {
  const voters = votersOf(cluster.members).filter(({ health }) => health === 'healthy');
  const sizes = voters.map(({ status }) => status?.dbInUseBytes ?? status?.dbSizeBytes ?? 0);
  const largest = Math.max(...sizes);
  // Equal data take about the same space.
  const isSuspicious = Math.min(...sizes) < largest / 2 || cluster.alarms.some(({ kind }) => kind === 'CORRUPT');
  return voters.length > 1 && (largest <= HASHED_BYTES || isSuspicious) ? await readHashes(client, voters) : undefined;
}

/** Asked only if the answer matters: if the databases are near their quota. */
export async function lacksHistory(
  { client, cluster }: ClusterView,
  nodes: readonly NodeState[],
): Promise<boolean | undefined> {
  const { sizeBytes, quotaBytes } = spaceOf(cluster.members, nodes);
  const isFull = cluster.alarms.some(({ kind }) => kind === 'NOSPACE');
  return isNear(sizeBytes, quotaBytes)
    ? await orNothing(() => isCompacted(client, revisionOf(cluster), isFull))
    : undefined;
}

/** etcd 3.4 does not tell. */
export async function readAuthentication(client: Client): Promise<'on' | undefined> {
  const out = await orNothing(() => readEtcdctl(client, ['auth', 'status']));
  return mapIn(parseEtcdJson(out?.stdout ?? '')).enabled === true ? 'on' : undefined;
}
