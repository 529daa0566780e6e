import type { MembershipRisk } from '../core/guard.ts';
import type { Template } from '../core/template.ts';
import type { Json } from '../core/value.ts';
import {
  FILTER_MARK,
  fillHoles,
  hasHole,
  noStaticNames,
  staticValue,
  textIfKnown,
} from '../language/analysis/occurrences/static-values.ts';
import type { TaskOccurrence } from '../language/analysis/occurrences/task-occurrence.ts';

/** The membership changes that the task makes. */
export function memberChangesOf({ risks }: TaskOccurrence): readonly MembershipRisk[] {
  return risks.filter(risk => risk.kind === 'membership');
}

/** True if one of the tasks runs whenever the other does, going by the text of their conditions. */
export function alwaysTogether(one: TaskOccurrence, other: TaskOccurrence): boolean {
  return one.conditions.isSubsetOf(other.conditions) || other.conditions.isSubsetOf(one.conditions);
}

/** True if the task fails, or decides something, depending on the state of the members. */
export function checksMembers({ task }: TaskOccurrence): boolean {
  if (task.module.kind !== 'observe') return false;
  if (task.module.members === 'judged') return true;
  const isJudged = task.register !== undefined || task.until.length > 0 || (task.failedWhen?.length ?? 0) > 0;
  return task.module.members === 'told' && isJudged;
}

/** Returns the `ignore_errors` or `failed_when` that prevents the task from ever failing, if there is one. */
export function ignoringFailure({ task: { ignoreErrors, failedWhen = [] } }: TaskOccurrence): Template | undefined {
  if (ignoreErrors && staticValue(ignoreErrors, noStaticNames) === true) return ignoreErrors;
  return failedWhen.find(condition => staticValue(condition, noStaticNames) === false);
}

/** True if the run may go on although the task fails. */
export function isIgnored({ task: { ignoreErrors, failedWhen = [] } }: TaskOccurrence): boolean {
  return failedWhen.length > 0 || (ignoreErrors !== undefined && staticValue(ignoreErrors, noStaticNames) !== false);
}

export function takesSnapshot(occurrence: TaskOccurrence): boolean {
  const { module } = occurrence.task;
  return (module.kind === 'act' && module.proves !== undefined) || savesSnapshot(occurrence);
}

/** True if the task runs `etcdctl snapshot save`. */
export function savesSnapshot(occurrence: TaskOccurrence): boolean {
  return occurrence.commands.some(words => programOf(words) === 'etcdctl' && hasWords(words, 'snapshot', 'save'));
}

/** The program that a command runs, without its folder; empty if it is known only in a run. */
export function programOf([first = '']: readonly string[]): string {
  return hasHole(first) ? '' : first.slice(first.lastIndexOf('/') + 1);
}

/** True if `wanted` occur in the command as consecutive words. */
export function hasWords(words: readonly string[], ...wanted: readonly string[]): boolean {
  return words.some((_, at) => wanted.every((word, i) => words[at + i] === word));
}

export type MemberComparison = 'same' | 'different' | 'unknown';

export interface Member {
  readonly name?: string | undefined;
  readonly peerUrl?: string | undefined;
  readonly id?: string | undefined;
}

/** Compares two members by the names, URLs and IDs in the playbook. */
export function compareMembers(one: Member, other: Member): MemberComparison {
  const pairs = [
    [one.name, other.name],
    [one.peerUrl, other.peerUrl],
    [one.id, other.id],
  ] as const;
  const all = pairs.map(([a, b]) => sameText(a, b));
  if (all.includes('different')) return 'different';
  return all.includes('same') ? 'same' : 'unknown';
}

/**
 * Compares two strings that may contain unknown expressions. An expression may have any value, except that a loop
 * variable differs between two iterations.
 */
export function sameText(one: Json | undefined, other: Json | undefined): MemberComparison {
  if (typeof one !== 'string' || typeof other !== 'string') return 'unknown';
  if (one === other) return 'same';
  if (textIfKnown(one) !== undefined && textIfKnown(other) !== undefined) return 'different';
  const plain = (text: string) => text.replace(/#\d+/g, '');
  return plain(one) === plain(other) ? 'different' : 'unknown';
}

/** The name of a member in messages. */
export function describeMember({ name, peerUrl, id }: Member): string {
  return withExpressions(name ?? peerUrl ?? id ?? 'a member');
}

/** Formats a string for messages, showing each unknown part as its `{{ expression }}`. */
export function withExpressions(text: string): string {
  return fillHoles(text, expression => `{{ ${expression.replace(/[@#].*/s, '').replaceAll(FILTER_MARK, ' | ')} }}`);
}
