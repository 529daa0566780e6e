// Decides between two histories of the same data. `status`, the preconditions and the guards all get this decision from
// the survey.
import type { MissingWrites } from '../database/compare.ts';
import { quorumOf } from '../quorum-status.ts';
import type { FoundCluster } from '../survey/clusters.ts';

/** One of several clusters that have the same past. */
export interface History {
  readonly cluster: FoundCluster;
  /** The host with its newest data. */
  readonly newestHost: string;
  /** The writes that would be lost with it. */
  readonly ownWrites: MissingWrites;
  /**
   * - `kept`: it has every write of the others, or the administrator has chosen it.
   * - `covered`: the history that is kept has all its writes.
   * - `given-up`: the administrator has chosen another.
   * - `undecided`: only the administrator can choose.
   */
  readonly fate: 'kept' | 'covered' | 'given-up' | 'undecided';
}

export interface Candidate extends Pick<History, 'cluster' | 'newestHost'> {
  /** The members whose data were found. */
  readonly ownerIds: readonly string[];
  /** The number of voters that it lists. */
  readonly voters: number;
  /** Its writes that each other candidate lacks, by the `newestHost` of that candidate. */
  readonly missingFrom: ReadonlyMap<string, MissingWrites>;
}

/** The administrator's last use of `status --accept`. */
export interface Acceptance {
  readonly atMs: number;
  readonly clusterId: string;
  readonly givenUpIds: readonly string[];
}

const NONE: MissingWrites = { kind: 'none' };

export function decideBetween(candidates: readonly Candidate[], acceptance: Acceptance | undefined): History[] {
  const wanted = candidates.filter(one => !acceptance || !isGivenUp(one, candidates, acceptance));
  const open = wanted.length > 0 ? wanted : candidates;
  const complete = open.filter(copy => open.every(data => missingFrom(copy, data).kind === 'none'));
  const [kept] = complete.toSorted(leastDisruptiveFirst);

  return candidates.map(candidate => {
    const { cluster, newestHost } = candidate;
    const rivals = kept && kept !== candidate ? [kept] : candidates;
    const ownWrites = mostCertain(rivals.map(rival => missingFrom(rival, candidate)));
    const fate = (): History['fate'] => {
      if (candidate === kept) return 'kept';
      if (!open.includes(candidate)) return 'given-up';
      return kept ? 'covered' : 'undecided';
    };
    return { cluster, newestHost, ownWrites, fate: fate() };
  });
}

const missingFrom = (copy: Candidate, data: Candidate): MissingWrites => data.missingFrom.get(copy.newestHost) ?? NONE;

const mostCertain = (results: readonly MissingWrites[]): MissingWrites =>
  results.find(({ kind }) => kind === 'some') ?? results.find(({ kind }) => kind === 'unknown') ?? NONE;

/** A choice covers only what existed when it was made. An `--accept` of last year says nothing about today's recovery. */
function isGivenUp(candidate: Candidate, all: readonly Candidate[], acceptance: Acceptance): boolean {
  const { id, createdMs } = candidate.cluster;
  if (createdMs !== undefined && createdMs > acceptance.atMs) return false;
  if (candidate.ownerIds.some(ownerId => acceptance.givenUpIds.includes(ownerId))) return true;
  // The members of another cluster may have been off when this one was accepted.
  const isAcceptedThere = all.some(({ cluster }) => cluster.id === acceptance.clusterId);
  return isAcceptedThere && id !== acceptance.clusterId && createdMs !== undefined;
}

/** Among histories with the same writes, the one that serves stays, or else one that could. */
function leastDisruptiveFirst(a: Candidate, b: Candidate): number {
  const serves = ({ cluster }: Candidate): number => Math.sign(cluster.servingHosts.length);
  const couldServe = ({ ownerIds, voters }: Candidate): number => Number(ownerIds.length >= quorumOf(voters));
  return serves(b) - serves(a) || couldServe(b) - couldServe(a) || b.ownerIds.length - a.ownerIds.length;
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
