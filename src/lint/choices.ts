// A condition such as `'stop' in steps` lets the caller of a file choose its tasks.
import { textIfKnown } from '../language/analysis/occurrences/static-values.ts';
import type { TaskOccurrence } from '../language/analysis/occurrences/task-occurrence.ts';

/** Matches such a condition as it is written, with or without the quotes of YAML. */
const CHOICE = /^["']{1,3}(?<word>[\w-]+)["']{1,2} in (?<list>\w+)["']?$/;

/** True if the task needs a word that its list is known to lack. */
export function isLeftOut({ conditions, names }: TaskOccurrence): boolean {
  return conditions.values().some(condition => {
    const { word, list } = CHOICE.exec(condition)?.groups ?? {};
    const items = list === undefined ? undefined : names(list);
    return Array.isArray(items) && items.every(item => textIfKnown(item) !== undefined && item !== word);
  });
}

/** True if the conditions of two tasks differ only in words of one list, and the list can have them all. */
export function mayBeChosenTogether(one: TaskOccurrence, other: TaskOccurrence): boolean {
  const differing = [...one.conditions.symmetricDifference(other.conditions)];
  const [list, ...otherLists] = new Set(differing.map(condition => CHOICE.exec(condition)?.groups?.list));
  // The groups of a host are not a choice, and often exclude each other.
  if (list === undefined || list === 'group_names' || otherLists.length > 0) return false;
  return !isLeftOut(one) && !isLeftOut(other);
}
