import { seeStatus } from '../../../core/commands/choice.ts';
import { executionKey, isShippedStep } from '../../../core/event.ts';
import { Failure } from '../../../core/failure.ts';
import {
  type ClusterAccess,
  describeDrift,
  isAllowed,
  type Judgement,
  type MembershipView,
  type QuorumStatus,
  type Risk,
  type Verdict,
} from '../../../core/guard.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import { confirmChanges, confirmVerdict } from '../../dry-run/confirm.ts';
import { stepThatStops } from '../../dry-run/interruptions.ts';
import { affectsCluster, describeChange, needsGuard, plannedChange } from '../../dry-run/planned-changes.ts';
import { refusalFailure } from '../../dry-run/refusal.ts';
import { faultOf } from '../../interpreter/fault.ts';
import { hostOf, probeOf, withoutTaskOptions } from '../../interpreter/hosts/host.ts';
import { awaitCluster } from '../await-cluster.ts';
import type { LockClient } from '../locks.ts';
import { clusterAt, clusterOn, reportMembers, reportView } from '../membership.ts';
import { concernsEtcd, hasProvenConnections, touchesOf } from '../proof/touches.ts';
import { isAsHealthyAs, isSingleRestart, planLeadershipTransfer } from '../rolling-restart.ts';
import type { GuardedAttempt, SafetyState } from '../safety-state.ts';
import { assumeReturnsFor } from './assumed-returns.ts';
import { withImpliedStarts } from './implied-starts.ts';
import { isUnconfirmedLoss } from './losses.ts';
import { refuseIfManagedElsewhere } from './managed-elsewhere.ts';
import { isPermittedUndo } from './waived-risks.ts';

/**
 * True if the change starts etcd, or exposes old data. It needs neither the lock nor a quorum, but the guard checks the
 * settings with which etcd starts, or the disks with the data.
 */
function isJudgedWithoutQuorum(risk: Risk): boolean {
  return (
    risk.kind === 'start' || risk.kind === 'exposure' || (risk.kind === 'configuration' && risk.starts !== undefined)
  );
}

/**
 * Checks a change against the live cluster, just before it is made. Returns the verdicts if it may be made; otherwise
 * throws Failure `guard-refused` or `not-confirmed`, which playbooks cannot catch.
 */
export async function checkGuards(risks: readonly Risk[], attempt: GuardedAttempt): Promise<readonly Verdict[]> {
  const { safety, where, stepHooks } = attempt;
  safety.dryRun.expectedOverlays.verify(executionKey(where), risks);
  // A prompt can wait for hours, so everything is checked again after each one.
  for (;;) {
    await holdLocks({ host: where.on, login: where.as }, risks, safety);
    const transfer = await planLeadershipTransfer(risks, attempt);
    if (transfer && (await stepHooks?.askAboutTransfer(transfer.name, transfer.verdict))) continue;
    if (transfer) {
      safety.emit({ type: 'judged', where, verdict: transfer.verdict });
      const host = hostOf(where.on, withoutTaskOptions(attempt.connectionOptions));
      await safety.deps.transferLeadership(host, transfer.access, transfer.risk.to);
    }
    await stepHooks?.beforeVerdict();
    const verdicts = await assessRisks(risks, attempt);
    if (await isPermitted(verdicts, attempt)) return verdicts;
  }
}

/**
 * Returns true if the change may proceed, or false if the user had to be prompted, so that it must be checked again.
 * Throws the same failures as `checkGuards`.
 */
async function isPermitted(
  verdicts: readonly Verdict[],
  { safety, where, task, isUndo, stepHooks }: GuardedAttempt,
): Promise<boolean> {
  const refused = verdicts.filter(({ kind }) => kind === 'refused');
  const forbidden = refused.find(
    verdict => !isAllowed(verdict, safety.consent.allowed) && !(isUndo && isPermittedUndo(verdict, safety)),
  );
  if (forbidden) throw refusalFailure(forbidden, task.allow, safety.consent.allowed);
  if (await stepHooks?.askAboutChange(verdicts)) return false;
  const changes = verdicts.map(verdict => plannedChange(where, verdict));
  const isCovered = safety.consent.coversUnplanned(where);
  // The confirmation of a change covers the verdicts on taking it back, and nobody may be left to answer a prompt.
  for (const change of isUndo ? [] : changes) {
    const { risk } = change.verdict;
    const outsideChanges = 'access' in risk ? safety.history.differencesAt(risk.access) : [];
    if (await confirmVerdict(change, { outsideChanges, isCovered }, safety)) return false;
  }
  // A verdict is only about the quorum, so a loss needs consent whatever it says, and whatever the dry run has seen.
  if (!isCovered && changes.some(change => isUnconfirmedLoss(change, safety))) {
    await confirmChanges(changes, safety);
    return false;
  }
  if (isUndo) return true;
  for (const verdict of refused)
    safety.emit({ type: 'confirmed', how: '--allow', to: [describeChange(plannedChange(where, verdict))] });
  return true;
}

/**
 * The risks of a change, each directed at the cluster of the host that it affects. Files that don't concern etcd are no
 * risk, and neither are units on other hosts than the members', or those of shipped steps.
 */
export async function locateRisks(declared: readonly Risk[], attempt: GuardedAttempt): Promise<readonly Risk[]> {
  const { safety, where, connectionOptions } = attempt;
  for (const risk of declared) await refuseIfManagedElsewhere(risk, attempt.probe);
  const isOnMember = (hosts: readonly string[]): boolean =>
    !isShippedStep(where) && hosts.some(host => clusterOn(host, safety));
  const risks: Risk[] = [];
  for (const risk of await withImpliedStarts(declared, attempt))
    if (risk.kind === 'unit' ? isOnMember(risk.hosts) : risk.kind !== 'file' || (await concernsEtcd(risk, attempt)))
      risks.push(risk);
  if (!needsGuard(risks) && !risks.some(risk => 'selection' in risk)) return risks;
  const probe = probeOf(where.on, withoutTaskOptions(connectionOptions));
  const located = risks.map(risk => safety.deps.guard.locate(risk, probe));
  return (await Promise.all(located)).flat();
}

/** How to reach the clusters that the risks affect, without duplicates. */
export function affectedClusters(risks: readonly Risk[]): readonly ClusterAccess[] {
  return [...new Map(risks.filter(affectsCluster).map(({ access }) => [JSON.stringify(access), access])).values()];
}

/** Takes the locks on the memberships that the risks affect, or confirms that the run still holds them. */
export async function holdLocks(at: LockClient, risks: readonly Risk[], safety: SafetyState): Promise<void> {
  for (const access of affectedClusters(risks)) await safety.locks.hold(at, access);
}

/** Check mode: assesses a change against the cluster as it would be by then. Refuses nothing. */
export async function predictVerdicts(risks: readonly Risk[], attempt: GuardedAttempt): Promise<void> {
  const { safety, where } = attempt;
  await assumeReturnsFor(risks, attempt);
  const transfer = await planLeadershipTransfer(risks, attempt);
  if (transfer) {
    safety.dryRun.assumed.push(transfer.risk);
    safety.dryRun.addPlannedChange({ ...plannedChange(where, transfer.verdict), name: transfer.name });
    safety.emit({ type: 'judged', where, verdict: transfer.verdict });
  }
  await assessRisks(risks, attempt);
  // These changes need no guard, but the user must see them among the planned changes.
  for (const risk of risks.filter(({ kind }) => kind === 'leadership' || kind === 'compaction' || kind === 'file')) {
    const context = { probe: attempt.probe, evidence: [], nowMs: safety.deps.clock.now() };
    safety.dryRun.addPlannedChange(plannedChange(where, (await safety.deps.guard.judge(risk, context)).verdict));
  }
  safety.dryRun.expectedOverlays.record(executionKey(where), risks);
}

/** Each risk is assessed as if the earlier risks of the same change had already occurred. */
export async function assessRisks(
  risks: readonly Risk[],
  attempt: GuardedAttempt,
  { isRecorded }: { readonly isRecorded: boolean } = { isRecorded: true },
): Promise<readonly Verdict[]> {
  const { safety, where, connectionOptions } = attempt;
  const { guard, clock } = safety.deps;
  const assessed: Risk[] = [];
  const verdicts: Verdict[] = [];
  for (const risk of risks) {
    if (!affectsCluster(risk) && !isJudgedWithoutQuorum(risk)) continue;
    const probe = probeOf(where.on, {
      ...withoutTaskOptions(connectionOptions),
      assumed: [...connectionOptions.assumed, ...assessed],
    });
    const hasSkippedChanges = (host: string): boolean => safety.dryRun.assumedAt.some(({ on }) => on === host);
    const { restoredClusters, leavingHosts, updatesEtcd } = safety;
    const context = {
      probe,
      evidence: attempt.probe.evidence ?? [],
      nowMs: clock.now(),
      isUndo: attempt.isUndo === true,
      isShipped: isShippedStep(where),
      hasProvenConnections: (host: string) => hasProvenConnections(host, safety),
      hasSkippedChanges,
      mayHaveInstalled: (host: string) => safety.dryRun.assumedAt.some(at => at.on === host && !isShippedStep(at)),
      stepThatStops: (host: string) => stepThatStops(host, safety.dryRun.plannedChanges),
      ownChanges: safety.history.changes,
      allows: (name: string) => safety.consent.allows(name),
      restoredClusters,
      leavingHosts,
      updatesEtcd,
      firstView: affectsCluster(risk) ? firstViewAt(risk.access, safety) : undefined,
      warn: (text: string) => safety.dryRun.guardWarnings.add(text),
    };
    const known = affectsCluster(risk)
      ? { known: (now: MembershipView) => safety.history.known(risk.access, now) }
      : {};
    const judgement = await guard.judge(risk, { ...context, ...known });
    const { verdict } = judgement;
    if (isRecorded && affectsCluster(risk)) recordReading(risk.access, judgement, safety);
    // Such a change is worth a row in the planned changes only if it is refused.
    if (isJudgedWithoutQuorum(risk) && verdict.kind !== 'refused') continue;
    assessed.push(risk);
    verdicts.push(verdict);
    if (!isRecorded) continue;
    safety.dryRun.addPlannedChange(plannedChange(where, verdict));
    safety.emit({ type: 'judged', where, verdict });
  }
  return verdicts;
}

/** The dry run of a resume has no history of its own, so it takes the first reading from the journal. */
function firstViewAt(access: ClusterAccess, { history, deps }: SafetyState): MembershipView | undefined {
  return history.at(access)?.first ?? deps.recordedRun?.history?.find(event => event.type === 'seen')?.view;
}

/** Records the members that the guard saw, or the fact that it could not read them. */
function recordReading(access: ClusterAccess, { verdict, seen }: Judgement, safety: SafetyState): void {
  if (seen) reportMembers(safety, access, { before: safety.history.known(access, seen)?.view, view: seen });
  else if (verdict.kind === 'refused' && !verdict.before) reportView(safety, access, undefined);
}

/**
 * Reads the members after a change, as the new baseline for detecting changes by others. If somebody else has changed
 * them in the meantime, the run is halted, but the task has succeeded. If the cluster cannot be read, the next guard
 * check decides.
 */
export async function recordMembership(
  risks: readonly Risk[],
  before: QuorumStatus | undefined,
  attempt: GuardedAttempt,
): Promise<void> {
  const { safety, where, connectionOptions } = attempt;
  const { guard, clock } = safety.deps;
  const touched = touchesOf(risks, [], attempt).flatMap(({ hosts }) => hosts);
  for (const host of touched) safety.connections.clusterCache.changedAtMs.set(host, clock.now());
  const probe = probeOf(where.on, { ...withoutTaskOptions(connectionOptions), takesRecentReadings: true });
  for (const access of affectedClusters(risks)) {
    const known = safety.history.known(access);
    const { reading: view } = await awaitCluster(clusterAt(access, safety), safety, {
      limitMs: LIMITS.effect.ms,
      read: () => guard.membership(probe, access),
      // No other change may start until a restarted member is back.
      isSettled: now => !before || !isSingleRestart(risks) || isAsHealthyAs(before, now) || probe.signal.aborted,
      suspect: touched[0],
      progress: connectionOptions.progress,
    });
    if (!view) continue;
    const drift = known ? guard.drift(known, view) : [];
    reportMembers(safety, access, { before: known?.view, view });
    if (drift.length > 0)
      safety.halt(
        faultOf(
          new Failure('guard-refused', describeDrift(drift), { choices: [seeStatus('Find out who changed it')] }),
        ),
      );
  }
}
