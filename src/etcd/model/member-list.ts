import { fingerprint, type Member, votersOf } from './cluster.ts';
import { quorumOf } from './quorum-status.ts';

/** The member list as one member reports it. */
export interface MemberList {
  /** The ID of the reporting member. */
  readonly by: string;
  readonly clusterId: string;
  readonly members: readonly Member[];
}

/**
 * Chooses among differing member lists: the one that a quorum of its own voters reports, or else the one that most
 * report. A report counts only if its sender is a voter in it. Returns undefined if none counts.
 */
export function agreedList<T extends MemberList>(reports: readonly T[]): T | undefined {
  const credible = reports.filter(({ by, members }) => votersOf(members).some(({ id }) => id === by));
  const lists = [...Map.groupBy(credible, ({ clusterId, members }) => `${clusterId} ${fingerprint(members)}`).values()];
  const weightOf = (list: readonly T[]) => {
    const reporterCount = new Set(list.map(({ by }) => by)).size;
    return (reporterCount >= quorumOf(votersOf(list[0]?.members ?? []).length) ? 1000 : 0) + reporterCount;
  };
  return lists.toSorted((a, b) => weightOf(b) - weightOf(a))[0]?.[0];
}
