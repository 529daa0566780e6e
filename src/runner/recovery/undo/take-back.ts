// Takes back the changes of a run that did not succeed.

import { ONLY_STATUS } from '../../../core/commands/choice.ts';
import type { RunResult, UndoSummary } from '../../../core/event.ts';
import { Failure, Refused } from '../../../core/failure.ts';
import { withoutUndefined } from '../../../core/without-undefined.ts';
import { CLUSTER_CHANGED } from '../../dry-run/confirm.ts';
import { haltsRun, reportOf } from '../../interpreter/fault.ts';
import type { PassKind } from '../../interpreter/run-context.ts';
import { callerOfRun } from '../../run-deps.ts';
import type { SafetyState } from '../../safety/safety-state.ts';
import type { Undoable, UndoLog } from './undo-log.ts';

export type UndoKind = Extract<PassKind, { name: 'undo' }>;

export interface UndoContext {
  readonly undo: UndoLog;
  readonly safety: SafetyState;
}

/**
 * Takes back what a run with this outcome must not leave behind: everything after a failure or a refusal, and only the
 * block that could not be finished after an interruption. If the run has lost its lock or met a bug, nothing is safe.
 */
export async function takeBackAfter(
  outcome: RunResult,
  undoables: readonly Undoable[],
  context: UndoContext,
): Promise<void> {
  if (outcome === 'failed' || outcome === 'refused' || outcome === 'unreachable') await takeBack(undoables, context);
  else if (outcome === 'interrupted')
    await takeBack(
      undoables.filter(({ progress }) => progress === 'failed'),
      context,
    );
}

/**
 * Runs the `undo` sections of the armed blocks: first on the hosts whose members are not proven, then the latest first.
 * A section that fails does not keep the others from running, but a refusal does.
 */
async function takeBack(undoables: readonly Undoable[], { undo, safety }: UndoContext): Promise<void> {
  const isUnproven = ({ block }: Undoable): number => Number(safety.history.isTouched(block.host));
  for (const undoable of undoables.toReversed().toSorted((a, b) => isUnproven(b) - isUnproven(a))) {
    const { block } = undoable;
    if (safety.halted(true)) return;
    if (!undo.isArmed(block) || undoable.wasTried) continue;
    undoable.wasTried = true;
    undo.record(block, 'started');
    const fault = await undoable.takeBack();
    // A section that must not go back ends with `meta: clear_undo`, and has then taken nothing back.
    if (undo.isArmed(block)) undo.record(block, fault ? 'failed' : 'done');
    undo.fault ??= fault;
    if (fault && haltsRun(fault)) return;
  }
}

/**
 * Implements `quorate undo`. It replays the recorded results, which enters each block with the variables that it had,
 * and then takes the armed blocks back. Throws the reason if any is left.
 */
export async function undoRecordedRun(
  kind: UndoKind,
  context: UndoContext,
  replay: () => Promise<void>,
): Promise<void> {
  const { undo, safety } = context;
  refuseIfMembersChanged(safety);
  const wanted = undo.armed.length;
  kind.isReplaying = true;
  await replay().finally(() => {
    kind.isReplaying = false;
  });
  await takeBack(undo.entered, context);
  if (undo.fault) throw undo.fault.failure;
  const [left] = undo.armed;
  if (!left && undo.takenBack.length < wanted)
    throw new Failure('condition-not-met', 'the playbook does not take these changes back, and has said why above', {
      choices: [ONLY_STATUS],
    });
  if (left && !safety.halted(false))
    throw new Failure(
      'not-resumable',
      `“${left.name}” cannot be taken back, because the journal lacks results that it needs`,
      {
        note: 'make the opposite change with a new run',
      },
    );
}

/** The `undo` sections depend on what the run had read, so the user must decide if the members have changed since. */
function refuseIfMembersChanged({ history, consent, deps }: SafetyState): void {
  const differences = history.clusters.flatMap(({ access }) => history.memberDifferencesAt(access));
  if (differences.length === 0 || consent.allows(CLUSTER_CHANGED)) return;
  const command = `${deps.undoCommand} --allow ${CLUSTER_CHANGED}`;
  const message = `the cluster has changed since the run: ${differences.join('; ')}; nothing was taken back`;
  const purpose = 'To take the changes back on the members that remain';
  throw new Refused(message, { choices: [{ purpose, command, replacesRun: true }] });
}

/** Summarizes the undo for the last event of a run. A run that succeeded has nothing to take back. */
export function summarizeUndo(outcome: RunResult, { undo, safety: { deps } }: UndoContext): UndoSummary | undefined {
  const done = undo.takenBack.map(({ name }) => name);
  const left = outcome === 'done' ? [] : undo.armed.map(({ name }) => name);
  if (done.length + left.length === 0) return undefined;
  const error = undo.fault && reportOf(undo.fault.failure, callerOfRun(deps));
  return withoutUndefined({
    done,
    left,
    error,
    isRequested: deps.recordedRun?.undoes || undefined,
    command: left.length > 0 ? deps.undoCommand : undefined,
  });
}
