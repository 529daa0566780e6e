// Turns the plain resume at the end of a run into the ways among which the user has to choose.

import { type WrittenChoice, withoutRepeats, writeChoice } from '../../../../core/commands/choice.ts';
import { withoutPlaceholders } from '../../../../core/commands/placeholder.ts';
import type { RunEvent, Where } from '../../../../core/event.ts';
import type { CompletedChange, Rewind } from '../../../../core/recorded-run.ts';
import type { TaskFault } from '../../../interpreter/fault.ts';
import type { Pass } from '../../../interpreter/state/pass.ts';
import { rewoundAmong } from '../../../journal/rewind.ts';
import type { PassParts } from '../../pass-parts.ts';
import { answersOf, ChangesInDoubt, describeDoubts, openDoubts } from '../doubted-changes.ts';
import { waysAfterDoubts } from './after-doubts.ts';
import { waysAfterFailure } from './after-failure.ts';
import { choiceOf, noteOnKeeping, type Way, withAnswers } from './way.ts';

export interface ResumeChoices {
  /** The commands to type next. */
  readonly next: readonly WrittenChoice[];
  /** The other ways to resume. */
  readonly others: readonly WrittenChoice[];
  /** Set if a plain resume would stop at changes in doubt: the ways that settle them. */
  readonly choices?: Extract<RunEvent, { type: 'run-ended' }>['choices'] | undefined;
  readonly note?: string | undefined;
}

/** `result` is the pass that has determined the outcome, which may be the dry run of `parts`. */
export function resumeChoices(
  next: readonly WrittenChoice[],
  fault: TaskFault,
  parts: PassParts,
  result: Pass,
): ResumeChoices {
  const { pass, resumption } = parts;
  const { deps } = pass;
  const { resume } = deps;
  if (resume === undefined) return { next, others: [] };
  const { changes } = resumption.changeLog;
  const stopped = { changes, unsettled: unsettledChanges(pass) };
  if (fault.failure instanceof ChangesInDoubt) {
    const given = answersOf(deps);
    const ways = written(waysAfterDoubts(stopped, given), withAnswers(resume, given));
    return { next, others: ways, choices: asData(ways) };
  }
  const plain = next.find(({ command }) => command.includes(resume));
  // The command that repeats a hidden task has the answers already.
  if (!plain || fault.failure.code === 'outcome-unknown') return { next, others: [] };

  const isOwnFailure = fault.kind === 'failed' && !deps.recordedRun?.onlyHandlers;
  const [usual, ...rarer] = isOwnFailure ? waysAfterFailure(result, resumption.changeLog) : [];
  const [first = plain, ...others] = usual ? written([usual, ...rarer], plain.command) : [];
  const { from, onlyFailed } = usual?.answers ?? {};
  const hosts = onlyFailed ? { hosts: [...result.failedHosts.keys()] } : {};
  const kept = from === undefined ? changes : keptChanges(changes, { from, ...hosts });
  const doubts = openDoubts(kept);
  if (doubts.length > 0) {
    const withUsualCost = (way: Way): Way => ({
      ...way,
      repeats: [...(way.repeats ?? []), ...(usual?.repeats ?? [])],
      drawback: usual?.drawback,
    });
    const ways = written(waysAfterDoubts({ ...stopped, changes: kept }, {}).map(withUsualCost), first.command);
    const rest = next.filter(choice => choice !== plain);
    return { next: rest, others: [...ways, ...others], choices: asData(ways), note: describeDoubts(doubts) };
  }
  const notes = usual ? [noteOnKeeping([usual, ...rarer]), deps.noteOnInputs] : [];
  return {
    next: next.map(choice => (choice === plain ? first : choice)),
    others: [...(first.command === resume ? withPrompts(first) : []), ...others],
    note: notes.filter(Boolean).join('. ') || undefined,
  };
}

/** A value on the command line stays in the shell's history. */
function withPrompts(choice: WrittenChoice): readonly WrittenChoice[] {
  const command = withoutPlaceholders(choice.command);
  return command === choice.command ? [] : [{ ...choice, purpose: 'Or, to type the values at a terminal', command }];
}

function keptChanges(changes: readonly CompletedChange[], rewind: Omit<Rewind, 'name'>): readonly CompletedChange[] {
  const rewound = new Set(rewoundAmong(changes, rewind));
  return changes.filter(change => !rewound.has(change));
}

const written = (ways: readonly Way[], resume: string): readonly WrittenChoice[] =>
  withoutRepeats(ways.map(way => writeChoice(choiceOf(way, resume))));

const asData = (choices: readonly WrittenChoice[]): ResumeChoices['choices'] =>
  choices.map(({ purpose, command }) => ({ condition: purpose, command }));

/** Returns the changes that were cut off, so that a resume may have to ask for their outcome. */
function unsettledChanges({ deps, progress, failedHosts }: Pass): readonly Where[] {
  const wasCutOff = ({ host }: Where): boolean =>
    deps.abort.aborted || ['answer-lost', 'timed-out'].includes(failedHosts.get(host)?.failure.code ?? '');
  const earlier = deps.recordedRun?.interrupted.map(({ where }) => where) ?? [];
  return [...earlier, ...[...progress.unfinishedChanges, ...progress.partialChanges].filter(wasCutOff)];
}
