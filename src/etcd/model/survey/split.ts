// Tells apart the clusters that share one ID. That happens after `--force-new-cluster`, or after the first member has
// started without its data. The member lists may come from members that serve, or from their databases.

export interface ListingMember {
  readonly memberId: string;
  /** The IDs of the members that this one takes for its cluster. */
  readonly listedIds: readonly string[];
}

export const lists = (member: ListingMember, other: ListingMember): boolean =>
  member.listedIds.includes(other.memberId);

/** Groups the members that list each other, in the order in which they are given. */
export function splitByMembership<T extends ListingMember>(members: readonly T[]): readonly (readonly [T, ...T[]])[] {
  const groups: [T, ...T[]][] = [];
  for (const member of members) {
    const group = groups.find(([first]) => lists(first, member) && lists(member, first));
    if (group) group.push(member);
    else groups.push([member]);
  }
  return groups;
}
