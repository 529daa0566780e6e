import type { KnownMembership, MembershipView } from '../../core/guard.ts';
import { ASSUMED_ID, membershipAfter } from '../client/assumed.ts';
import { isUnnamed } from '../client/find-member.ts';
import type { ObservedMember } from '../model/cluster.ts';
import { driftOf, type ExpectedMember } from '../model/drift.ts';

/**
 * Describes the membership changes made by others since the run last read the members, in one clause each. The outcome
 * of the run's own latest changes may be unknown, so any prefix of those changes counts as expected.
 */
export function drift({ view, since }: KnownMembership, now: MembershipView): readonly string[] {
  return view.clusterId === now.clusterId ? driftSince(view, since, now) : [otherCluster(view, now)];
}

function driftSince(view: MembershipView, since: KnownMembership['since'], now: MembershipView): readonly string[] {
  // If one of the run's commands did not identify the member that it changes, it may have changed any member.
  if (since.some(({ member }) => isUnnamed(member))) return [];
  const members = now.members.map(asObserved);
  let expected: readonly ObservedMember[] = view.members.map(asObserved);
  let clauses = driftOf(expected.map(asExpected), members);
  for (const change of since) {
    if (clauses.length === 0) return [];
    expected = membershipAfter(expected, change, { id: view.clusterId });
    clauses = driftOf(expected.map(asExpected), members);
  }
  return clauses;
}

const otherCluster = (was: MembershipView, now: MembershipView): string =>
  `the cluster ID changed from ${was.clusterId} to ${now.clusterId}`;

const asObserved = ({ id, name, role, health, peerUrl }: MembershipView['members'][number]): ObservedMember => ({
  id,
  name,
  role,
  health,
  peerUrls: peerUrl === '' ? [] : [peerUrl],
  clientUrls: [],
});

function asExpected({ id, ...member }: ObservedMember): ExpectedMember {
  return id.startsWith(ASSUMED_ID) ? member : { ...member, id };
}
