import { posix } from 'node:path';
import type { ClusterAccess } from '../../core/cluster.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { type Client, describeFailure, openClient } from '../../etcd/client/client.ts';
import { readLock } from '../../etcd/client/lock/key.ts';
import { readStatus } from '../../etcd/client/reads.ts';
import { databaseStatus } from '../../etcd/client/snapshot/check.ts';
import type { MemberStatus } from '../../etcd/model/cluster.ts';
import { COPY_STATUS, readCommand } from '../../host/read-command.ts';

/** etcdctl waits forever for a database that a running etcd has locked. */
const READ_LIMIT_MS = 10_000;

/** The last revision in the data of a member, whether its etcd runs or not; -1 if that is unknown. */
export async function readDataRevision(probe: Probe, access: ClusterAccess, dataDir: string): Promise<number> {
  const path = posix.join(dataDir, 'member/snap/db');
  try {
    const client = await openClient(probe, access);
    const status = await readStatus(client, client.endpoints);
    if ('value' in status) return await withoutLock(client, status.value);
    const read = (argv: readonly string[]) => probe.read(readCommand(argv, { timeoutMs: READ_LIMIT_MS }));
    const readCopy = async ([tool = '']: readonly string[]) => await read(['sh', '-c', COPY_STATUS, 'sh', path, tool]);
    // Try the copy first: if etcd has locked the database, reading it directly only ends with the timeout.
    const found = (await databaseStatus(client, path, readCopy)) ?? (await databaseStatus(client, path, read));
    return found?.revision ?? -1;
  } catch (error) {
    if (error instanceof Failure && error.code !== 'unreachable' && error.code !== 'interrupted') return -1;
    throw error;
  }
}

/** A run that may change members writes its lock before its first task, which makes no data newer. Without a leader there is none. */
async function withoutLock(client: Client, { revision, leaderId }: MemberStatus): Promise<number> {
  if (leaderId === undefined) return revision;
  try {
    const lock = await readLock(client);
    return lock?.holder && lock.modRevision === revision ? revision - 1 : revision;
  } catch (error) {
    describeFailure(error);
    return revision;
  }
}
