// A task can reach a member without running on its host, as a script on the head node that logs in there.

import { isShippedStep } from '../../../core/event.ts';
import type { Risk } from '../../../core/guard.ts';
import { isDeclaredRead } from '../../interpreter/tasks/mode.ts';
import { hasQuorum } from '../life-cycle/cluster-record.ts';
import { clusterOn, targetCluster } from '../membership.ts';
import type { GuardedAttempt } from '../safety-state.ts';

/** The risks of a shipped step are known. */
const isUnknown = (risks: readonly Risk[], { task, params, where }: GuardedAttempt): boolean =>
  risks.some(({ kind }) => kind === 'opaque') && !isDeclaredRead(task, params) && !isShippedStep(where);

export const isUnknownOnHead = (risks: readonly Risk[], attempt: GuardedAttempt): boolean =>
  attempt.safety.kind.name === 'real' && isUnknown(risks, attempt) && runsOnHead(attempt);

/** A task of unknown effect on the head node can log in to all members, as with pdsh. Returns the hosts of those that serve. */
export function hostsReachedFromHead(risks: readonly Risk[], attempt: GuardedAttempt): readonly string[] {
  const { safety } = attempt;
  const record = isUnknownOnHead(risks, attempt) ? safety.history.at(targetCluster(safety).access) : undefined;
  return record && hasQuorum(record.latest) ? record.members.filter(row => row.serves).map(({ host }) => host) : [];
}

/**
 * Returns the member's host for which a task of unknown effect runs on another host: the one that its item names, or
 * else the one from which it is delegated.
 */
export function servedMember(risks: readonly Risk[], attempt: GuardedAttempt): string | undefined {
  const { safety, task, where, probe, iterationKeys = [] } = attempt;
  if (!isUnknown(risks, attempt)) return undefined;
  const isMember = (host: string | undefined): host is string =>
    host !== undefined && clusterOn(host, safety) !== undefined;
  const memberIn = (item = ''): string | undefined => {
    const [host, other] = new Set(
      item
        .split(/[^\w.-]+/)
        .map(word => probe.hostAt(word))
        .filter(isMember),
    );
    return other === undefined ? host : undefined;
  };
  // On a member's host, a module of Ansible that loops over the members, as for /etc/hosts, changes only that host.
  const loopsInPlace = task.module.kind === 'act' && task.module.isOfAnsible === true && isMember(where.on);
  const ignoresItems = loopsInPlace || (!isMember(where.on) && runsOnEachClient(attempt));
  const host = (ignoresItems ? undefined : iterationKeys.map(memberIn).findLast(isMember)) ?? where.host;
  return host !== where.on && isMember(host) ? host : undefined;
}

/** If several hosts each loop over the members, as for their firewalls, the task is about those hosts. There may be hundreds. */
function runsOnEachClient(attempt: GuardedAttempt): boolean {
  const { play, onceFor, where } = attempt;
  return play.hosts.length > 1 && onceFor === undefined && where.on === where.host && !runsOnHead(attempt);
}

/** True if the task runs on the machine of quorate, or on a host that controls the cluster. */
export function runsOnHead({ safety, where, probe }: GuardedAttempt): boolean {
  const isLocal = where.on === 'localhost' || safety.inventory.hosts.get(where.on)?.connection === 'local';
  return isLocal || probe.platform.controlHosts(probe).includes(where.on);
}
