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
import { canChange } from '../interpreter/state/result-flow.ts';
import { rescuingBlocks } from '../journal/positions.ts';
import type { RunDeps } from '../run-deps.ts';
import { choicesBeforeBoot } from '../safety/before-boot.ts';

type Command = NextCommand | string;

interface Leftovers {
  readonly undo: UndoSummary | undefined;
  readonly halfDone: readonly HalfDone[];
  readonly hasQuorum: boolean;
  /** The command of a plain resume. It is absent if there is no journal. */
  readonly resume: string | undefined;
}

/** Failures that depend on the inputs or the cluster, not on chance. */
const INPUT_CODES: ReadonlySet<string> = new Set(['condition-not-met', 'invalid-value']);

export interface NextChoices {
  /** The choices that the failure itself offers. Some of them may be among the next ones too. */
  readonly ofFailure: readonly WrittenChoice[];
  readonly next: readonly WrittenChoice[];
  /** The steps of the rollback, unless they are already among the next ones. */
  readonly back: readonly WrittenChoice[];
}

export function nextChoices(fault: TaskFault, pass: Pass, { undo, resume, ...leftovers }: Leftovers): NextChoices {
  const { deps } = pass;
  const { failure } = fault;
  const canResume = hasChanged(pass) || hasTriedOwnAction(pass) || deps.recordedRun !== undefined;
  const recovery = recoveryCommands({
    resume: canResume ? resume : undefined,
    again: deps.suggestions.again,
    undo: undo?.command,
    // This failure asks for other inputs, or for a new look at everything.
    wouldResumeFail: failure.againWith !== undefined,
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
    ofFailure: [
      ...write(choicesBeforeBoot(leftovers.halfDone, failure, pass), deps),
      ...write(failure.advice?.choices ?? (needsStatus ? [seeStatus(deps)] : []), deps),
      ...asserted,
    ],
    next,
    back: back.some(step => next.some(({ command }) => command.startsWith(step.command))) ? [] : back,
  };
}

function hasChanged({ deps, progress }: Pass): boolean {
  const { ended = [], interrupted = [] } = deps.recordedRun ?? {};
  const hadChanged = interrupted.length > 0 || ended.some(({ status }) => status === 'changed');
  return hadChanged || progress.changed.size > 0 || progress.unfinishedChanges.length > 0;
}

/** A command of the user's would run again in a new run, even if somebody has done its work by hand. */
function hasTriedOwnAction({ failedHosts, progress, resultFlow }: Pass): boolean {
  const failed = [...failedHosts.values()].flatMap(({ kind, where }) => (kind === 'failed' && where ? [where] : []));
  const tasks = [...failed, ...progress.partialChanges].map(({ task }) => resultFlow.taskAt(task)?.task);
  return tasks.some(task => task?.module.kind === 'act' && canChange(task));
}

/** True if a task of the user's has failed because of what an earlier task has found. */
function restsOnResults({ where }: TaskFault, { resultFlow }: Pass): boolean {
  const reached = where && resultFlow.taskAt(where.task);
  return (
    reached !== undefined &&
    (resultFlow.sourcesOf(reached).length > 0 || rescuingBlocks({ task: reached.task.id }).length > 0)
  );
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
  const action = continueCommand === deps.suggestions.again ? 'run it again' : 'continue the run';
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
  // An initial check that failed will fail again, unless the user sets other inputs or follows the advice of `status`.
  const isInitialCheck = isUnchanged && INPUT_CODES.has(failure.code) && !recordedRun?.rewind;
  return isInitialCheck && !hasTriedOwnAction(pass) && !restsOnResults(fault, pass) ? [status] : [status, afterRepair];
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
