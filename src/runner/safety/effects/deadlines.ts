// When a node loses its role, BCM may restart the other members. That changes no verdict and holds no task back, but a
// task that fails during the restart is repeated, and the run does not end before the deadline.

import type { Where } from '../../../core/event.ts';
import { EffectFailed, type Failure } from '../../../core/failure.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { pause } from '../../../host/retry.ts';
import { waiterOf } from '../../interpreter/run-context.ts';
import { clusterOn, probeForRun, readMembership } from '../membership.ts';
import type { SafetyState } from '../safety-state.ts';
import { type AwaitedEffect, votersAmong } from './awaited-effects.ts';

/** How long a restart can make tasks fail: the members stop, start and elect a leader, and a request times out. */
const DISTURBANCE_MS = 30_000;
const RETRY_MS = 1_000;

/** Returns the restarts of voters that can begin after a time. */
const dueAfter = (timeMs: number, safety: SafetyState): readonly AwaitedEffect<'deadline'>[] =>
  safety.awaited
    .until('deadline')
    .filter(({ host, dueByMs }) => dueByMs > timeMs && votersAmong([host], safety).length > 0);

/** Returns the time that is left for the restarts that may still come, with a sentence about them. */
export function findDeadline(safety: SafetyState): { readonly leftMs: number; readonly message: string } | undefined {
  const nowMs = safety.deps.clock.now();
  const due = dueAfter(nowMs, safety);
  if (!due[0]) return undefined;
  const leftMs = Math.max(...due.map(({ dueByMs }) => dueByMs)) - nowMs;
  const hosts = due.map(({ host }) => host).toSorted();
  const message = `${due[0].by} may still restart etcd on ${hosts.join(', ')} in the next ${Math.ceil(leftMs / 1000)} s`;
  return { leftMs, message };
}

/** If such a restart may have caused the failure of a task, waits until it is over and returns true. */
export async function waitIfRestarted(failure: Failure, where: Where, safety: SafetyState): Promise<boolean> {
  if (failure instanceof EffectFailed || safety.halted(false)) return false;
  const { clock } = safety.deps;
  const due = dueAfter(clock.now() - DISTURBANCE_MS, safety);
  const haveBegun = await Promise.all(
    due.map(async ({ host, cause }) => {
      const probe = probeForRun(host, safety);
      const ageMs = await orNothing(() => probe.platform.etcd.readAgeMs(probe));
      return ageMs !== undefined && ageMs <= Math.min(DISTURBANCE_MS, clock.now() - cause.sinceMs);
    }),
  );
  const restart = due[haveBegun.indexOf(true)];
  if (!restart) return false;
  const because = `${restart.by} has restarted etcd meanwhile: ${failure.message}`;
  safety.emit({ type: 'retry', where, attempt: 1, attempts: 2, waitMs: RETRY_MS, because });
  await pause(waiterOf(safety), RETRY_MS);
  await readMembership(safety, undefined, clusterOn(restart.host, safety));
  return true;
}
