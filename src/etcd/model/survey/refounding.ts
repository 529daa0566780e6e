// Members that start without data can bootstrap their cluster again ("refounding"). It gets the same IDs as before and
// appears healthy, so only the age and the contents of the data reveal the loss.

import { quorumOf } from '../quorum-status.ts';
import type { ValueOrReason } from '../value-or-reason.ts';
import type { MemberData } from './host.ts';

/** The initial members of a new installation are assumed to start within this time. */
const INSTALLATION_MS = 10 * 60_000;

export interface HostData {
  readonly name: string;
  /** The result of reading the host's member data. Its value is undefined if the data directory is empty. */
  readonly data: ValueOrReason<MemberData | undefined>;
  /** True if these data are proven to hold no keys. */
  readonly holdsNothing: boolean;
  /** True if these data have a later revision than the serving cluster, which a slow installation does not explain. */
  readonly isAhead?: boolean;
}

/** The recorded history of the cluster. */
export interface RecordedHistory {
  /** The times at which the cluster was seen to hold data. */
  readonly sightingsMs: readonly number[];
  /** When the cluster was last accepted, restored or verified. A bootstrap before this time is not reported. */
  readonly settledMs: number;
}

export interface Refounding {
  /** The hosts whose members started empty. */
  readonly founders: readonly string[];
  /** It is unknown if only the contents of the data show the loss. The founders may then have been restored by hand. */
  readonly foundedMs: number | undefined;
  /** The hosts that still have data from before the new bootstrap, the most recently written first. */
  readonly survivors: readonly string[];
  /** The hosts that could not be read, and so may still have the old data. */
  readonly unreadable: readonly string[];
  /**
   * False if the only evidence of a new bootstrap is the age of the surviving data. An unusually slow installation
   * looks the same.
   */
  readonly isProven: boolean;
}

interface DatedData {
  readonly name: string;
  readonly createdMs: number;
  readonly writtenMs: number;
  readonly isFounder: boolean;
  readonly holdsNothing: boolean;
}

/**
 * Detects that a quorum of the `voters` started empty after the cluster had already held data. Returns undefined
 * otherwise.
 */
export function findRefounding(
  hosts: readonly HostData[],
  voters: number,
  past: RecordedHistory,
): Refounding | undefined {
  const dated = hosts.flatMap(datedData).toSorted((a, b) => b.createdMs - a.createdMs);
  // An initial member that joins its peers late receives their data. So data are lost only if a quorum of members is
  // empty at the same time.
  const foundedMs = dated.filter(({ isFounder }) => isFounder)[quorumOf(voters) - 1]?.createdMs;
  if (foundedMs === undefined || foundedMs <= past.settledMs) return undefined;

  const older = dated.filter(({ createdMs, holdsNothing }) => createdMs < foundedMs && !holdsNothing);
  // A member whose last write predates the bootstrap cannot have taken part in it, which proves that the cluster
  // existed before.
  const proofsMs = [...past.sightingsMs, ...older.map(({ writtenMs }) => writtenMs)].filter(atMs => atMs < foundedMs);
  const isProven = proofsMs.length > 0;
  const lastOldMs = isProven ? Math.max(...proofsMs) : foundedMs - INSTALLATION_MS;
  const ahead = hosts.filter(({ isAhead }) => isAhead).map(({ name }) => name);
  const survivors = older.filter(({ name, createdMs }) => createdMs <= lastOldMs || ahead.includes(name));
  if (!isProven && survivors.length === 0) return undefined;

  const founders = dated.filter(one => one.isFounder && !survivors.includes(one));
  return {
    founders: hosts.map(({ name }) => name).filter(name => founders.some(founder => founder.name === name)),
    foundedMs: Math.min(...founders.map(({ createdMs }) => createdMs)),
    survivors: survivors.toSorted((a, b) => b.writtenMs - a.writtenMs).map(({ name }) => name),
    unreadable: hosts.filter(({ data }) => 'why' in data).map(({ name }) => name),
    isProven,
  };
}

/**
 * Adds what the contents of the data show to what their ages show. `lacking` has, for each stopped member that was
 * compared, the hosts that serve without its data.
 */
export function withComparisons(
  byAge: Refounding | undefined,
  lacking: ReadonlyMap<string, readonly string[]>,
): Refounding | undefined {
  const lost = [...lacking].filter(([, peers]) => peers.length > 0);
  if (lost.length === 0) return byAge;
  const founders = [...new Set(lost.flatMap(([, peers]) => peers))];
  const survivors = [...new Set([...(byAge?.survivors ?? []), ...lost.map(([host]) => host)])];
  return { founders, foundedMs: byAge?.foundedMs, survivors, unreadable: byAge?.unreadable ?? [], isProven: true };
}

/** Describes the founders if the time and the manner of their start are unknown. */
export const describeUndated = ({ founders, survivors }: Refounding): string =>
  `${founders.join(', ')} serve without what ${survivors.join(', ')} last committed, as after an empty start or a restore by hand`;

function datedData({ name, data, holdsNothing }: HostData): readonly DatedData[] {
  if ('why' in data || data.value?.createdMs === undefined) return [];
  const { createdMs, writtenMs = Number.POSITIVE_INFINITY, isFounder } = data.value;
  return [{ name, createdMs, writtenMs, isFounder, holdsNothing }];
}

/** True if the data belong to an initial member that started empty at or after the new bootstrap at `foundedMs`. */
export function isOfRefounding(
  data: Partial<Pick<MemberData, 'isFounder' | 'createdMs'>> | undefined,
  foundedMs: number | undefined,
): boolean {
  return foundedMs !== undefined && data?.isFounder === true && (data.createdMs ?? 0) >= foundedMs;
}
