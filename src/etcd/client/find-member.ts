import { Failure } from '../../core/failure.ts';
import type { MembershipRisk } from '../../core/guard.ts';
import { type HostLocator, hostOfMember } from '../../core/survey/placement.ts';
import type { Cluster, Member } from '../model/cluster.ts';
import { hasPeerUrl, isStarted } from '../model/cluster.ts';

/** Matches a member's name, or its peer URL, which is needed if two members share a name. */
export const MEMBER_PATTERN = '^([A-Za-z0-9._-]+|https?://[^\\s"\'`$;|&<>]+)$';

/**
 * Finds a member by ID, else by peer URL, else by name. etcd does not keep names unique, so this throws Failure
 * `ambiguous-member` if only a name is given and several members have it.
 */
export function findMember<M extends Member>(
  members: readonly M[],
  { id, peerUrl, name }: MembershipRisk['member'],
): M | undefined {
  if (id !== undefined) return members.find(m => m.id === id.toLowerCase().replace(/^0+(?=.)/, ''));
  const byUrl = peerUrl === undefined ? undefined : members.find(m => hasPeerUrl(m, peerUrl));
  return byUrl ?? (name === undefined ? undefined : findMemberByName(members, name, 'peer_url'));
}

/** True if no ID, peer URL or name is given. */
export function isUnnamed({ id, peerUrl, name }: MembershipRisk['member']): boolean {
  return id === undefined && peerUrl === undefined && name === undefined;
}

/**
 * Finds the member that a change targets. An addition is matched by its peer URL, because another member may have the
 * same name.
 */
export function targetOf<M extends Member>(
  members: readonly M[],
  { change, member }: Pick<MembershipRisk, 'change' | 'member'>,
): M | undefined {
  const { peerUrl } = member;
  const adds = change === 'add-learner' || change === 'add-voter';
  return findMember(members, adds && peerUrl !== undefined ? { peerUrl } : member);
}

/**
 * Finds a member by name or peer URL. If several members have the name, throws Failure `ambiguous-member` with a hint
 * to put the peer URL in `parameter`.
 */
export function findMemberByName<M extends Member>(
  members: readonly M[],
  nameOrUrl: string,
  parameter: string,
): M | undefined {
  if (nameOrUrl.includes('://')) return members.find(m => hasPeerUrl(m, nameOrUrl));
  const [member, ...others] = nameOrUrl === '' ? [] : members.filter(m => m.name === nameOrUrl);
  if (member && others.length > 0) throw ambiguousMemberFailure(nameOrUrl, [member, ...others], parameter);
  return member;
}

/** The host of the inventory on which a member runs. */
export function nodeOf(locator: HostLocator, { id, peerUrls, clientUrls }: Member): string | undefined {
  return hostOfMember(locator, id, [...peerUrls, ...clientUrls]);
}

/**
 * Like `nodeOf`, but an entry that never started has no node if its URL leads to the host of a started member. It is a
 * slip in `member add`, and its removal must leave that host alone.
 */
export function ownNodeOf(locator: HostLocator, member: Member, members: readonly Member[]): string | undefined {
  const node = nodeOf(locator, member);
  const isTaken = !isStarted(member) && members.some(other => isStarted(other) && nodeOf(locator, other) === node);
  return isTaken ? undefined : node;
}

/**
 * Finds a member by name, like `findMemberByName`. If there is none, it finds the member that runs on the host with
 * that name.
 */
export function findMemberOrNode<M extends Member>(
  probe: HostLocator,
  members: readonly M[],
  wanted: string,
  parameter: string,
): M | undefined {
  return findMemberByName(members, wanted, parameter) ?? members.find(member => nodeOf(probe, member) === wanted);
}

/** Resolves a member name or a host name to a member name. A member's own name takes precedence. */
export function memberName(probe: HostLocator, members: readonly Member[], wanted: string): string {
  if (members.some(({ name }) => name === wanted)) return wanted;
  return members.find(member => nodeOf(probe, member) === wanted)?.name || wanted;
}

function ambiguousMemberFailure(name: string, members: readonly Member[], parameter: string): Failure {
  const places = members.map(({ id, peerUrls }) => `${peerUrls.join(', ')} (ID ${id})`);
  const choices = members.map(({ peerUrls: [url = ''] }) => `${parameter}: ${url}`);
  return new Failure('ambiguous-member', `${members.length} members have the name ${name}: ${places.join('; ')}`, {
    note: `choose one by its peer URL: ${choices.join('  or  ')}`,
  });
}

export const withPlacedMembers = (cluster: Cluster, locator: HostLocator) => ({
  ...cluster,
  members: cluster.members.map(member => ({ ...member, node: ownNodeOf(locator, member, cluster.members) })),
});
