// Since 3.5, etcd keeps raft's configuration in the bucket `meta`. It corrects the stored members, which can be out of date.
import type { Member } from '../cluster.ts';
import type { Entry } from './bolt.ts';

/** etcd 3.5.1 to 3.5.19 never update the record of a member, so a promoted voter stays a learner without a name there. */
export function withPromotions(members: readonly Member[], meta: readonly Entry[]): readonly Member[] {
  const voterIds = idsIn(meta, 'voters');
  return members.map(member => (member.role === 'learner' && voterIds.includes(member.id) ? asVoter(member) : member));
}

/**
 * Returns the stored members that `--force-new-cluster` has dropped. After a crash, etcd 3.5 takes the first of these
 * removals for an entry that its database already has.
 */
export function droppedIds(storedIds: readonly string[], meta: readonly Entry[]): readonly string[] {
  const configured = [...idsIn(meta, 'voters'), ...idsIn(meta, 'learners')];
  const isOfTheseMembers = configured.length > 0 && configured.every(id => storedIds.includes(id));
  return isOfTheseMembers ? storedIds.filter(id => !configured.includes(id)) : [];
}

/** The IDs are too large for `JSON.parse`. */
function idsIn(meta: readonly Entry[], role: 'voters' | 'learners'): readonly string[] {
  const configuration = meta.find(({ key }) => key.toString() === 'confState')?.value.toString() ?? '';
  const [, ids = ''] = new RegExp(`"${role}":\\[([\\d,]*)\\]`).exec(configuration) ?? [];
  return (ids.match(/\d{1,20}/g) ?? []).map(id => BigInt(id).toString(16));
}

/**
 * Converts a stored learner to a voter. If it has no name, its address is used, because an empty name would mean that
 * it has never started.
 */
function asVoter(member: Member): Member {
  const address = URL.parse(member.peerUrls[0] ?? '')?.hostname;
  return { ...member, role: 'voter', name: member.name || address || member.id };
}
