import type { RunResult } from '../core/event.ts';
import type { MembershipView } from '../core/guard.ts';
import { hostsOf, type Plan, tasksOfPlay } from '../core/plan.ts';
import type { Json } from '../core/value.ts';
import { needsConfirmation } from './dry-run/dry-run.ts';
import { endRun } from './end-run.ts';
import { type Fault, faultOf } from './interpreter/fault.ts';
import { Connections } from './interpreter/hosts/connections.ts';
import { loginOfRun } from './interpreter/hosts/login.ts';
import { RunState } from './interpreter/state/pass.ts';
import { runPlays } from './interpreter/steps/run-plays.ts';
import { summarizeResult } from './interpreter/summarize-result.ts';
import { secretsOfPlan } from './interpreter/variables/role-secrets.ts';
import { planChanges, showPlannedChanges } from './plan-changes.ts';
import { findDifferences } from './recovery/resume/recheck.ts';
import { resumedEvent, settleInterruptedChanges } from './recovery/resume/resume.ts';
import { takeBackAfter, undoRecordedRun } from './recovery/undo/take-back.ts';
import type { RunDeps, RunOutcome } from './run-deps.ts';
import { announceIdentity } from './safety/announce-identity.ts';
import { predictLoss } from './safety/fault-tolerance.ts';
import { probeForRun, startWatch } from './safety/membership.ts';
import { refuseRivalClusters } from './safety/other-clusters.ts';
import { checkFinalState } from './safety/proof/final-check.ts';
import { proveBeforeStopping } from './safety/proof/prove-members.ts';
import { showMembership } from './safety/show-membership.ts';

/**
 * Runs a plan, or only checks it with `check`. Everything that happens is emitted as an event. Failures on hosts do not
 * throw: they determine the result in `run-ended`. Closes all connections that it has opened.
 */
export async function run(plan: Plan, deps: RunDeps): Promise<RunOutcome> {
  const startMs = deps.clock.now();
  const runState = startRun(plan, deps, startMs);
  let pass = runState;
  let fault: Fault | undefined;
  const ended = new AbortController();
  try {
    Object.assign(runState.connections, await deps.detectPlatform?.(probeForRun('localhost', runState)));
    startWatch(plan, runState, ended.signal);
    if (deps.recordedRun?.undoes) await undoRun(plan, runState);
    else pass = await runPasses(plan, runState);
  } catch (error) {
    fault = faultOf(error);
  }
  // Wait for background jobs before closing the connections, even after a failure.
  await runState.jobs.finish();
  try {
    // The result is settled first, so that a fault of the undo does not hide the cause.
    const summary = summarizeResult(pass, fault ?? runState.halted(false));
    if (!deps.recordedRun?.undoes) await windDown(plan, summary.outcome, runState);
    return await endRun(runState, { pass, summary, startMs });
  } finally {
    ended.abort();
    await runState.locks.release(deps.recordedRun !== undefined && needsConfirmation(plan));
    await runState.connections.close(pass.resumeState.unsettledHosts);
  }
}

/** Plans the changes, makes them and checks the result. Returns the pass that did the work, which may be the dry run. */
async function runPasses(plan: Plan, runState: RunState): Promise<RunState> {
  await settleInterruptedChanges(runState);
  const wasSeen = runState.history.clusters.length > 0;
  const before = await showMembership(plan, runState, 'before');
  const differences = await findDifferences(plan, runState, wasSeen);
  const unchanged = await planChanges(plan, runState, { before, differences });
  if (!unchanged) {
    await runPlays(plan, runState);
    await finishJobs(runState);
    await runState.commandWatch.compare();
    await checkResult(plan, runState, before);
  }
  await refuseRivalClusters(runState, unchanged ?? runState);
  return unchanged ?? runState;
}

/** Takes back what a run with this outcome must not leave behind, and proves the member that a signal has interrupted. */
async function windDown(plan: Plan, outcome: RunResult, runState: RunState): Promise<void> {
  const { entered } = runState.undo;
  await takeBackAfter(outcome, entered, runState);
  if (outcome === 'interrupted') await proveBeforeStopping(runState);
  if (entered.some(({ wasTried }) => wasTried) && !runState.halted(true)) await showMembership(plan, runState, 'after');
}

/** Takes back what the earlier processes of the run have changed. */
async function undoRun(plan: Plan, runState: RunState): Promise<void> {
  await showMembership(plan, runState, 'before');
  await undoRecordedRun(plan, runState, runPlays);
  await showMembership(plan, runState, 'after');
}

/** Masks the secrets of the plan from now on, and emits the first event. */
function startRun(plan: Plan, deps: RunDeps, startMs: number): RunState {
  for (const secret of secretsOfPlan(plan, deps.inventory)) deps.hide(secret);
  const hosts = hostsOf(plan);
  const connections = new Connections(deps, startMs.toString(36), deps.connect);
  connections.defaultLogin = loginOfRun(plan.plays.flatMap(play => [...tasksOfPlay(play)]));
  const check = deps.options.check === true;
  const runState = new RunState(deps, { check, hosts, connections, emit: deps.emit });
  const inputs: Readonly<Record<string, Json>> = Object.assign({}, ...plan.plays.map(play => play.params));
  const about = { run: deps.run, playbook: plan.source.name, inputs, hosts };
  runState.emit(deps.recordedRun ? resumedEvent(about, deps.recordedRun) : { type: 'run-started', check, ...about });
  return runState;
}

/** Waits for the tasks that were started with `poll: 0`. */
async function finishJobs(runState: RunState): Promise<void> {
  const { jobs } = runState;
  if (jobs.isRunning)
    runState.emit({ type: 'warning', message: 'the run waits for tasks that were started with `poll: 0`' });
  await jobs.finish();
}

/** Checks what the plays have done to the cluster, or in check mode what they would do. */
async function checkResult(plan: Plan, runState: RunState, before: MembershipView | undefined): Promise<void> {
  if (runState.check) {
    for (const message of runState.keptFiles.warnings) runState.emit({ type: 'warning', message });
    await announceIdentity(runState.plannedChanges, runState);
    showPlannedChanges(plan, runState.plannedChanges, runState);
    await predictLoss(plan, runState, before);
  } else if (!runState.deps.abort.aborted) {
    await showMembership(plan, runState, 'after');
    await checkFinalState(plan, runState);
  }
}
