// Finds the data that exist only on the disks of nodes on which the platform may delete them, or whose members leave.
import { posix } from 'node:path';
import type { Probe } from '../../../core/host.ts';
import { readCommand } from '../../../host/read-command.ts';
import { revisionOf } from '../../model/cluster.ts';
import { isCovered, keepsQuorumOf } from '../../model/database/compare.ts';
import type { Database } from '../../model/database/database.ts';
import { EMPTY_REVISION } from '../../model/survey/clusters.ts';
import { valueIfRead } from '../../model/value-or-reason.ts';
import { otherHost } from '../client.ts';
import { snapshotHolder } from '../snapshot/copy.ts';
import { compareDatabases, databaseIn, isLeftByFailedJoin, readDatabaseOn } from '../stored-database.ts';
import type { DatabaseFile } from './databases.ts';
import { readInstallation } from './member-data.ts';
import { readServing } from './serving.ts';

/** A database that is about to be given up. */
export interface Candidate extends DatabaseFile {
  readonly host: string;
  /** What a damaged database counts as: data to keep, data that a quorum of its own cluster has, or nothing. */
  readonly ifDamaged: 'keep' | 'keep-if-foreign' | 'ignore';
}

export interface OnlyCopy extends Candidate {
  /** Set if the database is damaged: the name for a copy of the whole directory, which is the same for the same data. */
  readonly damagedName?: string | undefined;
}

/** Where the data may exist too. */
export interface OtherCopies {
  /** The directories with the copies that were saved earlier. */
  readonly directories: readonly string[];
  /** The host from which those directories are read. By default, it is the one with the data. */
  readonly keeper?: string | undefined;
  /** A snapshot whose data need no copy, or an empty string. */
  readonly snapshot: string;
  /** The ID of a running cluster, or an empty string. Data that it has need no copy. */
  readonly clusterId: string;
}

/** Only the latest copies are compared, because older ones belong to earlier restores. */
const MAX_COPIES = 6;

/** The folder `member` of a database, which may have another name by now. */
export const memberFolderOf = ({ path }: DatabaseFile): string => posix.join(path, '../..');

/** Returns as few databases as possible that, together with the existing copies, have the data of all candidates. */
export async function findOnlyCopies(
  probe: Probe,
  candidates: readonly Candidate[],
  existing: OtherCopies,
): Promise<readonly OnlyCopy[]> {
  const read = candidates.map(one => readEndangered(otherHost(probe, one.host), one, existing.clusterId));
  const endangered = (await Promise.all(read)).filter(data => data !== undefined);
  if (endangered.length === 0) return [];
  const snapshot = await readSnapshot(probe, existing.snapshot);
  const chosen: Endangered[] = [];
  for (const data of endangered.toSorted((a, b) => (b.database?.revision ?? 0) - (a.database?.revision ?? 0))) {
    const others = [snapshot, ...chosen.map(({ database }) => database)];
    const keeper = otherHost(probe, existing.keeper ?? data.copy.host);
    if (!(await hasCopy(keeper, data, others, existing.directories))) chosen.push(data);
  }
  return chosen.map(({ copy }) => copy);
}

interface Endangered {
  readonly copy: OnlyCopy;
  /** Undefined if it cannot be read. */
  readonly database: Database | undefined;
}

async function readEndangered(host: Probe, candidate: Candidate, clusterId: string): Promise<Endangered | undefined> {
  const database = valueIfRead(await readDatabaseOn(host, candidate.path));
  if (database) {
    if (await holdsNothing(database)) return undefined;
    const memberId = await readMemberIdIn(clusterId, host, candidate);
    const isKept = memberId !== undefined && (await isCoveredByQuorum(host, memberId, database));
    return isKept ? undefined : { copy: candidate, database };
  }
  const { ifDamaged, modifiedS } = candidate;
  if (ifDamaged === 'ignore') return undefined;
  if (ifDamaged === 'keep-if-foreign' && (await readMemberIdIn(clusterId, host, candidate))) return undefined;
  if (await isLeftByFailedJoin(host, posix.dirname(memberFolderOf(candidate)))) return undefined;
  return { copy: { ...candidate, damagedName: `damaged-${host.name}-${modifiedS}` }, database };
}

async function holdsNothing(database: Database): Promise<boolean> {
  return database.revision <= EMPTY_REVISION && (await database.accounts()).records.size === 0;
}

/** Returns the member whose data these are, if it belongs or has belonged to this cluster. */
async function readMemberIdIn(clusterId: string, host: Probe, file: DatabaseFile): Promise<string | undefined> {
  if (clusterId === '') return undefined;
  const folder = memberFolderOf(file);
  const paths = { dataDir: posix.dirname(folder), walDir: posix.join(folder, 'wal') };
  const owner = valueIfRead(await readInstallation(host, paths))?.data;
  return owner?.clusterId === clusterId ? owner.memberId : undefined;
}

/**
 * True if the serving cluster has got rid of this member only with a quorum, or still has it. It then has every write that the
 * member has acknowledged, unless the comparison shows that it has lost some since.
 */
async function isCoveredByQuorum(host: Probe, memberId: string, database: Database): Promise<boolean> {
  const view = valueIfRead(await readServing(host, host.cluster.access));
  if (!view) return false;
  const hasRecordedRemoval = database.removedIds.includes(memberId);
  if (!hasRecordedRemoval && !keepsQuorumOf(database, view.cluster)) return false;
  const serving = otherHost(host, view.client.probe.name);
  const ofServing = await readInstallation(serving);
  const copy = 'why' in ofServing ? ofServing : await readDatabaseOn(serving, databaseIn(ofServing.value.dataDir));
  const missing = await compareDatabases({ value: database }, copy, { copyRevision: revisionOf(view.cluster) });
  return hasRecordedRemoval ? missing.kind !== 'some' : missing.kind === 'none';
}

async function readSnapshot(probe: Probe, path: string): Promise<Database | undefined> {
  return path === '' ? undefined : valueIfRead(await readDatabaseOn(await snapshotHolder(probe, path), path));
}

async function hasCopy(
  host: Probe,
  data: Endangered,
  others: readonly (Database | undefined)[],
  directories: readonly string[],
): Promise<boolean> {
  const { database } = data;
  for (const other of others) if (database && other && (await covers(other, database))) return true;
  for (const directory of directories) {
    if (!(await hasCopyIn(directory, host, data))) continue;
    if ((await host.platform.provisioner?.whyMayDelete(host, `${directory}/`)) === undefined) return true;
  }
  return false;
}

async function hasCopyIn(directory: string, host: Probe, { copy, database }: Endangered): Promise<boolean> {
  const names = (await host.read(readCommand(['ls', '-t', '-1', '--', directory]))).stdout.split('\n');
  if (!database) return names.includes(copy.damagedName ?? '');
  const latest = (prefix: string) => names.filter(name => name.startsWith(prefix)).slice(0, MAX_COPIES);
  for (const name of new Set([...latest(`etcd-${copy.host}-`), ...latest('etcd-')])) {
    const saved = valueIfRead(await readDatabaseOn(host, posix.join(directory, name)));
    if (saved && (await covers(saved, database))) return true;
  }
  return false;
}

async function covers(copy: Database, data: Database): Promise<boolean> {
  return isCovered(await compareDatabases({ value: data }, { value: copy }));
}
