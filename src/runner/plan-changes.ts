import { Refused } from '../core/failure.ts';
import type { MembershipView } from '../core/guard.ts';
import { hostsOf, type Plan } from '../core/plan.ts';
import { assemble } from './assemble.ts';
import type { BeginPass } from './dry-run/check-pass.ts';
import { CLUSTER_CHANGED, confirmChanges, describeDifferences, showPlannedChanges } from './dry-run/confirm.ts';
import { type DryRunResult, runDry } from './dry-run/dry-run.ts';
import { hasUnknownTasksOn, needsConfirmation } from './dry-run/guarded-tasks.ts';
import { needsGuard, refusedChanges } from './dry-run/planned-changes.ts';
import { UNKNOWN_EFFECT } from './dry-run/refusal.ts';
import { leftStopped } from './dry-run/stopped-hosts.ts';
import { runPlays } from './interpreter/steps/run-plays.ts';
import type { PassParts } from './recovery/pass-parts.ts';
import { recheck } from './recovery/resume/recheck.ts';
import { announceIdentity } from './safety/announce-identity.ts';
import { settle } from './safety/effects/settle.ts';
import { checkPlannedFaultTolerance } from './safety/fault-tolerance.ts';
import { holdLocks } from './safety/guards/check-guards.ts';
import { prepareCacheHandOver } from './safety/hand-over.ts';
import { clusterAt, readAndRecordMembership, targetCluster } from './safety/membership.ts';
import { changesMembers, recordApiServers } from './safety/proof/api-servers.ts';
import type { SafetyState } from './safety/safety-state.ts';
import { showMembership } from './safety/show-membership.ts';

/** The cluster at the start of a process, and the changes by others that a resume has found in it. */
export interface Start {
  readonly before: MembershipView | undefined;
  readonly differences: readonly string[];
}

/**
 * Finds the planned changes with a dry run, and asks for confirmation. If there is nothing to change, the dry run
 * replaces the real run: its events are emitted, and its state is returned.
 * Throws Failure if the run must not start.
 */
export async function planChanges(
  plan: Plan,
  real: PassParts,
  { before, differences }: Start,
): Promise<PassParts | undefined> {
  const { safety } = real;
  const needsDryRun = needsConfirmation(plan) || differences.length > 0;
  if (safety.kind.predicts || safety.halted(false)) return undefined;
  if (!needsDryRun) return await refuseScriptsEarly(plan, safety);
  // A resume must not plan with a member down that is only starting.
  await settle(safety, { cluster: targetCluster(safety), until: ['return'] });
  const handOver = prepareCacheHandOver(safety, before);
  const result = await runDry(plan, safety.deps, dryRunsOf(plan, safety));
  const { checked, events, refusal } = result;
  if (events) {
    if (checked.pass.failedHosts.size > 0) safety.emit({ type: 'dry-run', hasFailed: true });
    real.resumption.recordAnswers();
    for (const event of events) safety.emit(event);
    await showMembership(plan, safety, 'after');
    return checked;
  }
  const { plannedChanges } = checked.dryRun;
  if (!safety.halted(false)) await recheck(plan, safety, { remaining: checked.dryRun, differences }, assemble);
  // A guard's refusal comes first, because it is more precise and may be the cause of the failure.
  if (refusal && refusedChanges(plannedChanges, safety.consent.allowed).length === 0) throw refusal;
  await checkPlannedFaultTolerance(plan, checked.safety, before);
  if (!safety.halted(false)) await confirmPlannedChanges(plan, result, safety);
  const memberChange = plannedChanges.find(({ verdict }) => changesMembers(verdict.risk));
  if (memberChange && !safety.halted(false)) await recordApiServers(memberChange.host, safety);
  if (!safety.halted(false)) await handOver();
  safety.consent.plannedCalls = checked.safety.consent.plannedCalls;
  real.dryRun.adopt(checked.dryRun);
  real.resumption.decisions.adopt(checked.resumption.decisions);
  return undefined;
}

/**
 * While the cluster cannot spare a voter, a task of unknown effect on one is refused. A dry run finds that out before any
 * other host has changed. Whatever else it finds is left to the run.
 */
async function refuseScriptsEarly(plan: Plan, safety: SafetyState): Promise<undefined> {
  const cluster = targetCluster(safety);
  // A voter that the run's own script has stopped is judged by other rules.
  if (safety.history.watchedVoters.length > 0) return;
  if (safety.consent.allows(UNKNOWN_EFFECT) || !hasUnknownTasksOn(cluster.hosts, plan)) return;
  const status = (await safety.commandWatch.recentView(cluster))?.quorumStatus;
  if (status?.spareVoters !== 0 || status.healthy === status.voters) return;
  safety.emit({ type: 'dry-run' });
  const { pass, dryRun } = dryRunsOf(plan, safety)(safety.deps, () => {}, 'dry-run');
  await runPlays(plan, pass);
  if (refusedChanges(dryRun.plannedChanges, safety.consent.allowed).length > 0)
    showPlannedChanges(plan, dryRun, safety);
}

/** Returns the function that assembles the pass of a dry run. It begins with the members that the run has just read. */
function dryRunsOf(plan: Plan, { connections, consent, history }: SafetyState): BeginPass<PassParts> {
  return (deps, emit, name) => {
    const checked = assemble(deps, {
      kind: { name, predicts: true },
      hosts: hostsOf(plan),
      connections,
      emit,
      allowed: consent.allowed,
    });
    const [{ access }] = deps.clusters;
    const stopped = history.at(access)?.members.filter(({ state }) => state === 'stopped') ?? [];
    checked.dryRun.inheritStops(stopped.map(({ host }) => host));
    const before = history.lastReading(access);
    if (before) checked.safety.history.noteReading(access, before);
    if (before?.view) checked.pass.emit({ type: 'membership', moment: 'before', view: before.view });
    return checked;
  };
}

async function confirmPlannedChanges(
  plan: Plan,
  { checked: { dryRun, pass }, doubt }: DryRunResult<PassParts>,
  safety: SafetyState,
): Promise<void> {
  const changes = dryRun.plannedChanges;
  // Take the locks first, so that nobody else changes the cluster while the user reads the planned changes.
  for (const [host, ofHost] of Map.groupBy(changes, change => change.host))
    await holdLocks(
      { host },
      ofHost.map(({ verdict }) => verdict.risk),
      safety,
    );
  const writesIdentity = await announceIdentity(changes, safety);
  showPlannedChanges(plan, dryRun, safety, pass.failedHosts.size === 0 ? leftStopped(dryRun.effects) : []);
  // The doubts come last, so that they appear right above the prompt.
  for (const message of dryRun.doubts.concat(doubt ?? [])) safety.emit({ type: 'warning', message });
  if (!needsGuard(changes.map(({ verdict }) => verdict.risk))) return;
  await confirmChanges(changes, safety);
  if (!safety.deps.options.yes) await refuseIfChangedMeanwhile(safety);
  if (writesIdentity) await safety.locks.writeIdentity();
}

/**
 * Refuses the run if the cluster changed during the prompt. A prompt can wait for hours, and unguarded tasks, such as
 * stopping an API server, may run first.
 */
async function refuseIfChangedMeanwhile(safety: SafetyState): Promise<void> {
  const { history } = safety;
  const atPrompt = history.differences;
  for (const { access } of history.clusters) await readAndRecordMembership(safety, clusterAt(access, safety));
  const differences = history.differences.filter(difference => !atPrompt.includes(difference));
  if (differences.length === 0 || safety.consent.allows(CLUSTER_CHANGED)) return;
  const note = 'the same command plans the changes again, for the cluster as it is now';
  throw new Refused(describeDifferences(differences), { note });
}
