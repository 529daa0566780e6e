import { Refused } from '../core/failure.ts';
import type { MembershipView, PlannedChange } from '../core/guard.ts';
import { type Plan, tasksOfPlay } from '../core/plan.ts';
import { forgetSharedReads } from '../host/shared-reads.ts';
import { CLUSTER_CHANGED, confirmChanges, describeDifferences } from './dry-run/confirm.ts';
import { dryRun, needsConfirmation } from './dry-run/dry-run.ts';
import { refusedChanges } from './dry-run/planned-changes.ts';
import { refusalFailure } from './dry-run/refusal.ts';
import type { RunState } from './interpreter/state/pass.ts';
import { recheck } from './recovery/resume/recheck.ts';
import { announceIdentity } from './safety/announce-identity.ts';
import { predictLoss } from './safety/fault-tolerance.ts';
import { holdLocks, needsGuard } from './safety/guards/check-guards.ts';
import { prepareHandOver } from './safety/hand-over.ts';
import { clusterAt, watchMembership } from './safety/membership.ts';
import { showMembership } from './safety/show-membership.ts';

/**
 * Finds the planned changes with a dry run, and asks for confirmation. If there is nothing to change, the dry run
 * replaces the real run: its events are emitted, and its state is returned. `differences` lists the outside changes
 * that a resume has found. Throws Failure if the run must not start.
 */
export async function planChanges(
  plan: Plan,
  realRun: RunState,
  { before, differences }: { readonly before: MembershipView | undefined; readonly differences: readonly string[] },
): Promise<RunState | undefined> {
  const needsDryRun = needsConfirmation(plan) || differences.length > 0;
  if (realRun.check || !needsDryRun || realRun.halted(false)) return undefined;
  const handOver = prepareHandOver(realRun, before);
  const { runState: dryRunState, events, refusal } = await dryRun(plan, realRun);
  if (events) {
    for (const event of events) realRun.emit(event);
    await showMembership(plan, realRun, 'after');
    return dryRunState;
  }
  if (!realRun.halted(false)) await recheck(plan, realRun, { remaining: dryRunState, differences });
  // A guard's refusal comes first, because it is more precise and may be the cause of the failure.
  if (refusal && refusedChanges(dryRunState.plannedChanges, realRun.allowed).length === 0) throw refusal;
  await predictLoss(plan, dryRunState, before);
  if (!realRun.halted(false)) await confirmPlannedChanges(plan, dryRunState.plannedChanges, realRun);
  if (!realRun.halted(false)) await handOver();
  realRun.adoptDryRun(dryRunState);
  return undefined;
}

async function confirmPlannedChanges(plan: Plan, changes: readonly PlannedChange[], runState: RunState): Promise<void> {
  if (changes.length === 0) return;
  // Take the locks first, so that nobody else changes the cluster while the user reads the planned changes.
  for (const [host, ofHost] of Map.groupBy(changes, change => change.host))
    await holdLocks(
      { host },
      ofHost.map(({ verdict }) => verdict.risk),
      runState,
    );
  const writesIdentity = await announceIdentity(changes, runState);
  showPlannedChanges(plan, changes, runState);
  if (!needsGuard(changes.map(({ verdict }) => verdict.risk))) return;
  await confirmChanges(changes, runState);
  if (!runState.deps.options.yes) await refuseIfChangedMeanwhile(runState);
  if (writesIdentity) await runState.locks.writeIdentity();
}

/**
 * Refuses the run if the cluster changed during the prompt. A prompt can wait for hours, and unguarded tasks, such as
 * stopping an API server, may run first.
 */
async function refuseIfChangedMeanwhile(runState: RunState): Promise<void> {
  const { history } = runState;
  const atPrompt = history.differences;
  forgetSharedReads(runState.connections.clusterCache);
  for (const { access } of history.clusters) await watchMembership(runState, clusterAt(access, runState));
  const differences = history.differences.filter(difference => !atPrompt.includes(difference));
  if (differences.length === 0 || runState.allowed.includes(CLUSTER_CHANGED)) return;
  const hint = 'the same command plans the changes again, for the cluster as it is now';
  throw new Refused(`${describeDifferences(differences)}; nothing was changed`, hint, []);
}

/** Shows the planned changes, and throws `Refused` if a guard refuses one of them. */
export function showPlannedChanges(plan: Plan, changes: readonly PlannedChange[], runState: RunState): void {
  if (changes.length > 0) runState.emit({ type: 'planned-changes', steps: changes });
  const tasks = plan.plays.flatMap(play => [...tasksOfPlay(play)]);
  const causes = refusedChanges(changes, runState.allowed).map(({ task, name, within, verdict }) => {
    const foreseen = tasks.find(({ id }) => id === task)?.allow ?? [];
    return {
      where: [name, ...within].join(', '),
      cause: refusalFailure(verdict, foreseen, runState.allowed),
    };
  });
  const [first] = causes;
  if (!first) return;
  const isForeseen = causes.every(({ cause }) => cause.acceptedBy.length > 0);
  const acceptedBy = isForeseen ? [...new Set(causes.flatMap(({ cause }) => cause.acceptedBy))] : [];
  throw new Refused(`${first.where}: ${first.cause.message}`, first.cause.hint, acceptedBy);
}
