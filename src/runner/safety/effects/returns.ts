// Waits for the members that are on their way back. The plan assumes that they are, so the guard must not judge before.

import type { ClusterHosts } from '../../../core/cluster.ts';
import type { Risk } from '../../../core/guard.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { withoutReadCache } from '../../../host/read-cache.ts';
import { pause } from '../../../host/retry.ts';
import { waiterOf } from '../../interpreter/run-context.ts';
import { readWhile } from '../await-cluster.ts';
import { areQuorum, type ClusterRecord, expectedVoters, hasQuorum } from '../life-cycle/cluster-record.ts';
import type { MemberRow } from '../life-cycle/member.ts';
import { probeForRun } from '../membership.ts';
import type { SafetyState } from '../safety-state.ts';
import type { AwaitedEffect } from './awaited-effects.ts';

/** Reads the members again if the run may have started one, and waits for those that `isDue` selects. */
export async function awaitReturns(
  cluster: ClusterHosts,
  isDue: (host: string) => boolean,
  safety: SafetyState,
): Promise<void> {
  const record = safety.history.at(cluster.access);
  const mayHaveStarted = (row: MemberRow): boolean => {
    if (row.state !== 'stopped') return (row.isStarting && row.role === 'voter') || returnOf(row, safety) !== undefined;
    // A reading without a quorum takes seconds, so it needs a reason.
    return isDue(row.host) && (row.mayStart || hasQuorum(record?.latest));
  };
  let returning: readonly MemberRow[] = [];
  const isPending = async (now: ClusterRecord): Promise<boolean> => {
    const rows = now.members.filter(({ host }) => isDue(host));
    const areComingUp = await Promise.all(rows.map(row => isComingUp(row, safety)));
    returning = rows.filter((_, at) => areComingUp[at]);
    const isStarted = rows.some(row => row.state === 'touched' && row.isStarting && row.passed.length > 0);
    return (isStarted || returning.length > 0) && areQuorum([...expectedVoters(now), ...returning], now);
  };
  if (record?.members.some(mayHaveStarted)) await readWhile(isPending, cluster, safety);
  // A member that has had its time is not waited for again.
  safety.awaited.drop(returning.flatMap(row => returnOf(row, safety) ?? []));
  for (const row of safety.history.at(cluster.access)?.members ?? [])
    if (isDue(row.host)) await awaitAutoRestart(row, cluster, safety);
}

/** Returns the effect of a voter that is down, and that something other than a declared start may be bringing back. */
function returnOf(row: MemberRow, { awaited, leavingHosts }: SafetyState): AwaitedEffect<'return'> | undefined {
  const { host, role, state, serves, mustServe } = row;
  if (role !== 'voter' || serves || mustServe || state === 'removed' || leavingHosts.has(host)) return undefined;
  return awaited.until('return').find(effect => effect.host === host && (state === 'stopped' || effect.isRestart));
}

/** After a reboot, it can take a while until anything starts etcd. In any other case the host shows the start at once. */
async function isComingUp(row: MemberRow, safety: SafetyState): Promise<boolean> {
  const effect = returnOf(row, safety);
  if (!effect || effect.isRestart) return effect !== undefined;
  const probe = withoutReadCache(probeForRun(row.host, safety));
  const state = await orNothing(() => probe.platform.etcd.readState(probe));
  return state === 'active' || state === 'activating';
}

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
