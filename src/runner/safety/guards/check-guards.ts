import { executionKey } from '../../../core/event.ts';
import { Failure } from '../../../core/failure.ts';
import {
  type ClusterAccess,
  describeDrift,
  type GuardContext,
  type MembershipRisk,
  type Risk,
  type ServiceRisk,
  type Verdict,
} from '../../../core/guard.ts';
import type { Host } from '../../../core/host.ts';
import { confirmVerdict } from '../../dry-run/confirm.ts';
import { describeChange, isAllowed, plannedChange } from '../../dry-run/planned-changes.ts';
import { refusalFailure } from '../../dry-run/refusal.ts';
import { faultOf } from '../../interpreter/fault.ts';
import { hostOf, probeOf, withoutGateways, withoutTaskOptions } from '../../interpreter/hosts/host.ts';
import type { RunState } from '../../interpreter/state/pass.ts';
import type { AttemptContext } from '../../interpreter/tasks/attempt-context.ts';
import { isReadOnly } from '../../interpreter/tasks/mode.ts';
import type { LockClient } from '../locks.ts';
import { clusterOn, reportMembers, reportView } from '../membership.ts';
import { examineBeforeChange } from '../proof/prove-members.ts';
import { concernsEtcd, hasProvenConnections, touchesOf } from '../proof/touches.ts';
import { isSingleRestart, planLeadershipTransfer, waitForHealthyMembers } from '../rolling-restart.ts';
import { refuseIfManagedElsewhere } from './managed-elsewhere.ts';
import { isPermittedUndo } from './waived-risks.ts';

/** True if a guard must check the change: such changes are made one at a time. */
export function needsGuard(risks: readonly Risk[]): boolean {
  return risks.some(affectsCluster);
}

/**
 * Returns the host on which to make a change. Changes that affect the cluster bypass gateways. A cluster is examined
 * before the first change on any of its hosts, whichever host the module reaches.
 */
export function hostForChange(risks: readonly Risk[], attempt: AttemptContext): Host {
  const { runState, task, params, where, connectionOptions } = attempt;
  const beforeChange = async (host: string): Promise<void> => {
    const cluster = runState.check || isReadOnly(task, params) ? undefined : clusterOn(host, runState);
    if (cluster) await examineBeforeChange(cluster, runState);
  };
  const options = { ...connectionOptions, beforeChange };
  return hostOf(where.on, risks.some(({ kind }) => kind !== 'opaque') ? withoutGateways(options) : options);
}

function affectsCluster(risk: Risk): risk is MembershipRisk | ServiceRisk {
  return risk.kind === 'membership' || risk.kind === 'service';
}

/**
 * True if the change starts etcd. It needs neither the lock nor a quorum, but the guard checks the settings with which
 * etcd starts.
 */
function startsEtcd(risk: Risk): boolean {
  return risk.kind === 'start' || (risk.kind === 'configuration' && risk.starts !== undefined);
}

/**
 * Checks a change against the live cluster, just before it is made. Returns if it may be made; otherwise throws Failure
 * `guard-refused` or `not-confirmed`, which playbooks cannot catch.
 */
export async function checkGuards(risks: readonly Risk[], attempt: AttemptContext): Promise<void> {
  const { runState, where } = attempt;
  const lockClient = { host: where.on, login: where.as };
  runState.expectedOverlays.verify(executionKey(where), risks);
  await holdLocks(lockClient, risks, runState);
  const transfer = await planLeadershipTransfer(risks, attempt);
  if (transfer) {
    runState.emit({ type: 'judged', where, verdict: transfer.verdict });
    await runState.deps.transferLeadership(
      hostOf(where.on, withoutTaskOptions(attempt.connectionOptions)),
      transfer.access,
      transfer.risk.to,
    );
  }
  // A prompt can wait for hours, so the guard checks the change again after each one.
  while (!(await isPermitted(await assessRisks(risks, attempt), attempt))) await holdLocks(lockClient, risks, runState);
}

/**
 * Returns true if the change may proceed, or false if the user had to be prompted, so that it must be checked again.
 * Throws the same failures as `checkGuards`.
 */
async function isPermitted(verdicts: readonly Verdict[], { runState, where, task }: AttemptContext): Promise<boolean> {
  const refused = verdicts.filter(({ kind }) => kind === 'refused');
  const forbidden = refused.find(
    verdict => !isAllowed(verdict, runState.allowed) && !isPermittedUndo(verdict, runState),
  );
  if (forbidden) throw refusalFailure(forbidden, task.allow, runState.allowed);
  // The confirmation of a change covers taking it back, and nobody may be left to answer a prompt.
  if (runState.undo.isTakingBack) return true;
  for (const verdict of verdicts) if (await confirmVerdict(plannedChange(where, verdict), runState)) return false;
  for (const verdict of refused)
    runState.emit({ type: 'confirmed', how: '--allow', to: [describeChange(plannedChange(where, verdict))] });
  return true;
}

/**
 * The risks of a change, each directed at the cluster of the host that it affects. Files that don't concern etcd are no
 * risk.
 */
export async function locateRisks(declared: readonly Risk[], attempt: AttemptContext): Promise<readonly Risk[]> {
  const { runState, where, connectionOptions } = attempt;
  for (const risk of declared) await refuseIfManagedElsewhere(risk, attempt.probe);
  const risks: Risk[] = [];
  for (const risk of declared) if (risk.kind !== 'file' || (await concernsEtcd(risk, attempt))) risks.push(risk);
  if (!needsGuard(risks)) return risks;
  const probe = probeOf(where.on, withoutTaskOptions(connectionOptions));
  const located = risks.map(risk => runState.deps.guard.locate(risk, probe));
  return (await Promise.all(located)).flat();
}

/** How to reach the clusters that the risks affect, without duplicates. */
function affectedClusters(risks: readonly Risk[]): readonly ClusterAccess[] {
  return [...new Map(risks.filter(affectsCluster).map(({ access }) => [JSON.stringify(access), access])).values()];
}

/** Takes the locks on the memberships that the risks affect, or confirms that the run still holds them. */
export async function holdLocks(at: LockClient, risks: readonly Risk[], runState: RunState): Promise<void> {
  for (const access of affectedClusters(risks)) await runState.locks.hold(at, access);
}

/** Check mode: assesses a change against the cluster as it would be by then. Refuses nothing. */
export async function predictVerdicts(risks: readonly Risk[], attempt: AttemptContext): Promise<void> {
  const { runState, where } = attempt;
  const transfer = await planLeadershipTransfer(risks, attempt);
  if (transfer) {
    runState.assumed.push(transfer.risk);
    runState.plannedChanges.push({ ...plannedChange(where, transfer.verdict), name: transfer.name });
    runState.emit({ type: 'judged', where, verdict: transfer.verdict });
  }
  await assessRisks(risks, attempt);
  // These changes need no guard, but the user must see them among the planned changes.
  for (const risk of risks.filter(({ kind }) => kind === 'leadership' || kind === 'compaction' || kind === 'file')) {
    const context = { probe: attempt.probe, evidence: [], nowMs: runState.deps.clock.now() };
    runState.plannedChanges.push(plannedChange(where, (await runState.deps.guard.judge(risk, context)).verdict));
  }
  runState.expectedOverlays.record(executionKey(where), risks);
}

/** Each risk is assessed as if the earlier risks of the same change had already occurred. */
async function assessRisks(risks: readonly Risk[], attempt: AttemptContext): Promise<readonly Verdict[]> {
  const { runState, where, connectionOptions } = attempt;
  const { guard, clock } = runState.deps;
  const assessed: Risk[] = [];
  const verdicts: Verdict[] = [];
  for (const risk of risks) {
    if (!affectsCluster(risk) && !startsEtcd(risk)) continue;
    const probe = probeOf(where.on, {
      ...withoutTaskOptions(connectionOptions),
      assumed: [...connectionOptions.assumed, ...assessed],
    });
    const hasSkippedChanges = (host: string): boolean => runState.assumedAt.some(({ on }) => on === host);
    const { evidence, restoredClusters, leavingHosts } = runState;
    const context = {
      probe,
      evidence,
      nowMs: clock.now(),
      isUndo: runState.undo.isTakingBack,
      hasProvenConnections: (host: string) => hasProvenConnections(host, runState),
      hasSkippedChanges,
      restoredClusters,
      leavingHosts,
    };
    const verdict = affectsCluster(risk)
      ? await judgeAndRecord(risk, context, runState)
      : (await guard.judge(risk, context)).verdict;
    // A start is worth a row in the planned changes only if it is refused.
    if (startsEtcd(risk) && verdict.kind !== 'refused') continue;
    assessed.push(risk);
    verdicts.push(verdict);
    runState.plannedChanges.push(plannedChange(where, verdict));
    runState.emit({ type: 'judged', where, verdict });
  }
  return verdicts;
}

/** Gets the guard's verdict, and records the members that the guard saw or the fact that it could not read them. */
async function judgeAndRecord(
  risk: MembershipRisk | ServiceRisk,
  context: GuardContext,
  runState: RunState,
): Promise<Verdict> {
  const { deps, history } = runState;
  const { verdict, seen } = await deps.guard.judge(risk, { ...context, known: now => history.known(risk.access, now) });
  if (seen) reportMembers(runState, risk.access, { before: history.known(risk.access, seen)?.view, view: seen });
  else if (verdict.kind === 'refused' && !verdict.before) reportView(runState, risk.access, undefined);
  return verdict;
}

/**
 * Reads the members after a change, as the new baseline for detecting changes by others. If somebody else has changed
 * them in the meantime, the run is halted, but the task has succeeded. If the cluster cannot be read, the next guard
 * check decides.
 */
export async function recordMembership(risks: readonly Risk[], attempt: AttemptContext): Promise<void> {
  const { runState, where, connectionOptions } = attempt;
  const { guard, clock } = runState.deps;
  const touched = touchesOf(risks, undefined, attempt).flatMap(({ hosts }) => hosts);
  for (const host of touched) runState.connections.clusterCache.changedAtMs.set(host, clock.now());
  const probe = probeOf(where.on, { ...withoutTaskOptions(connectionOptions), takesRecentReadings: true });
  for (const access of affectedClusters(risks)) {
    const known = runState.history.known(access);
    const readMembers = () => guard.membership(probe, access);
    const view = isSingleRestart(risks)
      ? await waitForHealthyMembers(readMembers, known?.view, connectionOptions)
      : await readMembers();
    if (!view) continue;
    const drift = known ? guard.drift(known, view) : [];
    reportMembers(runState, access, { before: known?.view, view });
    if (drift.length > 0)
      runState.halt(
        faultOf(
          new Failure('guard-refused', describeDrift(drift), { hint: 'find out who changed it: quorate status' }),
        ),
      );
  }
}
