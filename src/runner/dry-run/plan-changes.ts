import { Refused } from '../../core/failure.ts';
import type { MembershipView, PlannedChange } from '../../core/guard.ts';
import { type Plan, tasksOfPlay } from '../../core/plan.ts';
import { predictLoss } from '../fault-tolerance.ts';
import type { RunState } from '../run-state.ts';
import { showMembership } from '../show-membership.ts';
import { holdLocks } from '../tasks/check-guards.ts';
import { refusalFailure } from '../tasks/refusal.ts';
import { confirmChanges } from './confirm.ts';
import { dryRun, needsConfirmation } from './dry-run.ts';
import { refusedChanges } from './planned-changes.ts';

/**
 * Finds the planned changes with a dry run, and asks for confirmation. If there is nothing to change, the dry run stands
 * for the run: its events are emitted, and it is returned. Throws Failure if the run must not start.
 */
export async function planChanges(
  plan: Plan,
  realRun: RunState,
  before: MembershipView | undefined,
): Promise<RunState | undefined> {
  if (realRun.check || !needsConfirmation(plan) || realRun.halted(false)) return undefined;
  const { runState: dryRunState, events } = await dryRun(plan, realRun);
  if (events) {
    for (const event of events) realRun.emit(event);
    await showMembership(plan, realRun, 'after');
    return dryRunState;
  }
  await predictLoss(plan, dryRunState, before);
  if (!realRun.halted(false)) await confirmPlannedChanges(plan, dryRunState.plannedChanges, realRun);
  realRun.adoptDryRun(dryRunState);
  return undefined;
}

async function confirmPlannedChanges(plan: Plan, changes: readonly PlannedChange[], runState: RunState): Promise<void> {
  if (changes.length === 0) return;
  // Take the locks first, so that nobody else changes the cluster while the user reads the planned changes.
  for (const { host, verdict } of changes) await holdLocks({ host }, [verdict.risk], runState);
  showPlannedChanges(plan, changes, runState);
  await confirmChanges(changes, runState);
}

/** Throws `Refused` if a guard refuses one of the changes. */
export function showPlannedChanges(plan: Plan, changes: readonly PlannedChange[], runState: RunState): void {
  if (changes.length > 0) runState.emit({ type: 'planned-changes', steps: changes });
  const tasks = plan.plays.flatMap(play => [...tasksOfPlay(play)]);
  const causes = refusedChanges(changes, runState.deps.options.allow).map(({ task, name, within, verdict }) => {
    const foreseen = tasks.find(({ id }) => id === task)?.allow ?? [];
    return {
      where: [name, ...within].join(', '),
      cause: refusalFailure(verdict, foreseen, runState.deps.options.allow),
    };
  });
  const [first] = causes;
  if (!first) return;
  const isForeseen = causes.every(({ cause }) => cause.acceptedBy.length > 0);
  const acceptedBy = isForeseen ? [...new Set(causes.flatMap(({ cause }) => cause.acceptedBy))] : [];
  throw new Refused(`${first.where}: ${first.cause.message}`, first.cause.hint, acceptedBy);
}
