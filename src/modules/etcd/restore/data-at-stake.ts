// Finds the data that a restore would discard, by comparing the snapshot with the data on every host that answers.

import type { Probe } from '../../../core/host.ts';
import { otherHost } from '../../../etcd/client/client.ts';
import { readDataOn } from '../../../etcd/client/restart/next-start.ts';
import { snapshotHolder } from '../../../etcd/client/snapshot/copy.ts';
import { compareDatabases, isLeftByFailedJoin, readDatabaseOn } from '../../../etcd/client/stored-database.ts';
import type { MissingWrites } from '../../../etcd/model/database/compare.ts';
import type { Database } from '../../../etcd/model/database/database.ts';
import { type ValueOrReason, valueIfRead } from '../../../etcd/model/value-or-reason.ts';
import { dataDirOf, type Params, type Result } from './restore-plan-schema.ts';

type HeldData = Params['data'][number];

type Compared = Pick<Params, 'site' | 'snapshot' | 'earlier'>;

export type DataAtStake = Pick<Result, 'newer_node' | 'newer_data' | 'conflict'>;

export const NOTHING_AT_STAKE: DataAtStake = { newer_node: '', newer_data: '', conflict: '' };

/** Finds the host with the highest revision among those whose data the snapshot does not cover. */
export async function findDataAtStake(probe: Probe, given: Compared, held: readonly HeldData[]): Promise<DataAtStake> {
  const { path } = given.snapshot;
  const copy = readDatabaseOn(await snapshotHolder(probe, path), path);
  const withData = held.filter(({ written_at }) => written_at !== '').toSorted((a, b) => b.revision - a.revision);
  const comparisons = withData.map(data => compareHost(otherHost(probe, data.host), data, copy, given));
  const [, ...found] = await Promise.all([copy, ...comparisons]);
  return found.find(one => one !== undefined) ?? NOTHING_AT_STAKE;
}

async function compareHost(
  host: Probe,
  held: HeldData,
  readingCopy: Promise<ValueOrReason<Database>>,
  given: Compared,
): Promise<DataAtStake | undefined> {
  const { site, snapshot, earlier } = given;
  const data = await readDataOn(host, dataDirOf(site, host.name));
  if ('why' in data && (await isLeftByFailedJoin(host, dataDirOf(site, host.name)))) return undefined;
  const copy = await readingCopy;
  // An interrupted restore has given the data of this snapshot other members.
  const isSameCluster = earlier.record.sha256 === snapshot.sha256 || undefined;
  const lacking = describeLacking(await compareDatabases(data, copy, { dataRevision: held.revision, isSameCluster }));
  if (lacking === undefined) return undefined;
  const revision = Math.max(held.revision, valueIfRead(data)?.revision ?? 0);
  const newer_data = `${revision > 0 ? `revision ${revision}, ` : ''}written ${held.written_at}`;
  const sides = `${newer_data}${membersIn(data)}. The snapshot ends at revision ${snapshot.revision}${membersIn(copy)}`;
  return { newer_node: host.name, newer_data, conflict: `${host.name} holds ${lacking}: ${sides}` };
}

function describeLacking(missing: MissingWrites): string | undefined {
  if (missing.isOtherHistory) return 'data of another history than the snapshot';
  if (missing.kind === 'none') return undefined;
  if (missing.kind === 'unknown') return `data that may be newer than the snapshot (${missing.why})`;
  if (missing.areAccounts) return `newer users or roles than the snapshot (${missing.lastKey})`;
  return 'newer data than the snapshot';
}

function membersIn(database: ValueOrReason<Database>): string {
  const members = 'value' in database ? database.value.members : [];
  return members.length === 0
    ? ''
    : `, with the members ${members.map(({ name, id }) => `${name} (${id})`.trim()).join(', ')}`;
}
