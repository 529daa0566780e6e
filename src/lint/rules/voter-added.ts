import { hasHole, isHole } from '../../language/analysis/occurrences/static-values.ts';
import type { TaskOccurrence } from '../../language/analysis/occurrences/task-occurrence.ts';
import { occurrencesOf, type Rule } from '../rule.ts';
import { describeMember, hasWords, memberChangesOf } from '../task-effects.ts';

/**
 * Reports a member that is added directly as a voter. It counts toward the quorum before it has started, which halts a
 * single-member cluster and reduces the fault tolerance of larger ones.
 */
export const voterAdded: Rule = {
  code: 'voter-added',
  severity: 'error',
  *check(tasks) {
    for (const occurrence of occurrencesOf(tasks)) {
      for (const { change, member } of memberChangesOf(occurrence)) {
        if (change !== 'add-voter' || occurrence.commands.some(mayBeLearner)) continue;
        yield {
          occurrence,
          severity: mayNeverRun(occurrence) ? 'warning' : 'error',
          message: `${describeMember(member)} is added as a voter, which counts for the quorum before it has started`,
          hint: 'add it as a learner: `etcdctl_member` with `state: learner`, then `wait_for_learner`, then `state: voter`',
          hintForAnsible: 'add it with `--learner`, wait until it has caught up, and then run `etcdctl member promote`',
        };
      }
    }
  },
};

/** True for a conditional task in a playbook without params. Playbooks with params are judged more strictly. */
const mayNeverRun = ({ conditions, play }: TaskOccurrence): boolean => conditions.size > 0 && !play?.params.length;

/** True if an expression in the command could expand to `--learner`. */
function mayBeLearner(words: readonly string[]): boolean {
  if (!hasWords(words, 'member', 'add')) return false;
  const after = words.slice(words.indexOf('add') + 1);
  const places = after.filter(word => !word.startsWith('-'));
  return after.some(word => word.startsWith('-') && hasHole(word.split('=')[0] ?? '')) || places.slice(1).some(isHole);
}
