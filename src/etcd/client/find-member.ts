import { Failure } from '../../core/failure.ts';
import type { MembershipRisk } from '../../core/guard.ts';
import { type HostLocator, hostOfMember } from '../../core/survey/placement.ts';
import type { Member } from '../model/cluster.ts';
import { hasPeerUrl } from '../model/cluster.ts';

/** What schemas take where a member is named: its name, or its peer URL where two members have the same name. */
export const MEMBER_PATTERN = '^([A-Za-z0-9._-]+|https?://[^\\s"\'`$;|&<>]+)$';

/**
 * The member that is meant: by its ID, else its peer URL, else its name. Throws Failure `ambiguous-member` where only a name is given
 * and several members have it: etcd does not keep names unique.
 */
export function findMember<M extends Member>(
  members: readonly M[],
  { id, peerUrl, name }: MembershipRisk['member'],
): M | undefined {
  if (id !== undefined) return members.find(m => m.id === id.toLowerCase().replace(/^0+(?=.)/, ''));
  const byUrl = peerUrl === undefined ? undefined : members.find(m => hasPeerUrl(m, peerUrl));
  return byUrl ?? (name === undefined ? undefined : findMemberByName(members, name, 'peer_url'));
}

/** True where nothing says which member is meant. */
export function isUnnamed({ id, peerUrl, name }: MembershipRisk['member']): boolean {
  return id === undefined && peerUrl === undefined && name === undefined;
}

/** The member that a change is about. Of an add: one that is at its peer URL already; another may well have the same name. */
export function targetOf<M extends Member>(
  members: readonly M[],
  { change, member }: Pick<MembershipRisk, 'change' | 'member'>,
): M | undefined {
  const { peerUrl } = member;
  const adds = change === 'add-learner' || change === 'add-voter';
  return findMember(members, adds && peerUrl !== undefined ? { peerUrl } : member);
}

/**
 * The member with this name, or at this peer URL. `parameter` is where its peer URL can be written instead of the name, for the hint.
 * Throws Failure `ambiguous-member` where several members have the name.
 */
export function findMemberByName<M extends Member>(
  members: readonly M[],
  nameOrUrl: string,
  parameter: string,
): M | undefined {
  if (nameOrUrl.includes('://')) return members.find(m => hasPeerUrl(m, nameOrUrl));
  const [member, ...others] = nameOrUrl === '' ? [] : members.filter(m => m.name === nameOrUrl);
  if (member && others.length > 0) throw ambiguous(nameOrUrl, [member, ...others], parameter);
  return member;
}

/** The host of the inventory on which a member runs. */
export function nodeOf(locator: HostLocator, { id, peerUrls, clientUrls }: Member): string | undefined {
  return hostOfMember(locator, id, [...peerUrls, ...clientUrls]);
}

/** Like `findMemberByName`; if no member has this name, the member on the host of this name. */
export function findMemberOrNode<M extends Member>(
  probe: HostLocator,
  members: readonly M[],
  wanted: string,
  parameter: string,
): M | undefined {
  return findMemberByName(members, wanted, parameter) ?? members.find(member => nodeOf(probe, member) === wanted);
}

/** The name of the member that `wanted` stands for: that of the member on this host, unless a member has it as its name. */
export function memberName(probe: HostLocator, members: readonly Member[], wanted: string): string {
  if (members.some(({ name }) => name === wanted)) return wanted;
  return members.find(member => nodeOf(probe, member) === wanted)?.name || wanted;
}

function ambiguous(name: string, members: readonly Member[], parameter: string): Failure {
  const places = members.map(({ id, peerUrls }) => `${peerUrls.join(', ')} (ID ${id})`);
  const choices = members.map(({ peerUrls: [url = ''] }) => `${parameter}: ${url}`);
  return new Failure('ambiguous-member', `${members.length} members have the name ${name}: ${places.join('; ')}`, {
    hint: `choose one by its peer URL: ${choices.join('  or  ')}`,
  });
}
