// Finds the data that a restore would discard, by comparing the snapshot with the data on every host that answers.

import type { Probe } from '../../../core/host.ts';
import { otherHost } from '../../../etcd/client/client.ts';
import { findDeletedDatabase } from '../../../etcd/client/restart/next-start.ts';
import { snapshotHolder } from '../../../etcd/client/snapshot/copy.ts';
import { databaseIn, readCoverage, readDatabaseOn, readNewerAccounts } from '../../../etcd/client/stored-database.ts';
import { readKnownCluster } from '../../../etcd/client/survey/evidence.ts';
import type { Answer } from '../../../etcd/model/answer.ts';
import type { Database } from '../../../etcd/model/database/database.ts';
import { EMPTY_REVISION } from '../../../etcd/model/survey/clusters.ts';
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
  readingCopy: Promise<Answer<Database>>,
  given: Compared,
): Promise<DataAtStake | undefined> {
  const { site, snapshot, earlier } = given;
  const data = await readDataOn(host, dataDirOf(site, host.name));
  const copy = await readingCopy;
  const atStake = (relation: string, revision: number): DataAtStake => {
    const newer_data = `${revision > 0 ? `revision ${revision}, ` : ''}written ${held.written_at}`;
    const sides = `${newer_data}${membersIn(data)}. The snapshot ends at revision ${snapshot.revision}${membersIn(copy)}`;
    return { newer_node: host.name, newer_data, conflict: `${host.name} holds ${relation}: ${sides}` };
  };
  const unreadable = (why: string) => atStake(`data that may be newer than the snapshot (${why})`, held.revision);
  if ('why' in data) return unreadable(data.why);
  if ('why' in copy) return unreadable(copy.why);

  const { identity } = await readKnownCluster(host, host.cluster.access);
  const isRestored = earlier.record.sha256 === snapshot.sha256 || earlier.record.fenced.includes(host.name);
  const coverage = await readCoverage(data.value, copy.value, { identityRevision: identity?.revision, isRestored });
  if ('why' in coverage) return unreadable(coverage.why);
  const { value } = coverage;
  if (value.kind === 'other-history') return atStake('data of another history than the snapshot', value.revision);
  if (value.kind === 'newer') return atStake('newer data than the snapshot', value.revision);
  // Check the host's reported revision too, because a running etcd writes its latest changes to the database with a
  // short delay.
  const isAhead = held.revision > Math.max(data.value.revision, snapshot.revision, EMPTY_REVISION);
  if (isAhead) return atStake('newer data than the snapshot', held.revision);
  const accounts = await readNewerAccounts(data.value, copy.value);
  if ('why' in accounts) return unreadable(accounts.why);
  if (accounts.value.length === 0) return undefined;
  return atStake(`newer users or roles than the snapshot (${firstFew(accounts.value)})`, data.value.revision);
}

/** Reads a member's database, also if it was deleted while its etcd runs. */
async function readDataOn(host: Probe, dataDir: string): Promise<Answer<Database>> {
  const inPlace = await readDatabaseOn(host, databaseIn(dataDir));
  const isMissing = 'why' in inPlace && inPlace.why.includes('No such file');
  const deleted = isMissing ? await findDeletedDatabase(host) : undefined;
  return deleted === undefined ? inPlace : await readDatabaseOn(host, deleted);
}

const MOST_NAMED = 8;

function firstFew(labels: readonly string[]): string {
  const named = labels.slice(0, MOST_NAMED).join(', ');
  return labels.length > MOST_NAMED ? `${named} and ${labels.length - MOST_NAMED} more` : named;
}

function membersIn(database: Answer<Database>): string {
  const members = 'value' in database ? database.value.members : [];
  return members.length === 0
    ? ''
    : `, with the members ${members.map(({ name, id }) => `${name} (${id})`.trim()).join(', ')}`;
}
