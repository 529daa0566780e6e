import type { ServiceRisk } from '../../core/guard.ts';
import type { TaskOccurrence } from '../../language/analysis/occurrences/task-occurrence.ts';
import { occurrencesOf, type Rule } from '../rule.ts';
import { withExpressions } from '../task-effects.ts';

/**
 * Warns about a command that stops etcd on other hosts. Within one command, nothing waits for etcd to recover on one
 * host before it is stopped on the next.
 */
export const unguardedStop: Rule = {
  code: 'unguarded-stop',
  severity: 'warning',
  *check(tasks) {
    for (const occurrence of occurrencesOf(tasks)) {
      const found = stopOnOtherHosts(occurrence);
      if (!found) continue;
      const text = [occurrence.params.cmd ?? occurrence.params.argv ?? occurrence.task.module.name].flat().join(' ');
      const where = found.anyHost ? 'on hosts that it does not name' : `on ${found.hosts.join(', ')}`;
      yield {
        occurrence,
        message: `\`${withExpressions(text)}\` stops etcd ${withExpressions(where)}, not on the host of its task`,
        hint: 'use `systemd_service` with `delegate_to`, or take the node out of its overlay with `cmsh_overlay`',
        hintForAnsible: 'stop one member at a time, with `systemd` and `delegate_to`',
      };
    }
  },
};

/**
 * Returns the risk of a command that stops etcd on other hosts. In a risk, an empty host name stands for the task's own
 * host.
 */
function stopOnOtherHosts({ task, risks }: TaskOccurrence): ServiceRisk | undefined {
  if (task.module.kind !== 'act' || !task.module.commands) return undefined;
  return risks
    .filter(risk => risk.kind === 'service')
    .find(risk => risk.anyHost || risk.hosts.some(host => host !== ''));
}
