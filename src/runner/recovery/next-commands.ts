// Chooses the commands that a run's summary suggests for continuing or rolling back.

import { formatCommand, hostOptions, type NextCommand } from '../../core/commands/next-command.ts';
import type { UndoSummary } from '../../core/event.ts';
import { Refused } from '../../core/failure.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import type { HalfDone } from '../../core/survey/half-done.ts';
import { recoveryCommands } from '../../core/survey/recovery-commands.ts';
import type { TaskFault } from '../interpreter/fault.ts';
import type { Pass } from '../interpreter/state/pass.ts';
import type { RunDeps } from '../run-deps.ts';

type Command = NextCommand | string;

interface Leftovers {
  readonly undo: UndoSummary | undefined;
  readonly halfDone: readonly HalfDone[];
}

/** Failures that depend on the inputs or the cluster, not on chance. */
const INPUT_CODES: ReadonlySet<string> = new Set(['condition-not-met', 'invalid-value']);

export interface Advice {
  /** The commands to type next. */
  readonly next: readonly string[];
  /** The rollback commands, unless they are already among the next ones. */
  readonly back: readonly string[];
  readonly hint?: string | undefined;
}

const WHY_NO_RESUME =
  'a resume would fail again, because it keeps the earlier results unless --repeat TASK reads one anew; a new run also repeats the commands that have run';

export function nextCommands(fault: TaskFault, pass: Pass, { undo, halfDone }: Leftovers): Advice {
  const { deps } = pass;
  const canResume = hasChanged(pass) || deps.recordedRun !== undefined;
  const recovery = recoveryCommands({
    resume: canResume ? deps.resume : undefined,
    again: deps.suggestions.again,
    undo: undo?.command,
    // A resume keeps the results on which the failed check rests.
    wouldResumeFail: fault.failure.againWith !== undefined || needsNewRun(fault, pass),
    halfDone,
  });
  const onward = commandsToContinue(fault, recovery.on ?? deps.suggestions.again, pass);
  const next = (undo ? afterUndo(undo, fault, onward, deps) : onward).map(command => format(command, deps));
  const back = recovery.back.map(({ command }) => format(command, deps));
  return {
    next,
    back: back.some(command => next.some(line => line.startsWith(command))) ? [] : back,
    hint: canResume && !undo && needsNewRun(fault, pass) ? WHY_NO_RESUME : undefined,
  };
}

/** True if a resume would only replay the failure of one of the hosts. */
function needsNewRun({ kind }: TaskFault, { failedHosts, deps }: Pass): boolean {
  return kind === 'failed' && !deps.options.check && failedHosts.values().some(({ isReplayed }) => isReplayed);
}

function hasChanged({ deps, progress }: Pass): boolean {
  const { ended = [], interrupted = [] } = deps.recordedRun ?? {};
  const hadChanged = interrupted.length > 0 || ended.some(({ status }) => status === 'changed');
  return hadChanged || progress.changed.size > 0 || progress.unfinishedChanges.length > 0;
}

/**
 * Adds the options that `continueCommand` needs to get past the failure, or omits the command if it would only fail
 * again.
 */
function commandsToContinue(fault: TaskFault, continueCommand: string, pass: Pass): readonly Command[] {
  const { kind, failure } = fault;
  const { suggestions, recordedRun, options } = pass.deps;
  const { status } = suggestions;
  const isUnchanged = !hasChanged(pass);
  if (kind === 'defect') return [status];
  // The user knows why the run was stopped, so without changes there is nothing to suggest.
  if (kind === 'interrupted') return isUnchanged && !recordedRun ? [] : [continueCommand];
  if (kind === 'refused' && failure.next) return failure.next;
  if (failure.next && (failure.againWith === undefined ? isUnchanged : failure.againWith === ''))
    return failure.next.map(next => withHostOptions(next, pass.deps));
  if (failure.againWith !== undefined) return [status, `${continueCommand} ${failure.againWith}`.trimEnd()];
  const isSameCommand = isUnchanged || recordedRun !== undefined;
  if (failure.code === 'not-confirmed' && !(options.yes && isSameCommand)) return [`${continueCommand} --yes`];
  if (failure instanceof Refused && failure.acceptedBy.length > 0)
    return [status, [continueCommand, ...failure.acceptedBy.map(name => `--allow ${name}`)].join(' ')];
  if (kind === 'refused' && isSameCommand) return [status];
  if (needsNewRun(fault, pass)) return [status, continueCommand];
  // An initial check that failed will fail again, unless the user sets other inputs or follows the advice of `status`.
  return isUnchanged && INPUT_CODES.has(failure.code) ? [status] : [status, continueCommand];
}

/** A run that has been taken back is not resumed, because it would fail in the same way. */
function afterUndo(
  { done, command }: UndoSummary,
  { kind, failure }: TaskFault,
  onward: readonly Command[],
  { suggestions: { status } }: RunDeps,
): readonly Command[] {
  const namesUndo = command !== undefined && onward.some(line => typeof line === 'string' && line.startsWith(command));
  if (kind === 'defect' || kind === 'locked' || namesUndo) return onward;
  if (failure.code === 'outcome-unknown' && failure.next) return onward;
  if (kind === 'interrupted') return done.length > 0 ? [status, ...onward] : onward;
  return command === undefined ? [status] : [status, command];
}

/** A custom module cannot know the options with which the run reaches its hosts. */
function withHostOptions(next: Command, { caller = {} }: RunDeps): Command {
  if (typeof next !== 'string' || !next.startsWith('quorate ')) return next;
  return `${next} ${shellCommand(hostOptions(caller))}`.trimEnd();
}

function format(command: Command, { caller, clusters: [cluster], suggestions: { prefix = '' } }: RunDeps): string {
  const line = typeof command === 'string' ? command : formatCommand(command, { ...caller, cluster });
  return line.startsWith('quorate ') ? prefix + line : line;
}
