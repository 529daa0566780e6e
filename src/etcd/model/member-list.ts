import { fingerprint, type Member, votersOf } from './cluster.ts';
import { quorumOf } from './quorum-status.ts';

/** Who the members are, as one of them tells. */
export interface MemberList {
  /** The ID of the member that tells it. */
  readonly by: string;
  readonly clusterId: string;
  readonly members: readonly Member[];
}

/**
 * Of lists that differ, one that counts: that which a quorum of its own voters gives, else which most of them do. What one says of a
 * cluster that it is no voter of does not count. Undefined where nobody tells anything that does.
 */
export function agreedList<T extends MemberList>(told: readonly T[]): T | undefined {
  const credible = told.filter(({ by, members }) => votersOf(members).some(({ id }) => id === by));
  const lists = [...Map.groupBy(credible, ({ clusterId, members }) => `${clusterId} ${fingerprint(members)}`).values()];
  const weightOf = (list: readonly T[]) => {
    const tellers = new Set(list.map(({ by }) => by)).size;
    return (tellers >= quorumOf(votersOf(list[0]?.members ?? []).length) ? 1000 : 0) + tellers;
  };
  return lists.toSorted((a, b) => weightOf(b) - weightOf(a))[0]?.[0];
}
