import type { ClusterAccess } from '../../core/cluster.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { type Client, openClient } from '../../etcd/client/client.ts';
import { readLock } from '../../etcd/client/lock/key.ts';
import { readStatus } from '../../etcd/client/reads.ts';
import { databaseIn, isLeftByFailedJoin, readDatabaseOn } from '../../etcd/client/stored-database.ts';
import type { MemberStatus } from '../../etcd/model/cluster.ts';
import { valueIfRead } from '../../etcd/model/value-or-reason.ts';

/** Reads the latest revision in a member's data, whether or not its etcd is running. Returns -1 if it is unknown. */
export async function readDataRevision(probe: Probe, access: ClusterAccess, dataDir: string): Promise<number> {
  try {
    const client = await openClient(probe, access);
    const status = await readStatus(client, client.endpoints);
    if ('value' in status) return await withoutLock(client, status.value);
  } catch (error) {
    if (!(error instanceof Failure) || error.code === 'unreachable' || error.code === 'interrupted') throw error;
  }
  const database = valueIfRead(await readDatabaseOn(probe, databaseIn(dataDir)));
  return database?.revision ?? ((await isLeftByFailedJoin(probe, dataDir)) ? 0 : -1);
}

/**
 * Returns the member's revision without counting the write of quorate's own lock, which a run takes before its first
 * task. No lock can be written without a leader.
 */
async function withoutLock(client: Client, { revision, leaderId }: MemberStatus): Promise<number> {
  if (leaderId === undefined) return revision;
  const lock = await orNothing(() => readLock(client));
  return lock?.holder && lock.modRevision === revision ? revision - 1 : revision;
}
