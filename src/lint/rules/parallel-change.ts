import type { MembershipRisk, ServiceRisk } from '../../core/guard.ts';
import { noStaticNames, staticValue } from '../../language/analysis/occurrences/static-values.ts';
import type { TaskOccurrence } from '../../language/analysis/occurrences/task-occurrence.ts';
import { isLeftOut } from '../choices.ts';
import { whyParallel } from '../hosts.ts';
import { occurrencesOf, type Rule } from '../rule.ts';

/**
 * Warns about a task that changes or stops several members at once, because it runs on all hosts of a batch in
 * parallel.
 */
export const parallelChange: Rule = {
  code: 'parallel-change',
  severity: 'warning',
  *check(tasks) {
    const clusterResults = new Set<string>();
    for (const occurrence of occurrencesOf(tasks)) {
      noteResult(occurrence, clusterResults);
      const risk = occurrence.risks.find(one => one.kind === 'membership' || one.kind === 'service');
      // quorate restarts members one after the other, whatever `serial` is.
      if (risk?.kind === 'service' && risk.effect === 'restart') continue;
      if (!risk || !occurrence.play || !runsOnEachHost(occurrence, risk) || isLeftOut(occurrence)) continue;
      if (!areSameOnAllHosts(occurrence.sourcesOfConditions, occurrence, clusterResults)) continue;
      const reason = whyParallel(occurrence.play, tasks.inventory);
      if (reason === undefined) continue;
      yield {
        occurrence,
        message: `this ${effectOf(risk)} on several hosts at the same time: ${reason}`,
        hint:
          risk.kind === 'membership'
            ? 'run it on one host, with `hosts: headnode` or `run_once: true`, or on one host after the other, with `serial: 1`'
            : 'add `serial: 1` to the play, and an `etcd_health` task after etcd is started again',
      };
    }
  },
};

function effectOf(risk: MembershipRisk | ServiceRisk): string {
  if (risk.kind === 'membership') return 'changes the membership';
  return risk.effect === 'stop' ? 'stops etcd' : "removes a member's data";
}

/** False if the task runs once, on one host at a time, or on another host. */
function runsOnEachHost({ task }: TaskOccurrence, risk: MembershipRisk | ServiceRisk): boolean {
  if (
    (task.runOnce && staticValue(task.runOnce, noStaticNames) !== false) ||
    (task.throttle && staticValue(task.throttle, noStaticNames) === 1)
  )
    return false;
  return !(risk.kind === 'service' && task.delegateTo);
}

/** Keeps track of the registered results that describe the cluster, and are therefore the same on all hosts. */
function noteResult(occurrence: TaskOccurrence, clusterResults: Set<string>): void {
  const { module, register } = occurrence.task;
  if (register === undefined) return;
  const isSame = (names: ReadonlySet<string>): boolean => areSameOnAllHosts(names, occurrence, clusterResults);
  const readsMembers = module.kind === 'observe' && module.members !== undefined;
  // All parameters of `etcd_site` are settings of the whole cluster.
  const readsCluster = module.name === 'etcd_site' || (readsMembers && isSame(occurrence.sourcesOfParams));
  if (readsCluster && isSame(occurrence.sourcesOfConditions)) clusterResults.add(register);
  else clusterResults.delete(register);
}

const NAMES_OF_THE_RUN = ['check_mode', 'groups', 'repeated_run', 'allowed_risks', 'omit'];

function areSameOnAllHosts(
  names: ReadonlySet<string>,
  { play }: TaskOccurrence,
  clusterResults: ReadonlySet<string>,
): boolean {
  const inputs = play?.params.map(({ name }) => name) ?? [];
  return names.isSubsetOf(new Set([...NAMES_OF_THE_RUN, ...inputs, ...clusterResults]));
}
