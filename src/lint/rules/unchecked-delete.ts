import { touchesDataDirectory } from '../../host/shell-analysis/data-directory.ts';
import { textIfKnown } from '../../language/analysis/occurrences/static-values.ts';
import type { TaskOccurrence } from '../../language/analysis/occurrences/task-occurrence.ts';
import type { TaskSequence } from '../../language/analysis/occurrences/task-order.ts';
import type { Rule, RuleFinding } from '../rule.ts';
import { programOf, withExpressions } from '../task-effects.ts';

/**
 * Warns about an rsync with `--delete` whose source was not checked. If the source is empty or wrong, it erases what
 * may be the only copy.
 */
export const uncheckedDelete: Rule = {
  code: 'unchecked-delete',
  severity: 'warning',
  *check({ sequences }) {
    for (const sequence of sequences) yield* findings(sequence);
  },
};

function* findings({ occurrences, isComplete }: TaskSequence): Generator<RuleFinding> {
  for (const [at, occurrence] of occurrences.entries()) {
    if (occurrence.task.module.name === 'rsync_dir') yield* markerFindings(occurrence);
    if (occurrence.conditions.size > 0 || occurrence.params.removes !== undefined) continue;
    for (const words of occurrence.commands) {
      const source = deletingSource(words);
      if (source === undefined || !isComplete || occurrences.slice(0, at).some(before => mentions(before, source)))
        continue;
      yield {
        occurrence,
        message: `rsync deletes everything in its destination that is not in ${withExpressions(source)}, and no task has checked that this source is complete`,
        hint: 'use `rsync_dir`, which refuses an empty or wrong source',
        hintForAnsible: 'check first that the source exists and is not empty',
      };
    }
  }
}

/**
 * Reports a copy of a member's data directory with the wrong `marker` setting. Without the marker, a stale copy or
 * another member's copy cannot be detected.
 */
function* markerFindings(occurrence: TaskOccurrence): Generator<RuleFinding> {
  const { src, dest, delete: deletes, marker } = occurrence.params;
  // A missing parameter is reported as such.
  if (deletes === false || typeof marker !== 'string' || src === undefined || dest === undefined) return;
  const [from, to] = [src, dest].map(path => touchesDataDirectory(textIfKnown(path) ?? ''));
  const wanted = to ? 'check' : 'write';
  if (!(from || to) || marker === wanted || textIfKnown(marker) === undefined) return;
  const [source, target] = [src, dest].map(path => withExpressions(String(path)));
  const effect =
    (deletes ?? marker !== 'none')
      ? `deletes everything in ${target} that is not in ${source}`
      : `overwrites ${target} with ${source}`;
  yield {
    occurrence,
    message: `rsync_dir ${effect}, and \`marker: ${marker}\` does not protect a member's data`,
    hint: markerHint(marker, wanted),
  };
}

function markerHint(given: string, wanted: string): string {
  if (given === 'write')
    return 'are `src` and `dest` swapped? `marker: write` means a backup, from the data directory to the copy';
  if (given === 'check')
    return 'are `src` and `dest` swapped? `marker: check` means a restore, from the copy to the data directory';
  if (wanted === 'check') return 'set `marker: check`, which restores a copy only if it is complete and not stale';
  return 'set `marker: write`, so that the copy can be identified when it is restored';
}

/** The source of an rsync with `--delete`; undefined for any other command. */
function deletingSource(words: readonly string[]): string | undefined {
  if (programOf(words) !== 'rsync' || !words.some(word => /^--del(ete.*)?$/.test(word))) return undefined;
  if (words.some(word => /^(--dry-run|-[a-zA-Z]*n[a-zA-Z]*)$/.test(word))) return undefined;
  const paths = words.slice(1).filter(word => !word.startsWith('-'));
  return paths.length < 2 ? undefined : paths.at(-2)?.replace(/(?<=[^/])\/+$/, '');
}

/** True if the task's parameters contain the path. */
function mentions({ params }: TaskOccurrence, path: string): boolean {
  return JSON.stringify(params).includes(JSON.stringify(path).slice(1, -1));
}
