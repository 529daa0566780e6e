// Reads the evidence that is available only while the cluster has a quorum.

import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { openClient, otherHost } from '../../etcd/client/client.ts';
import { nodeOf } from '../../etcd/client/find-member.ts';
import { readHashes } from '../../etcd/client/hashes.ts';
import { observeLocks } from '../../etcd/client/lock/lock.ts';
import { etcdctlOverSsh } from '../../etcd/client/manual-steps.ts';
import type { ClusterView } from '../../etcd/client/read-cluster.ts';
import { isCompacted } from '../../etcd/client/space.ts';
import { type Member, revisionOf, votersOf } from '../../etcd/model/cluster.ts';
import { isNearQuota, spaceOf } from '../checks/alarms.ts';
import type { NodeState, Situation } from '../situation.ts';
import type { Records } from './history.ts';

/**
 * Databases up to this size are always compared by hash. Hashing reads the whole database, so larger ones are compared
 * only if there is a specific reason.
 */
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

/**
 * Compares the data hashes of the healthy voters. `isWanted` forces the comparison regardless of size, as a playbook
 * that adds a member does.
 */
export async function compareData(
  { client, cluster }: ClusterView,
  isWanted: boolean,
): Promise<Pick<Situation, 'hashes' | 'dumpCommands'>> {
  const voters = votersOf(cluster.members).filter(({ health }) => health === 'healthy');
  const sizes = voters.map(({ status }) => status?.dbInUseBytes ?? status?.dbSizeBytes ?? 0);
  const largest = Math.max(...sizes);
  // Identical data take about the same space, so a large difference in size suggests a mismatch.
  const isSuspicious = Math.min(...sizes) < largest / 2;
  if (voters.length < 2 || !(largest <= HASHED_BYTES || isSuspicious || isWanted)) return {};
  const hashes = await readHashes(client, voters);
  if (new Set(hashes?.map(({ hash }) => hash)).size < 2) return { hashes };
  // Members with different histories give the same write different revisions, so each is listed as it is now.
  const words = 'get --from-key /';
  const commands = await Promise.all(voters.map(voter => orNothing(() => commandOn(voter, client.probe, words))));
  return { hashes, dumpCommands: new Map(commands.filter(command => command !== undefined)) };
}

/** Returns the member's ID, paired with an etcdctl command that is directed at exactly that member. */
async function commandOn(member: Member, probe: Probe, words: string): Promise<[string, string] | undefined> {
  const { access } = probe.cluster;
  const node = nodeOf(probe, member);
  if (node === undefined || access.endpoints) return undefined;
  return [member.id, etcdctlOverSsh(await openClient(otherHost(probe, node), access), access, words)];
}

/** Finds out whether history takes the space in the databases, if they are near their quota. */
export async function readContents(
  { client, cluster }: ClusterView,
  nodes: readonly NodeState[],
): Promise<Pick<Situation, 'isCompacted'>> {
  const { sizeBytes, quotaBytes } = spaceOf(cluster.members, nodes);
  if (!isNearQuota(sizeBytes, quotaBytes)) return {};
  const isFull = cluster.alarms.some(({ kind }) => kind === 'NOSPACE');
  return { isCompacted: await orNothing(() => isCompacted(client, revisionOf(cluster), isFull)) };
}
