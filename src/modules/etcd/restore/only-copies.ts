// Finds the data that exist only on the disks of nodes on which the platform may delete them, or whose members leave.
import { posix } from 'node:path';
import type { Probe } from '../../../core/host.ts';
import { otherHost } from '../../../etcd/client/client.ts';
import { snapshotHolder } from '../../../etcd/client/snapshot/copy.ts';
import {
  compareDatabases,
  databaseIn,
  isLeftByFailedJoin,
  readDatabaseOn,
} from '../../../etcd/client/stored-database.ts';
import { readKnownCluster } from '../../../etcd/client/survey/evidence.ts';
import { readInstallation } from '../../../etcd/client/survey/member-data.ts';
import { readServing } from '../../../etcd/client/survey/serving.ts';
import { revisionOf } from '../../../etcd/model/cluster.ts';
import { isCovered, keepsQuorumOf } from '../../../etcd/model/database/compare.ts';
import type { Database } from '../../../etcd/model/database/database.ts';
import { EMPTY_REVISION } from '../../../etcd/model/survey/clusters.ts';
import { valueIfRead } from '../../../etcd/model/value-or-reason.ts';
import { readCommand } from '../../../host/read-command.ts';

export interface OnlyCopy {
  readonly host: string;
  readonly dataDir: string;
  readonly bytes: number;
  /** Set if the database is damaged: the name for a copy of the whole directory, which is the same for the same data. */
  readonly damagedName?: string | undefined;
}

export interface Search {
  readonly dataDirs: ReadonlyMap<string, string>;
  /** The directory with the copies that were saved earlier. */
  readonly directory: string;
  /** A snapshot whose data need no copy, or an empty string. */
  readonly snapshot: string;
  /** The ID of a running cluster, or an empty string. Data that it has need no copy. */
  readonly clusterId: string;
  /** True if the members on these hosts are being removed. That must not depend on a disk that cannot be read, unless it may hold unsaved data. */
  readonly leaving: boolean;
  /** A host that stays. If there is one, only the earlier copies that it has count. */
  readonly keeper: string | undefined;
}

/** Only the latest copies are compared, because older ones belong to earlier restores. */
const MAX_COPIES = 6;

/** Returns as few hosts as possible whose data, together with the existing copies, include those of all hosts. */
export async function findOnlyCopies(probe: Probe, search: Search): Promise<readonly OnlyCopy[]> {
  const read = [...search.dataDirs].map(([host, dataDir]) => readEndangered(otherHost(probe, host), dataDir, search));
  const endangered = (await Promise.all(read)).filter(data => data !== undefined);
  if (endangered.length === 0) return [];
  const snapshot = await readSnapshot(probe, search.snapshot);
  const chosen: Endangered[] = [];
  for (const data of endangered.toSorted((a, b) => (b.database?.revision ?? 0) - (a.database?.revision ?? 0))) {
    const others = [snapshot, ...chosen.map(({ database }) => database)];
    if (!(await hasCopy(otherHost(probe, search.keeper ?? data.copy.host), data, others, search.directory)))
      chosen.push(data);
  }
  return chosen.map(({ copy }) => copy);
}

interface Endangered {
  readonly copy: OnlyCopy;
  /** Undefined if it cannot be read. */
  readonly database: Database | undefined;
}

async function readEndangered(host: Probe, dataDir: string, search: Search): Promise<Endangered | undefined> {
  const { provisioner } = host.platform;
  const { clusterId, leaving } = search;
  if (!provisioner && !leaving) return undefined;
  const path = databaseIn(dataDir);
  const { code, stdout } = await host.read(readCommand(['stat', '--format=%s %Y', '--', path]));
  if (code !== 0) return undefined;
  const places = [path, `${dataDir}.aside/`];
  const threats = await Promise.all(places.map(place => provisioner?.whyMayDelete(host, place)));
  // The node of a member that has left may well be installed anew, against which no exclude list helps.
  if (!leaving && threats.every(why => why === undefined)) return undefined;
  const [bytes = 0, modified = 0] = stdout.split(' ').map(Number);
  const database = valueIfRead(await readDatabaseOn(host, path));
  const { unsavedHosts = [] } = await readKnownCluster(host, host.cluster.access);
  if (database ? await holdsNothing(database) : leaving && !unsavedHosts.includes(host.name)) return undefined;
  if (await isCoveredByQuorum(host, dataDir, database, clusterId)) return undefined;
  if (!database && (await isLeftByFailedJoin(host, dataDir))) return undefined;
  const damagedName = database ? undefined : `damaged-${host.name}-${modified}`;
  return { copy: { host: host.name, dataDir, bytes, damagedName }, database };
}

async function holdsNothing(database: Database): Promise<boolean> {
  return database.revision <= EMPTY_REVISION && (await database.accounts()).records.size === 0;
}

/**
 * True if the serving cluster has got rid of this member only with a quorum, or still has it. It then has every write that the
 * member has acknowledged, unless the comparison shows that it has lost some since.
 */
async function isCoveredByQuorum(
  host: Probe,
  dataDir: string,
  database: Database | undefined,
  clusterId: string,
): Promise<boolean> {
  if (clusterId === '') return false;
  const installation = await readInstallation(host, { dataDir, walDir: posix.join(dataDir, 'member/wal') });
  const owner = valueIfRead(installation)?.data;
  if (owner?.clusterId !== clusterId) return false;
  if (!database) return true;
  const view = valueIfRead(await readServing(host, host.cluster.access));
  if (!view) return false;
  const hasRecordedRemoval = database.removedIds.includes(owner.memberId);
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
  { copy, database }: Endangered,
  others: readonly (Database | undefined)[],
  directory: string,
): Promise<boolean> {
  for (const other of others) if (database && other && (await covers(other, database))) return true;
  const names = (await host.read(readCommand(['ls', '-t', '-1', '--', directory]))).stdout.split('\n');
  if (!database) return names.includes(copy.damagedName ?? '');
  for (const name of names.filter(one => one.startsWith('etcd-')).slice(0, MAX_COPIES)) {
    const saved = valueIfRead(await readDatabaseOn(host, posix.join(directory, name)));
    if (saved && (await covers(saved, database))) return true;
  }
  return false;
}

async function covers(copy: Database, data: Database): Promise<boolean> {
  return isCovered(await compareDatabases({ value: data }, { value: copy }));
}
