// Chooses the commands that the end of a run offers for continuing or rolling back.

import { type Choice, type WrittenChoice, writeChoice } from '../../core/commands/choice.ts';
import { hostOptions, type NextCommand } from '../../core/commands/next-command.ts';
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
  readonly hasQuorum: boolean;
}

/** Failures that depend on the inputs or the cluster, not on chance. */
const INPUT_CODES: ReadonlySet<string> = new Set(['condition-not-met', 'invalid-value']);

export interface NextChoices {
  /** The choices that the failure itself offers. Some of them may be among the next ones too. */
  readonly ofFailure: readonly WrittenChoice[];
  readonly next: readonly WrittenChoice[];
  /** The steps of the rollback, unless they are already among the next ones. */
  readonly back: readonly WrittenChoice[];
  readonly hint?: string | undefined;
}

const WHY_NO_RESUME =
  'a resume would fail again, because it keeps the earlier results unless --repeat TASK reads one anew; a new run also repeats the commands that have run';

export function nextChoices(fault: TaskFault, pass: Pass, { undo, ...leftovers }: Leftovers): NextChoices {
  const { deps } = pass;
  const { failure } = fault;
  const canResume = hasChanged(pass) || deps.recordedRun !== undefined;
  const recovery = recoveryCommands({
    resume: canResume ? deps.resume : undefined,
    again: deps.suggestions.again,
    undo: undo?.command,
    // A resume keeps the results on which the failed check rests.
    wouldResumeFail: failure.againWith !== undefined || needsNewRun(fault, pass),
    ...leftovers,
  });
  const onward = choicesToContinue(fault, recovery.on ?? deps.suggestions.again, pass);
  const next = write(undo ? afterUndo(undo, fault, onward, deps) : onward, deps);
  const back = write(recovery.back, deps);
  // The message of a failed `assert` ends with its command, whatever the run has changed.
  const asserted = write(failure.next?.map(command => offer(command, deps)) ?? [], deps).filter(({ command }) =>
    failure.message.endsWith(`: ${command.slice(deps.suggestions.prefix?.length)}`),
  );
  const needsStatus = fault.kind === 'interrupted' && canResume && !leftovers.hasQuorum;
  return {
    ofFailure: [...write(failure.advice?.choices ?? (needsStatus ? [seeStatus(deps)] : []), deps), ...asserted],
    next,
    back: back.some(step => next.some(({ command }) => command.startsWith(step.command))) ? [] : back,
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
function choicesToContinue(fault: TaskFault, continueCommand: string, pass: Pass): readonly Choice[] {
  const { kind, failure } = fault;
  const { deps } = pass;
  const { recordedRun, options } = deps;
  const status = seeStatus(deps);
  const action = continueCommand === deps.resume ? 'continue the run' : 'run it again';
  const onward = (purpose: string, ...words: readonly string[]): Choice => ({
    purpose,
    command: [continueCommand, ...words].join(' ').trimEnd(),
    continuesRun: true,
  });
  const afterRepair = onward(`When the cause is repaired, ${action}`);
  const isUnchanged = !hasChanged(pass);
  if (kind === 'defect') return [status];
  // The user knows why the run was stopped, so without changes there is nothing to suggest.
  if (kind === 'interrupted') return isUnchanged && !recordedRun ? [] : [onward(`To ${action}`)];
  if (kind === 'refused' && failure.next) return failure.next.map(command => offer(command, deps));
  if (failure.next && (failure.againWith === undefined ? isUnchanged : failure.againWith === ''))
    return failure.next.map(command => offer(withHostOptions(command, deps), deps));
  if (failure.againWith === '') return [status, afterRepair];
  if (failure.againWith) return [status, onward(`If ${failure.againWith} is right, ${action}`, failure.againWith)];
  const isSameCommand = isUnchanged || recordedRun !== undefined;
  if (failure.code === 'not-confirmed' && !(options.yes && isSameCommand))
    return [onward('To accept the planned changes without a question', '--yes')];
  if (failure instanceof Refused && failure.acceptedBy.length > 0)
    return [status, onward('Only if you accept the risk', ...failure.acceptedBy.map(name => `--allow ${name}`))];
  if (kind === 'refused' && isSameCommand) return [status];
  if (needsNewRun(fault, pass)) return [status, afterRepair];
  // An initial check that failed will fail again, unless the user sets other inputs or follows the advice of `status`.
  return isUnchanged && INPUT_CODES.has(failure.code) ? [status] : [status, afterRepair];
}

const seeStatus = ({ suggestions }: RunDeps): Choice => ({
  purpose: 'To see what the cluster needs',
  command: suggestions.status,
});

/** Finds a purpose for a command that a failure names without one. */
function offer(command: Command, deps: RunDeps): Choice {
  const report = typeof command === 'object' && 'report' in command ? command.report : undefined;
  if (report === 'status' || command === deps.suggestions.status) return { ...seeStatus(deps), command };
  if (report === 'snapshots') return { purpose: 'To list the snapshots', command };
  if (command === deps.resume)
    return { purpose: 'When the cause is repaired, continue the run', command, continuesRun: true };
  return { purpose: 'Next', command };
}

/** A run that has been taken back is not resumed, because it would fail in the same way. */
function afterUndo(
  { done, command }: UndoSummary,
  { kind, failure }: TaskFault,
  onward: readonly Choice[],
  deps: RunDeps,
): readonly Choice[] {
  const status = seeStatus(deps);
  const namesUndo = onward.some(one => command && typeof one.command === 'string' && one.command.startsWith(command));
  if (kind === 'defect' || kind === 'locked' || namesUndo) return onward;
  if (failure.code === 'outcome-unknown' && failure.next) return onward;
  if (kind === 'interrupted') return done.length > 0 ? [status, ...onward] : onward;
  return command === undefined ? [status] : [status, { purpose: 'To take back what is still in effect', command }];
}

/** A custom module cannot know the options with which the run reaches its hosts. */
function withHostOptions(next: Command, { caller = {} }: RunDeps): Command {
  if (typeof next !== 'string' || !next.startsWith('quorate ')) return next;
  return `${next} ${shellCommand(hostOptions(caller))}`.trimEnd();
}

/** Writes choices with the options and the state directory of this run. */
function write(choices: readonly Choice[], { caller, clusters: [cluster], suggestions }: RunDeps): WrittenChoice[] {
  return choices.map(choice => {
    const written = writeChoice(choice, { ...caller, cluster });
    const prefix = written.command.startsWith('quorate ') ? (suggestions.prefix ?? '') : '';
    return { ...written, command: prefix + written.command };
  });
}
