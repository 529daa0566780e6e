// Compares each cluster that a run has changed with how the run found it. Exit code 0 depends on this.

import { type ClusterHosts, clusterKey } from '../../../core/cluster.ts';
import { seeStatus } from '../../../core/commands/choice.ts';
import { Failure, Refused } from '../../../core/failure.ts';
import type { ClusterAccess } from '../../../core/guard.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import type { Plan } from '../../../core/plan.ts';
import { CLUSTER_CHANGED } from '../../dry-run/confirm.ts';
import { needsConfirmation } from '../../dry-run/guarded-tasks.ts';
import type { Pass } from '../../interpreter/state/pass.ts';
import { awaitCluster, effectLimitMs } from '../await-cluster.ts';
import { RESTARTS, settle } from '../effects/settle.ts';
import { describeLoss, hasLowerFaultTolerance, mayLowerFaultTolerance } from '../fault-tolerance.ts';
import {
  areQuorum,
  type ClusterRecord,
  expectedVoters,
  hasQuorum,
  passedChecks,
  touchedHosts,
} from '../life-cycle/cluster-record.ts';
import { isOutOfService, type MemberRow } from '../life-cycle/member.ts';
import { clusterAt, readAndRecordMembership, targetCluster } from '../membership.ts';
import type { SafetyState } from '../safety-state.ts';
import { healthyVoters } from './command-watch.ts';
import { compareConfiguration } from './configuration-watch.ts';
import { examine, findRegressions } from './examinations.ts';
import { allowsVotersDown, lastSnapshot, MEMBER_HARMED } from './prove-members.ts';

const QUORUM_LOST = 'quorum-lost';
const NO_QUORUM = 'the cluster has no quorum, or cannot be read';
const SEE_CAUSE = seeStatus('To see the cause and the next command');

/** Waits for what the tasks have set in motion. Returns false if there was nothing to wait for. Throws `Refused`. */
export async function settleEffects(safety: SafetyState, { evidence, failedHosts }: Pass): Promise<boolean> {
  // A script that has failed may have committed before.
  await compareConfiguration(evidence, safety);
  if (failedHosts.size > 0 || safety.halted(false)) return false;
  return await settle(safety, { until: [...RESTARTS, 'stop', 'deadline'] });
}

/**
 * Throws Failure `fault-tolerance-lost` if a voter that should serve does not, or the fault tolerance is lower, and
 * `cluster-harmed` if a cluster has a new alarm, refuses writes, has lost connections, or has a member that would no
 * longer start. Throws `Refused` if it is another cluster, or has membership changes that the run did not make.
 */
export async function checkFinalState(plan: Plan, safety: SafetyState): Promise<void> {
  if (safety.halted(false) || safety.failedHosts.size > 0) return;
  const { history } = safety;
  const target = targetCluster(safety);
  const isPlanned = needsConfirmation(plan);
  const changed = history.examined.map(access => clusterAt(access, safety));
  const isTargetChanged = changed.some(({ access }) => clusterKey(access) === clusterKey(target.access));
  const isTargetAffected = isPlanned || history.harmedVoters.length > 0;
  for (const cluster of isTargetAffected && !isTargetChanged ? [target, ...changed] : changed)
    await compareVoters(plan, cluster, isPlanned && clusterKey(cluster.access) === clusterKey(target.access), safety);
  for (const access of history.examined) await compareChecks(access, safety);
  if (isPlanned) refuseDrift(target, safety);
  if (!safety.updatesEtcd) for (const cluster of history.clusters) reportNewVersions(cluster, safety);
}

/** A boot or a new member can bring a version that no plan has named. */
function reportNewVersions({ access, first }: ClusterRecord, safety: SafetyState): void {
  const before = first?.versions ?? [];
  const after = safety.history.lastReading(access)?.view?.versions ?? [];
  if (before.length === 0 || after.every(version => before.includes(version))) return;
  const message = `the members ran etcd ${before.join(' and ')}, and now run ${after.join(' and ')}`;
  safety.emit({ type: 'warning', message });
}

/** `isJustRead` is true if the run has read the members for its summary. */
async function compareVoters(
  plan: Plan,
  cluster: ClusterHosts,
  isJustRead: boolean,
  safety: SafetyState,
): Promise<void> {
  const { history } = safety;
  const known = history.at(cluster.access);
  if (!known?.first && !isJustRead) {
    const message = 'etcd could not be read before the changes on its hosts, so their effect on it was not checked';
    safety.emit({ type: 'warning', message });
  }
  if (!known?.baseline) return;
  const stopped = unexcusedStops(known, plan, safety);
  const isStarting = stopped.length > 0 || expectedVoters(known).some(row => row.isStarting);
  const limitMs = isStarting ? effectLimitMs(safety) : LIMITS.finalComparison.ms;
  const findLoss = (): Loss | undefined => lossIn(history.at(cluster.access) ?? known, plan, safety);
  if (isJustRead && !findLoss()) return;
  const read = () => readAndRecordMembership(safety, cluster).then(findLoss);
  const { reading: loss, explain } = await awaitCluster(cluster, safety, { limitMs, read, isSettled: found => !found });
  if (loss)
    throw new Failure('fault-tolerance-lost', explain(`all tasks are done, but ${loss.what}`), {
      note: loss.note,
      choices: [SEE_CAUSE],
    });
}

interface Loss {
  readonly what: string;
  readonly note: string | undefined;
}

/** Returns the loss of the quorum, of a voter or of fault tolerance that the user has not accepted. */
function lossIn(cluster: ClusterRecord, plan: Plan, safety: SafetyState): Loss | undefined {
  const { first, latest, members } = cluster;
  const lowered = first && latest && hasLowerFaultTolerance(latest, first) ? describeLoss(first, latest) : undefined;
  const loss = (otherwise: string, note?: string): Loss => ({
    what: lowered === undefined ? otherwise : `the run has lowered ${lowered}`,
    note,
  });
  if (!hasQuorum(latest) && shouldHaveQuorum(cluster) && !safety.consent.allows(QUORUM_LOST))
    return loss(NO_QUORUM, `a run that is meant to stop the cluster needs --allow ${QUORUM_LOST}`);

  // If the run has stopped or removed a member, `lowers_fault_tolerance` is about that one, and excuses no other.
  const isDeclared = mayLowerFaultTolerance(plan) && !members.some(isOutOfService);
  if (isDeclared || safety.consent.allows(MEMBER_HARMED)) return undefined;
  const due = expectedVoters(cluster).filter(({ state }) => state !== 'harmed' || !allowsVotersDown(safety));
  if (!hasQuorum(latest)) return areQuorum(due, cluster) ? loss(NO_QUORUM) : undefined;
  const missing = due.filter(({ id, serves }) => !serves && latest?.members.some(member => member.id === id));
  if (missing.length > 0) return loss(`no member serves on ${missing.map(({ host }) => host).join(', ')}`);
  const stopped = unexcusedStops(cluster, plan, safety)
    .filter(({ serves }) => !serves)
    .map(({ host }) => host);
  if (stopped.length > 0) {
    const declare = `a play that is meant to leave ${stopped.join(', ')} stopped needs \`lowers_fault_tolerance: true\``;
    return loss(`etcd is still stopped on ${stopped.join(', ')}`, declare);
  }

  const wasGivenUp = (id: string): boolean =>
    !members.some(row => row.id === id && row.mustServe && (row.state === 'removed' || due.includes(row)));
  const isIntended = mayLowerFaultTolerance(plan) || healthyVoters(first).values().some(wasGivenUp);
  return lowered === undefined || isIntended ? undefined : loss(lowered);
}

/** Returns the voters that the run has stopped and not started again, although their loss was neither declared nor allowed. */
function unexcusedStops({ members }: ClusterRecord, plan: Plan, safety: SafetyState): readonly MemberRow[] {
  if (mayLowerFaultTolerance(plan) || allowsVotersDown(safety)) return [];
  return members.filter(
    ({ host, state, wasServing }) => state === 'stopped' && wasServing && !safety.history.plannedStops.includes(host),
  );
}

/** False if the cluster never had a quorum, or if a guard has let the run stop the majority. */
function shouldHaveQuorum(cluster: ClusterRecord): boolean {
  if (areQuorum(expectedVoters(cluster), cluster)) return true;
  return hasQuorum(cluster.first) && !cluster.members.some(({ state }) => state === 'stopped');
}

/** Compares the alarms and the writes, and the connections and the members' files if the run may have harmed them. */
async function compareChecks(access: ClusterAccess, safety: SafetyState): Promise<void> {
  const cluster = safety.history.at(access);
  if (passedChecks(cluster).size === 0 || safety.consent.allows(MEMBER_HARMED)) return;
  const connections = touchedHosts(cluster).size > 0 || safety.writeWatch.hasSeenWrites;
  const { reading } = await awaitCluster(clusterAt(access, safety), safety, {
    limitMs: LIMITS.finalComparison.ms,
    async read() {
      // The voters were compared already, so a cluster without quorum is one whose loss was accepted.
      const checks = (await examine(access, { connections }, safety)) ?? [];
      const fileChecks = await safety.writeWatch.measureAtEnd(access);
      return findRegressions([...checks, ...fileChecks], access, safety).filter(({ kind }) => kind !== 'serves');
    },
    isSettled: found => found.every(({ kind }) => kind === 'alarm'),
  });
  const [regression] = reading;
  if (regression)
    throw new Failure('cluster-harmed', `all tasks are done, but ${regression.why}, unlike before the run`, {
      choices: [...lastSnapshot(reading, access, safety), SEE_CAUSE],
    });
}

function refuseDrift({ access }: ClusterHosts, { history, consent }: SafetyState): void {
  const drift = history.at(access)?.first ? history.memberDifferencesAt(access) : [];
  if (drift.length === 0 || consent.allows(CLUSTER_CHANGED)) return;
  const message = `all tasks are done, but the cluster has changed since the run's last change: ${drift.join('; ')}`;
  throw new Refused(message, { choices: [{ ...SEE_CAUSE, replacesRun: true }] });
}
