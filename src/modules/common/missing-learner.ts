// A learner gets its name only when it starts, so a dry run cannot always tell that a name is wrong.
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { MEMBERS, Mismatch } from '../../core/modules/mismatch.ts';
import { ASSUMED_ID } from '../../etcd/client/assumed.ts';
import { nodeOf } from '../../etcd/client/find-member.ts';
import { isStarted, type Member } from '../../etcd/model/cluster.ts';

/** True if a task identifies a member only by a name, which one that has yet to start may turn out to have. */
export function mayBeNamedLater(
  probe: Probe,
  members: readonly Member[],
  { name, peer_url }: { readonly name?: string; readonly peer_url?: string },
): boolean {
  if (name === undefined || peer_url !== undefined) return false;
  const unnamed = members.filter(member => !isStarted(member) || member.id.startsWith(ASSUMED_ID));
  const areNamedAfterNodes = members.every(member => unnamed.includes(member) || member.name === nodeOf(probe, member));
  return unnamed.some(member => !areNamedAfterNodes || (nodeOf(probe, member) ?? name) === name);
}

export function notAMember(message: string, mayAppear: boolean): Failure {
  const advice = { note: 'add it as a learner first: etcdctl_member with state: learner' };
  return mayAppear
    ? new Failure('task-failed', message, advice)
    : new Mismatch(MEMBERS, 'task-failed', message, advice);
}
