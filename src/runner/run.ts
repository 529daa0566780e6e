// The phases of a run. ARCHITECTURE.md describes the six parts that they use.

import type { RunResult } from '../core/event.ts';
import { hostsOf, type Plan, tasksOfPlan } from '../core/plan.ts';
import type { Json } from '../core/value.ts';
import { assemble } from './assemble.ts';
import { showPlannedChanges } from './dry-run/confirm.ts';
import { needsConfirmation } from './dry-run/guarded-tasks.ts';
import { endRun } from './end-run.ts';
import { faultOf, type TaskFault } from './interpreter/fault.ts';
import { Connections } from './interpreter/hosts/connections.ts';
import { loginOfRun } from './interpreter/hosts/login.ts';
import { withCacheInvalidation } from './interpreter/prompts.ts';
import type { PassKind } from './interpreter/run-context.ts';
import type { Pass } from './interpreter/state/pass.ts';
import { runPlays } from './interpreter/steps/run-plays.ts';
import { summarizeResult } from './interpreter/summarize-result.ts';
import { secretsOfPlan } from './interpreter/variables/role-secrets.ts';
import { planChanges, type Start } from './plan-changes.ts';
import type { PassParts } from './recovery/pass-parts.ts';
import { warnOfIdleAnswers } from './recovery/resume/answers.ts';
import { refuseChangedLookups } from './recovery/resume/changed-lookups.ts';
import { refuseOpenDoubts } from './recovery/resume/doubted-changes.ts';
import { planRepeatsForLostValues } from './recovery/resume/lost-values.ts';
import { findDifferences } from './recovery/resume/recheck.ts';
import { resumedEvent, settleInterruptedChanges } from './recovery/resume/resume.ts';
import { requireAllHandlers } from './recovery/resume/unrun-handlers.ts';
import { takeBackAfter, type UndoKind, undoRecordedRun } from './recovery/undo/take-back.ts';
import type { RunDeps, RunOutcome } from './run-deps.ts';
import { announceIdentity } from './safety/announce-identity.ts';
import { findDeadline } from './safety/effects/deadlines.ts';
import { checkPlannedFaultTolerance } from './safety/fault-tolerance.ts';
import { probeForRun, startWatch } from './safety/membership.ts';
import { refuseConflictingClusters } from './safety/other-clusters.ts';
import { compareApiServers } from './safety/proof/api-servers.ts';
import { checkFinalState, settleEffects } from './safety/proof/final-check.ts';
import { proveBeforeStopping } from './safety/proof/prove-members.ts';
import type { SafetyState } from './safety/safety-state.ts';
import { recordServiceLog } from './safety/service-log.ts';
import { showMembersAfterRefusal, showMembership } from './safety/show-membership.ts';

/**
 * Runs a plan, or only checks it with `check`. Everything that happens is emitted as an event. Failures on hosts do not
 * throw: they determine the result in `run-ended`. Closes all connections that it has opened.
 */
export async function run(plan: Plan, deps: RunDeps): Promise<RunOutcome> {
  const startMs = deps.clock.now();
  const parts = startRun(plan, deps, startMs);
  const { pass, safety } = parts;
  const isUndo = pass.kind.name === 'undo';
  // The pass that determines the result. It is the dry run if that leaves nothing to do.
  let resultParts = parts;
  let fault: TaskFault | undefined;
  const ended = new AbortController();
  try {
    Object.assign(pass.connections, await deps.detectPlatform?.(probeForRun('localhost', pass)));
    startWatch(plan, safety, ended.signal);
    if (pass.kind.name === 'undo') await undoRun(plan, pass.kind, parts);
    else resultParts = await runPhases(plan, parts);
  } catch (error) {
    fault = faultOf(error);
  }
  // Wait for background jobs before closing the connections, even after a failure.
  await pass.jobs.finish();
  try {
    // The result is settled first, so that a fault of the undo does not hide the cause.
    const summary = summarizeResult(resultParts.pass, fault ?? pass.halted(false));
    if (!isUndo) await windDown(plan, summary.outcome, parts);
    const deadline = findDeadline(safety);
    if (deadline) safety.emit({ type: 'warning', message: deadline.message });
    await recordServiceLog(safety);
    await safety.steps?.finish();
    return await endRun(plan, parts, { resultParts, summary, startMs });
  } finally {
    ended.abort();
    await safety.locks.release(deps.recordedRun !== undefined && needsConfirmation(plan));
    // If the journal lacks the end of a command, the resume can learn it only from the host.
    const isUnsettled = (host: string): boolean =>
      deps.hasJournalFailed?.() === true || resultParts.resumption.unsettledHosts.has(host);
    await pass.connections.close(isUnsettled);
  }
}

/** The phases of a run, in their order. Returns the pass that did the work. */
async function runPhases(plan: Plan, parts: PassParts): Promise<PassParts> {
  const { safety } = parts;
  safety.writeWatch.follow(plan);
  await prepareResume(plan, parts);
  const start = await readStart(plan, safety);
  const worker = (await planChanges(plan, parts, start)) ?? parts;
  await makeChanges(plan, parts, worker);
  await checkResult(plan, parts, worker, start);
  await refuseConflictingClusters(safety, worker.pass);
  await checkApiServers(safety, worker.pass);
  requireAllHandlers(plan, parts, worker.pass);
  return worker;
}

/** Settles what the earlier processes of the run have left open. */
async function prepareResume(plan: Plan, parts: PassParts): Promise<void> {
  await settleInterruptedChanges(parts.pass);
  refuseOpenDoubts(parts.pass.deps);
  warnOfIdleAnswers(parts.pass);
  await planRepeatsForLostValues(plan, parts, assemble);
  await refuseChangedLookups(plan, parts, assemble);
}

async function readStart(plan: Plan, safety: SafetyState): Promise<Start> {
  const wasSeen = safety.history.clusters.length > 0;
  const before = await showMembership(plan, safety, 'before');
  return { before, differences: await findDifferences(plan, safety, wasSeen) };
}

/** Runs the plays, unless the `worker` is a dry run that has found nothing to change. */
async function makeChanges(plan: Plan, { pass, resumption }: PassParts, worker: PassParts): Promise<void> {
  if (!pass.halted(false)) resumption.recordAnswers();
  if (worker.pass !== pass) return;
  await runPlays(plan, pass);
  if (pass.jobs.isRunning)
    pass.emit({ type: 'warning', message: 'the run waits for tasks that were started with `poll: 0`' });
  await pass.jobs.finish();
}

/** Checks what the plays have done to the cluster, or in check mode what they would do. */
async function checkResult(plan: Plan, parts: PassParts, worker: PassParts, { before }: Start): Promise<void> {
  const { safety } = parts;
  const hasWaited = await settleEffects(safety, worker.pass);
  if (worker !== parts && !hasWaited) return;
  await safety.commandWatch.compare();
  if (safety.kind.predicts) {
    const { warnings, plannedChanges } = safety.dryRun;
    for (const message of warnings) safety.emit({ type: 'warning', message });
    await announceIdentity(plannedChanges, safety);
    showPlannedChanges(plan, safety.dryRun, safety);
    await checkPlannedFaultTolerance(plan, safety, before);
    for (const message of safety.dryRun.doubts) safety.emit({ type: 'warning', message });
  } else if (!safety.deps.abort.aborted) {
    await showMembership(plan, safety, 'after');
    await checkFinalState(plan, safety);
  }
}

/** A resume that has no task left must compare them too. */
async function checkApiServers(safety: SafetyState, { failedHosts }: Pass): Promise<void> {
  if (!safety.kind.predicts && !safety.halted(false) && failedHosts.size === 0) await compareApiServers(safety);
}

/** Takes back what a run with this outcome must not leave behind, and proves the member that a signal has interrupted. */
async function windDown(plan: Plan, outcome: RunResult, parts: PassParts): Promise<void> {
  const { undo, safety } = parts;
  await takeBackAfter(outcome, undo.entered, parts);
  if (outcome === 'interrupted') await proveBeforeStopping(safety);
  if (undo.entered.some(({ wasTried }) => wasTried) && !safety.halted(true))
    await showMembership(plan, safety, 'after');
  else if (outcome === 'refused' && !safety.halted(true)) await showMembersAfterRefusal(safety);
}

/** Takes back what the earlier processes of the run have changed. */
async function undoRun(plan: Plan, kind: UndoKind, parts: PassParts): Promise<void> {
  await showMembership(plan, parts.safety, 'before');
  await undoRecordedRun(kind, parts, () => runPlays(plan, parts.pass));
  await showMembership(plan, parts.safety, 'after');
}

/** Masks the secrets of the plan from now on, and emits the first event. */
function startRun(plan: Plan, deps: RunDeps, startMs: number): PassParts {
  for (const secret of secretsOfPlan(plan, deps.inventory)) deps.hide(secret);
  const hosts = hostsOf(plan);
  const connections = new Connections(deps, startMs.toString(36), deps.connect);
  connections.defaultLogin = loginOfRun(tasksOfPlan(plan));
  const check = deps.options.check === true;
  const prompts = withCacheInvalidation(deps.prompts, connections.clusterCache);
  const parts = assemble({ ...deps, prompts }, { kind: kindOf(deps), hosts, connections, emit: deps.emit });
  const inputs: Readonly<Record<string, Json>> =
    deps.shownInputs ?? Object.assign({}, ...plan.plays.map(play => play.params));
  const about = { run: deps.run, playbook: plan.source.name, inputs, hosts };
  parts.pass.emit(
    deps.recordedRun ? resumedEvent(about, deps.recordedRun, deps.options) : { type: 'run-started', check, ...about },
  );
  return parts;
}

function kindOf({ options, recordedRun }: RunDeps): PassKind {
  if (recordedRun?.undoes) return { name: 'undo', predicts: false, isReplaying: false };
  return options.check ? { name: 'dry-run', predicts: true } : { name: 'real', predicts: false };
}
