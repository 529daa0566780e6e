// Finds out whether a host holds data that a snapshot lacks. A restore and the plan of `status` both ask this.

import type { Probe } from '../../../core/host.ts';
import type { Database } from '../../model/database/database.ts';
import { EMPTY_REVISION } from '../../model/survey/clusters.ts';
import type { ValueOrReason } from '../../model/value-or-reason.ts';
import { findDeletedDatabase } from '../restart/next-start.ts';
import { databaseIn, readCoverage, readDatabaseOn, readNewerAccounts } from '../stored-database.ts';
import { readKnownCluster } from '../survey/evidence.ts';

/** The data that a restore of the snapshot would discard on a host. */
export type Surplus =
  | { readonly kind: 'none' }
  | { readonly kind: 'newer' | 'other-history'; readonly revision: number }
  | { readonly kind: 'accounts'; readonly revision: number; readonly accounts: readonly string[] };

interface SurplusContext {
  /** The revision that the host reports. A running etcd writes its latest changes to the database with a short delay. */
  readonly reportedRevision: number;
  readonly snapshotRevision: number;
  /** True if a recorded restore explains why the two databases have different members. */
  readonly isRestored: boolean;
}

/** Compares the database of the probe's host with the snapshot `copy`, by their contents. */
export async function findSurplus(
  host: Probe,
  data: ValueOrReason<Database>,
  copy: ValueOrReason<Database>,
  { reportedRevision, snapshotRevision, isRestored }: SurplusContext,
): Promise<ValueOrReason<Surplus>> {
  if ('why' in data) return data;
  if ('why' in copy) return copy;
  const { identity } = await readKnownCluster(host, host.cluster.access);
  const coverage = await readCoverage(data.value, copy.value, { identityRevision: identity?.revision, isRestored });
  if ('why' in coverage) return coverage;
  if ('revision' in coverage.value) return { value: coverage.value };
  const { revision } = data.value;
  if (reportedRevision > Math.max(revision, snapshotRevision, EMPTY_REVISION))
    return { value: { kind: 'newer', revision: reportedRevision } };
  const accounts = await readNewerAccounts(data.value, copy.value);
  if ('why' in accounts) return accounts;
  return {
    value: accounts.value.length > 0 ? { kind: 'accounts', revision, accounts: accounts.value } : { kind: 'none' },
  };
}

/** Reads a member's database, also if it was deleted while its etcd runs. */
export async function readDataOn(host: Probe, dataDir: string): Promise<ValueOrReason<Database>> {
  const inPlace = await readDatabaseOn(host, databaseIn(dataDir));
  const isMissing = 'why' in inPlace && inPlace.why.includes('No such file');
  const deleted = isMissing ? await findDeletedDatabase(host) : undefined;
  return deleted === undefined ? inPlace : await readDatabaseOn(host, deleted);
}
