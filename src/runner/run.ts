// The phases of a run. ARCHITECTURE.md describes the five parts that they use.

import type { RunResult } from '../core/event.ts';
import type { MembershipView } from '../core/guard.ts';
import { hostsOf, type Plan, tasksOfPlay } from '../core/plan.ts';
import type { Json } from '../core/value.ts';
import { assemble } from './assemble.ts';
import { showPlannedChanges } from './dry-run/confirm.ts';
import { needsConfirmation } from './dry-run/guarded-tasks.ts';
import { endRun } from './end-run.ts';
import { faultOf, type TaskFault } from './interpreter/fault.ts';
import { Connections } from './interpreter/hosts/connections.ts';
import { loginOfRun } from './interpreter/hosts/login.ts';
import { forgettingReads } from './interpreter/prompts.ts';
import type { Pass } from './interpreter/state/pass.ts';
import { runPlays } from './interpreter/steps/run-plays.ts';
import { summarizeResult } from './interpreter/summarize-result.ts';
import { secretsOfPlan } from './interpreter/variables/role-secrets.ts';
import { planChanges } from './plan-changes.ts';
import type { Assembly } from './recovery/assembly.ts';
import { recordAnswers, refuseOpenDoubts } from './recovery/resume/doubted-changes.ts';
import { settleLostValues } from './recovery/resume/lost-values.ts';
import { findDifferences } from './recovery/resume/recheck.ts';
import { resumedEvent, settleInterruptedChanges } from './recovery/resume/resume.ts';
import { takeBackAfter, undoRecordedRun } from './recovery/undo/take-back.ts';
import type { RunDeps, RunOutcome } from './run-deps.ts';
import { announceIdentity } from './safety/announce-identity.ts';
import { predictLoss } from './safety/fault-tolerance.ts';
import { probeForRun, startWatch } from './safety/membership.ts';
import { refuseRivalClusters } from './safety/other-clusters.ts';
import { compareApiServers } from './safety/proof/api-servers.ts';
import { checkFinalState } from './safety/proof/final-check.ts';
import { proveBeforeStopping } from './safety/proof/prove-members.ts';
import type { SafetyState } from './safety/safety-state.ts';
import { recordServiceLog } from './safety/service-log.ts';
import { showMembership } from './safety/show-membership.ts';

/**
 * Runs a plan, or only checks it with `check`. Everything that happens is emitted as an event. Failures on hosts do not
 * throw: they determine the result in `run-ended`. Closes all connections that it has opened.
 */
export async function run(plan: Plan, deps: RunDeps): Promise<RunOutcome> {
  const startMs = deps.clock.now();
  const own = startRun(plan, deps, startMs);
  const { pass, safety } = own;
  const isUndo = deps.recordedRun?.undoes === true;
  // The pass that determines the result. It is the dry run if that leaves nothing to do.
  let decisive = own;
  let fault: TaskFault | undefined;
  const ended = new AbortController();
  try {
    Object.assign(pass.connections, await deps.detectPlatform?.(probeForRun('localhost', pass)));
    startWatch(plan, safety, ended.signal);
    if (isUndo) await undoRun(plan, own);
    else decisive = await runPhases(plan, own);
  } catch (error) {
    fault = faultOf(error);
  }
  // Wait for background jobs before closing the connections, even after a failure.
  await pass.jobs.finish();
  try {
    // The result is settled first, so that a fault of the undo does not hide the cause.
    const summary = summarizeResult(decisive.pass, fault ?? pass.halted(false));
    if (!isUndo) await windDown(plan, summary.outcome, own);
    safety.possibleRestarts.warnIfPending();
    await recordServiceLog(safety, startMs);
    return await endRun(own, { decisive, summary, startMs });
  } finally {
    ended.abort();
    await safety.locks.release(deps.recordedRun !== undefined && needsConfirmation(plan));
    await pass.connections.close(decisive.resumption.results.unsettledHosts);
  }
}

/** Plans the changes, makes them and checks the result. Returns the pass that did the work. */
async function runPhases(plan: Plan, own: Assembly): Promise<Assembly> {
  const { pass, safety } = own;
  safety.writeWatch.follow(plan);
  await settleInterruptedChanges(pass);
  refuseOpenDoubts(pass.deps);
  await settleLostValues(plan, own, assemble);
  const wasSeen = safety.history.clusters.length > 0;
  const before = await showMembership(plan, safety, 'before');
  const differences = await findDifferences(plan, safety, wasSeen);
  const unchanged = await planChanges(plan, own, { before, differences });
  if (!pass.halted(false)) recordAnswers(pass);
  if (!unchanged) {
    await runPlays(plan, pass);
    await finishJobs(pass);
  }
  const decisive = unchanged ?? own;
  const hasWaited = decisive.pass.failedHosts.size === 0 && (await safety.possibleRestarts.waitUntilDue());
  if (!unchanged || hasWaited) await checkResult(plan, safety, before);
  await refuseRivalClusters(safety, decisive.pass);
  // A resume that has no task left must compare them too.
  if (!safety.check && !safety.halted(false) && decisive.pass.failedHosts.size === 0) await compareApiServers(safety);
  return decisive;
}

/** Takes back what a run with this outcome must not leave behind, and proves the member that a signal has interrupted. */
async function windDown(plan: Plan, outcome: RunResult, own: Assembly): Promise<void> {
  const { undo, safety } = own;
  await takeBackAfter(outcome, undo.entered, own);
  if (outcome === 'interrupted') await proveBeforeStopping(safety);
  if (undo.entered.some(({ wasTried }) => wasTried) && !safety.halted(true))
    await showMembership(plan, safety, 'after');
}

/** Takes back what the earlier processes of the run have changed. */
async function undoRun(plan: Plan, own: Assembly): Promise<void> {
  await showMembership(plan, own.safety, 'before');
  await undoRecordedRun(own, () => runPlays(plan, own.pass));
  await showMembership(plan, own.safety, 'after');
}

/** Masks the secrets of the plan from now on, and emits the first event. */
function startRun(plan: Plan, deps: RunDeps, startMs: number): Assembly {
  for (const secret of secretsOfPlan(plan, deps.inventory)) deps.hide(secret);
  const hosts = hostsOf(plan);
  const connections = new Connections(deps, startMs.toString(36), deps.connect);
  connections.defaultLogin = loginOfRun(plan.plays.flatMap(play => [...tasksOfPlay(play)]));
  const check = deps.options.check === true;
  const prompts = forgettingReads(deps.prompts, connections.clusterCache);
  const own = assemble({ ...deps, prompts }, { check, hosts, connections, emit: deps.emit });
  const inputs: Readonly<Record<string, Json>> = Object.assign({}, ...plan.plays.map(play => play.params));
  const about = { run: deps.run, playbook: plan.source.name, inputs, hosts };
  own.pass.emit(deps.recordedRun ? resumedEvent(about, deps.recordedRun) : { type: 'run-started', check, ...about });
  return own;
}

/** Waits for the tasks that were started with `poll: 0`. */
async function finishJobs({ jobs, emit }: Pass): Promise<void> {
  if (jobs.isRunning) emit({ type: 'warning', message: 'the run waits for tasks that were started with `poll: 0`' });
  await jobs.finish();
}

/** Checks what the plays have done to the cluster, or in check mode what they would do. */
async function checkResult(plan: Plan, safety: SafetyState, before: MembershipView | undefined): Promise<void> {
  await safety.commandWatch.compare();
  if (safety.check) {
    const { warnings, plannedChanges } = safety.dryRun;
    for (const message of warnings) safety.emit({ type: 'warning', message });
    await announceIdentity(plannedChanges, safety);
    showPlannedChanges(plan, safety.dryRun, safety);
    await predictLoss(plan, safety, before);
    for (const message of safety.dryRun.doubts) safety.emit({ type: 'warning', message });
  } else if (!safety.deps.abort.aborted) {
    await showMembership(plan, safety, 'after');
    await checkFinalState(plan, safety);
  }
}
