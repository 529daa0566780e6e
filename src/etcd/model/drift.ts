import type { Member } from './cluster.ts';
import { displayName, hasPeerUrl } from './cluster.ts';

/** The expected state of a member. The ID is unknown if the member has only just been added. */
export type ExpectedMember = Omit<Member, 'id'> & { readonly id?: string };

/** Describes each difference between the expected and the actual members in a clause. */
export function driftOf(expected: readonly ExpectedMember[], now: readonly Member[]): readonly string[] {
  const pairs = now.map(member => [member, expected.find(other => isSame(other, member))] as const);
  const kept = new Set(pairs.map(([, was]) => was));
  return [
    ...pairs.flatMap(([member, was]) => changeOf(member, was)),
    ...expected.filter(member => !kept.has(member)).map(member => `${displayName({ ...member, id: '' })} was removed`),
  ];
}

/**
 * Matches a member by its ID or, if no ID is expected, by its peer URL. A member with the same URL but a different ID
 * was removed and added again, so it does not match.
 */
function isSame({ id, peerUrls }: ExpectedMember, member: Member): boolean {
  return id === undefined ? peerUrls.some(url => hasPeerUrl(member, url)) : id === member.id;
}

function changeOf(member: Member, was: ExpectedMember | undefined): readonly string[] {
  if (!was) return [`${displayName(member)} was added as a ${member.role}`];
  if (was.role !== member.role) return [`${displayName(member)} became a ${member.role}`];
  const moved = was.peerUrls.length !== member.peerUrls.length || was.peerUrls.some(url => !hasPeerUrl(member, url));
  return moved ? [`${displayName(member)} changed its peer URLs to ${member.peerUrls.join(', ')}`] : [];
}
