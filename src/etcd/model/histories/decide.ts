// Only the administrator chooses between two histories of the same data. `status`, the preconditions and the guards all
// learn of that choice from the survey.
import type { MissingWrites } from '../database/compare.ts';
import type { FoundCluster } from '../survey/clusters.ts';

/** One of several clusters that have the same past. */
export interface History {
  readonly cluster: FoundCluster;
  /** The host with its newest data. */
  readonly newestHost: string;
  /** The writes that would be lost with it. They describe it, and decide nothing. */
  readonly ownWrites: MissingWrites;
  readonly fate: 'kept' | 'given-up' | 'undecided';
}

export interface Candidate extends Omit<History, 'fate'> {
  /** The members whose data were found. */
  readonly ownerIds: readonly string[];
}

/** The administrator's last use of `status --accept`. */
export interface Acceptance {
  readonly atMs: number;
  readonly clusterId: string;
  readonly givenUpIds: readonly string[];
  readonly keptHosts: readonly string[];
}

export function decideBetween(candidates: readonly Candidate[], acceptance: Acceptance | undefined): History[] {
  const wanted = candidates.filter(one => !acceptance || !isGivenUp(one, candidates, acceptance));
  const fateOf = (candidate: Candidate): History['fate'] => {
    if (!wanted.includes(candidate)) return wanted.length > 0 ? 'given-up' : 'undecided';
    return wanted.length === 1 ? 'kept' : 'undecided';
  };
  return candidates.map(candidate => {
    const { cluster, newestHost, ownWrites } = candidate;
    return { cluster, newestHost, ownWrites, fate: fateOf(candidate) };
  });
}

/** A choice covers only what existed when it was made. An `--accept` of last year says nothing about today's recovery. */
function isGivenUp(candidate: Candidate, all: readonly Candidate[], acceptance: Acceptance): boolean {
  const { id, hosts, createdMs } = candidate.cluster;
  // Members that were each restored with `--data-dir` alone all have the same IDs.
  if (hosts.some(host => acceptance.keptHosts.includes(host))) return false;
  if (createdMs !== undefined && createdMs > acceptance.atMs) return false;
  if (candidate.ownerIds.some(ownerId => acceptance.givenUpIds.includes(ownerId))) return true;
  // The members of another cluster may have been off when this one was accepted.
  const isAcceptedThere = all.some(({ cluster }) => cluster.id === acceptance.clusterId);
  return isAcceptedThere && id !== acceptance.clusterId && createdMs !== undefined;
}

export const keptHistory = (histories: readonly History[] = []): History | undefined =>
  histories.find(({ fate }) => fate === 'kept');

/** Returns the histories that lose to the one which is kept. */
export const losingHistories = (histories: readonly History[] = []): readonly History[] =>
  keptHistory(histories) ? histories.filter(({ fate }) => fate !== 'kept') : [];

/**
 * Returns the histories that have lost, and whose etcd has to be stopped. Beside a serving member that has dropped them, the
 * members of the same cluster exit by themselves.
 */
export function runningLosers(histories: readonly History[] = []): readonly History[] {
  const kept = keptHistory(histories)?.cluster;
  const exits = ({ id, servingHosts }: FoundCluster): boolean =>
    id === kept?.id && kept.servingHosts.length > 0 && servingHosts.length === 0;
  return losingHistories(histories).filter(({ cluster }) => cluster.isRunning && !exits(cluster));
}

export const losingHosts = (histories: readonly History[] = []): readonly string[] =>
  losingHistories(histories).flatMap(({ cluster }) => cluster.hosts);

export const undecidedHistories = (histories: readonly History[] = []): readonly History[] =>
  histories.filter(({ fate }) => fate === 'undecided');
