// Records the user's answers in the journal, and reports those that have no effect.

import { executionKey, isNamedIn, isShippedStep, type Where } from '../../../core/event.ts';
import { isFinal, type RecordedRun } from '../../../core/recorded-run.ts';
import type { RunContext } from '../../interpreter/run-context.ts';
import type { Answers } from '../../run-deps.ts';
import { executionsDoneByHand } from './done-by-hand.ts';
import { openDoubts } from './doubted-changes.ts';
import { covers, repetitionsOf } from './repetitions.ts';

/** Writes the answers to the journal just before the first task, so that they still count if this process is killed. */
export function recordAnswers({ deps: { recordedRun, options, acceptedEdits }, emit }: RunContext): void {
  if (acceptedEdits) emit(acceptedEdits);
  if (recordedRun?.onlyHandlers)
    emit({
      type: 'warning',
      message: 'only the handlers run; the remaining tasks are left out, and cannot be resumed afterwards',
    });
  if (recordedRun?.rewind) emit({ type: 'rewound', ...recordedRun.rewind });
  const repetitions = repetitionsOf(recordedRun, options);
  for (const where of repetitions.values()) emit({ type: 'decided', where, decision: 'again', how: '--repeat' });
  for (const { where } of openDoubts(recordedRun?.changes))
    if (!repetitions.has(executionKey(where))) emit({ type: 'decided', where, decision: 'done', how: '--assume-done' });
}

/** Warns of each answer that has no effect. It is not an error, because an earlier resume may have needed it. */
export function warnOfIdleAnswers({ deps: { recordedRun, options }, emit }: RunContext): void {
  if (!recordedRun) return;
  const warn = (option: string, name: string, reason: string | undefined): void => {
    if (reason !== undefined) emit({ type: 'warning', message: `${option} ${name} has no effect: ${reason}` });
  };
  for (const name of options.repeat ?? []) warn('--repeat', name, whyNotRepeated(name, recordedRun, options));
  for (const name of options.assumeDone ?? []) warn('--assume-done', name, whyNotAssumed(name, recordedRun));
}

const NO_SUCH_TASK = 'it names no task that has run';

const isNamed =
  (name: string) =>
  ({ where }: { readonly where: Where }): boolean =>
    isNamedIn([name], where);

function whyNotRepeated(name: string, run: RecordedRun, answers: Answers): string | undefined {
  const { ended, interrupted, former = [] } = run;
  const unsettled = ended.filter(({ status, withheld, mustRunAgain }) => !isFinal(status) || withheld || mustRunAgain);
  const isRepeated = repetitionsOf(run, answers)
    .values()
    .some(where => covers([name], where));
  if (isRepeated || [...unsettled, ...interrupted].some(isNamed(name))) return undefined;
  if (ended.some(({ where }) => covers([name], where)))
    return 'that work is completed and not in doubt; --from runs it again, with everything after it';
  return former.some(isNamed(name)) ? undefined : NO_SUCH_TASK;
}

function whyNotAssumed(name: string, run: RecordedRun): string | undefined {
  const { ended, interrupted, former = [], loopLengths = new Map() } = run;
  const isDoubted = openDoubts(run.changes).some(({ where }) => covers([name], where));
  const isDoneByHand = executionsDoneByHand(run, { assumeDone: [name] }).length > 0;
  const isUnsettled = interrupted.filter(({ runsAgain }) => !runsAgain).some(isNamed(name));
  const named = [...ended, ...former].filter(({ where }) => covers([name], where));
  const isHiddenLoop = named.some(({ where }) => loopLengths.has(executionKey(where)));
  // The journal has neither a block nor an include by its name.
  const isKept = former.some(record => record.isKept && (isNamed(name)(record) || !ended.some(isNamed(name))));
  if (isKept || isDoubted || isDoneByHand || isUnsettled || isHiddenLoop) return undefined;
  if (named.length === 0) return loopLengths.size > 0 ? undefined : NO_SUCH_TASK;
  const failed = named.find(({ status }) => !isFinal(status));
  if (!failed) return 'that task has not failed, and is not in doubt';
  if (isShippedStep(failed.where)) return 'a step of a shipped playbook finds out for itself whether its work is done';
  return 'it needs the name or position of a task that has failed, and does not apply to a refusal';
}
