// Chooses the commands that the end of a run offers for continuing or rolling back.

import {
  type Choice,
  isRunAgain,
  runAgain,
  seeStatus,
  type WrittenChoice,
  writeChoice,
} from '../../core/commands/choice.ts';
import { costOf } from '../../core/commands/costs.ts';
import { isShippedName, STATUS } from '../../core/commands/next-command.ts';
import type { UndoSummary } from '../../core/event.ts';
import { Refused } from '../../core/failure.ts';
import type { HalfDone } from '../../core/survey/half-done.ts';
import { recoveryCommands } from '../../core/survey/recovery-commands.ts';
import { REVERTED_STOP } from '../dry-run/refusal.ts';
import type { TaskFault } from '../interpreter/fault.ts';
import type { Pass } from '../interpreter/state/pass.ts';
import { canChange } from '../interpreter/state/result-flow.ts';
import { rescuingBlocks } from '../journal/positions.ts';
import { callerOfRun, type RunDeps } from '../run-deps.ts';
import { choicesBeforeBoot, offHostsIn } from '../safety/before-boot.ts';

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
  const offHosts = offHostsIn(leftovers.halfDone, failure, pass);
  const recovery = recoveryCommands({
    resume: canResume ? resume : undefined,
    undo: undo?.command,
    offHosts,
    ...leftovers,
  });
  const onward = choicesToContinue(fault, recovery.on, pass);
  const offered = undo ? afterUndo(undo, fault, onward) : onward;
  const next = write(hasEtcd(deps) ? offered : offered.filter(({ command }) => command !== STATUS), deps);
  const back = write(recovery.back, deps);
  const needsStatus = fault.kind === 'interrupted' && canResume && !leftovers.hasQuorum;
  return {
    ofFailure: write(
      [...choicesBeforeBoot(leftovers.halfDone, offHosts), ...failure.choices, ...(needsStatus ? [seeStatus()] : [])],
      deps,
    ),
    next,
    back: back.some(step => next.some(({ command }) => command.startsWith(step.command))) ? [] : back,
  };
}

/** Under BCM, a cluster also exists while no node has its role. */
const hasEtcd = ({ inventory: { groups }, clusters }: RunDeps): boolean =>
  groups.has('headnode') || clusters.some(({ group }) => (groups.get(group)?.length ?? 0) > 0);

/** A check of a shipped playbook that offers no command of its own has found a wrong input. */
function seeInputs({ suggestions }: RunDeps): readonly Choice[] {
  const playbook = suggestions.run?.playbook ?? '';
  if (playbook === '' || !isShippedName(playbook)) return [];
  return [{ purpose: 'Correct the command. To see its inputs', command: `quorate doc ${playbook}` }];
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
 * Offers `resume`, or else a new run, with the options that it needs to get past the failure. Offers neither if it would
 * only fail again.
 */
function choicesToContinue(fault: TaskFault, resume: string | undefined, pass: Pass): readonly Choice[] {
  const { kind, failure } = fault;
  const { recordedRun, options } = pass.deps;
  const status = seeStatus();
  const action = resume === undefined ? 'run it again' : 'continue the run';
  const onward = (purpose: string, words = '', allow: readonly string[] = []): Choice => {
    if (resume === undefined) return { ...runAgain(words, allow), purpose };
    return {
      purpose,
      command: `${resume} ${words}`.trimEnd(),
      cost: costOf({ playbook: '', allow }),
      continuesRun: true,
    };
  };
  const isUnchanged = !hasChanged(pass);
  if (kind === 'defect') return [status];
  // The user knows why the run was stopped, so without changes there is nothing to suggest.
  if (kind === 'interrupted') return isUnchanged && !recordedRun ? [] : [onward(`To ${action}`)];

  const isOver = kind === 'refused' || isUnchanged;
  const instead = failure.choices.filter(({ replacesRun }) => replacesRun === 'always' || (replacesRun && isOver));
  // Only the user can choose among the answers to a question of a resume.
  if (instead.length > 0 || failure.code === 'outcome-unknown') return instead;
  const newRun = failure.choices.find(({ command }) => isRunAgain(command));
  if (newRun) return [status, newRun];

  const isSameCommand = isUnchanged || recordedRun !== undefined;
  if (failure.code === 'not-confirmed' && !(options.yes && isSameCommand))
    return [onward('To accept the planned changes without a question', '--yes')];
  if (failure instanceof Refused && failure.acceptedBy.length > 0) {
    const words = failure.acceptedBy.map(name => `--allow ${name}`).join(' ');
    const acceptance = onward('Only if you accept the risk', words, failure.acceptedBy);
    // That refusal is about the playbook, and `status` would find nothing.
    return isUnchanged && failure.acceptedBy.join() === REVERTED_STOP ? [acceptance] : [status, acceptance];
  }
  if (kind === 'refused' && isSameCommand) return [status];
  // An initial check that failed will fail again, unless the user sets other inputs or follows the advice of `status`.
  const isInitialCheck = isUnchanged && INPUT_CODES.has(failure.code) && !recordedRun?.rewind;
  if (isInitialCheck && !hasTriedOwnAction(pass) && !restsOnResults(fault, pass))
    return failure.choices.length > 0 ? [status] : [...seeInputs(pass.deps), status];
  return [status, onward(`When the cause is repaired, ${action}`)];
}

/** A run that has been taken back is not resumed, because it would fail in the same way. */
function afterUndo(
  { done, command }: UndoSummary,
  { kind, failure }: TaskFault,
  onward: readonly Choice[],
): readonly Choice[] {
  const status = seeStatus();
  const namesUndo = onward.some(one => command && typeof one.command === 'string' && one.command.startsWith(command));
  if (kind === 'defect' || kind === 'locked' || namesUndo) return onward;
  if (failure.code === 'outcome-unknown') return onward;
  if (kind === 'interrupted') return done.length > 0 ? [status, ...onward] : onward;
  return command === undefined ? [status] : [status, { purpose: 'To take back what is still in effect', command }];
}

/** Writes choices with the options and the state directory of this run. */
function write(choices: readonly Choice[], deps: RunDeps): WrittenChoice[] {
  return choices.map(choice => {
    const written = writeChoice(choice, callerOfRun(deps));
    const prefix = written.command.startsWith('quorate ') ? (deps.suggestions.prefix ?? '') : '';
    return { ...written, command: prefix + written.command };
  });
}
