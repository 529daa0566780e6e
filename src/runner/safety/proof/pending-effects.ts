// A start or a stop can take effect long after its task has ended, above all under BCM. The plan assumes that it has,
// so the run waits for it before the next change is judged.

import type { ClusterHosts } from '../../../core/cluster.ts';
import { Refused } from '../../../core/failure.ts';
import type { Risk, ServiceRisk } from '../../../core/guard.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { withoutReadCache } from '../../../host/read-cache.ts';
import { pause } from '../../../host/retry.ts';
import { waiterOf } from '../../interpreter/run-context.ts';
import { readWhile } from '../await-cluster.ts';
import type { ClusterContext } from '../cluster-context.ts';
import { areQuorum, type ClusterRecord, expectedVoters, hasQuorum } from '../life-cycle/cluster-record.ts';
import type { MemberRow } from '../life-cycle/member.ts';
import { probeForRun } from '../membership.ts';
import type { SafetyState } from '../safety-state.ts';

/**
 * Reads the members again if the run may have started one, and waits for those that are on their way back. `nextHosts` are
 * about to be changed, which may be what their members need in order to start.
 */
export async function awaitStarts(
  cluster: ClusterHosts,
  nextHosts: readonly string[],
  safety: SafetyState,
): Promise<void> {
  const isOther = ({ host }: MemberRow): boolean => !nextHosts.includes(host);
  const record = safety.history.at(cluster.access);
  const mayHaveStarted = (row: MemberRow): boolean => {
    if (row.state !== 'stopped') return (row.isStarting && row.role === 'voter') || mayReturn(row, safety);
    // A reading without a quorum takes seconds, so it needs a reason.
    return isOther(row) && (row.mayStart || hasQuorum(record?.latest));
  };
  if (record?.members.some(mayHaveStarted)) await awaitReturns(cluster, isOther, safety);
  for (const row of safety.history.at(cluster.access)?.members.filter(isOther) ?? [])
    await awaitAutoRestart(row, cluster, safety);
}

async function awaitReturns(
  cluster: ClusterHosts,
  isWanted: (row: MemberRow) => boolean,
  safety: SafetyState,
): Promise<void> {
  let returning: readonly MemberRow[] = [];
  const isPending = async (now: ClusterRecord): Promise<boolean> => {
    const rows = now.members.filter(isWanted);
    const areComingUp = await Promise.all(rows.map(row => mayReturn(row, safety) && isComingUp(row, safety)));
    returning = rows.filter((_, i) => areComingUp[i]);
    const isStarted = rows.some(row => row.state === 'touched' && row.isStarting && row.passed.length > 0);
    return (isStarted || returning.length > 0) && areQuorum([...expectedVoters(now), ...returning], now);
  };
  await readWhile(isPending, cluster, safety);
  for (const { host } of returning) safety.timedOutWaits.set(host, lastStopOrRestart(host, safety));
}

/** True for a voter that is down, and that something other than a declared start may be bringing back. */
function mayReturn({ host, role, state, serves, mustServe }: MemberRow, safety: SafetyState): boolean {
  if (role !== 'voter' || serves || mustServe || state === 'removed' || safety.leavingHosts.has(host)) return false;
  const last = lastStopOrRestart(host, safety);
  return safety.timedOutWaits.get(host) !== last && (state === 'stopped' || isOwnRestart(last));
}

/** After a reboot, it can take a while until anything starts etcd. In any other case the host shows the start at once. */
async function isComingUp({ host }: MemberRow, safety: SafetyState): Promise<boolean> {
  if (isOwnRestart(lastStopOrRestart(host, safety))) return true;
  const probe = withoutReadCache(probeForRun(host, safety));
  const state = await orNothing(() => probe.platform.etcd.readState(probe));
  return state === 'active' || state === 'activating';
}

/** Returns the run's last stop or restart of etcd on a host. */
function lastStopOrRestart(host: string, { history }: SafetyState): ServiceRisk | undefined {
  const risks = history.changes.flatMap(change => change.risks).filter(risk => risk.kind === 'service');
  return risks.findLast(({ hosts }) => hosts.includes(host));
}

const isOwnRestart = (risk: ServiceRisk | undefined): boolean =>
  risk?.effect === 'restart' && risk.hosts.length === 1 && !risk.keepsProcess;

/** In the vendor's transcript, BCM restarts etcd 8 s after it has found it dead. */
const AUTO_RESTART_MS = 10_000;

/**
 * BCM treats any stop that it did not make itself as a crash. It may then restart a member that is running again by
 * that time.
 */
async function awaitAutoRestart(
  { host, state, serves, wasServing }: MemberRow,
  cluster: ClusterHosts,
  safety: SafetyState,
): Promise<void> {
  if (state !== 'touched' || !serves || !wasServing) return;
  const probe = probeForRun(host, safety);
  const { provisioner, etcd } = probe.platform;
  const stopsHost = (risk: Risk): boolean =>
    risk.kind === 'service' && risk.effect === 'stop' && risk.hosts.includes(host);
  const stop = safety.history.changes.findLast(({ risks }) => risks.some(stopsHost));
  if (!stop || provisioner?.serviceLog?.modules.includes(stop.module) !== false) return;
  const ageMs = (await orNothing(() => etcd.readAgeMs(probe))) ?? 0;
  if (ageMs >= AUTO_RESTART_MS) return;
  await pause(waiterOf(safety), AUTO_RESTART_MS - ageMs);
  await readWhile(({ members }) => members.some(row => row.host === host && !row.serves), cluster, safety);
}

/**
 * Waits until the run's stops have taken effect, so that no member goes down together with those on `nextHosts`. Throws
 * `Refused` if the plan relies on the return of a member that was never seen down.
 */
export async function awaitStops(
  cluster: ClusterHosts,
  nextHosts: readonly string[],
  safety: SafetyState,
): Promise<void> {
  const { history, timedOutWaits, dryRun } = safety;
  const pending = (): readonly string[] =>
    history
      .stillServing(cluster.access)
      .filter(host => !nextHosts.includes(host) && timedOutWaits.get(host) !== lastStopOrRestart(host, safety));
  if (pending().length > 0) await readWhile(() => pending().length > 0, cluster, safety);
  for (const host of pending()) {
    timedOutWaits.set(host, lastStopOrRestart(host, safety));
    if (!dryRun.assumedReturns.has(host)) continue;
    const note = 'wait for the stop with `wait_for_etcd`, or restart etcd in a task of its own';
    throw new Refused(
      `a task counts as a stop of etcd on ${host}, but the member was not seen to stop and start again`,
      { note },
    );
  }
}

/** Waits until a member that the run has stopped no longer serves. */
export async function awaitStop(id: string, cluster: ClusterHosts, safety: ClusterContext): Promise<void> {
  const isStopping = ({ members }: ClusterRecord): boolean =>
    members.some(row => row.id === id && row.state === 'stopped' && row.serves && row.mayStop);
  const record = safety.history.at(cluster.access);
  if (record && isStopping(record)) await readWhile(isStopping, cluster, safety);
}
