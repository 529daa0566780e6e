// Under BCM, a node that a run has left without its etcd role loses its data when it boots.
import { type Choice, seeStatus } from '../../core/commands/choice.ts';
import { type Failure, Unreachable } from '../../core/failure.ts';
import type { HalfDone } from '../../core/survey/half-done.ts';
import { isDown } from '../../host/down-hosts.ts';
import type { RunContext } from '../interpreter/run-context.ts';

/** Returns the hosts of the way back that may be off. */
export function offHostsIn(
  halfDone: readonly HalfDone[],
  failure: Failure,
  { connections }: RunContext,
): readonly string[] {
  const silent = failure instanceof Unreachable && failure.presence === 'unknown' ? failure.host.split(', ') : [];
  return halfDone.flatMap(step => step.hosts ?? []).filter(host => silent.includes(host) || isDown(connections, host));
}

/** If such a node may be off, sends the user to `status` first, which has the command that spares its disk. */
export function choicesBeforeBoot(halfDone: readonly HalfDone[], offHosts: readonly string[]): readonly Choice[] {
  const off = halfDone.flatMap(step => step.withoutRole ?? []).filter(host => offHosts.includes(host));
  if (off.length === 0) return [];
  const purpose = `Before you switch ${off.join(', ')} on, see how to keep BCM from deleting etcd's data`;
  return [seeStatus(purpose)];
}
