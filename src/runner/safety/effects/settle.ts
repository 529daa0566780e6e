// Settles the list of awaited effects: before the next member is touched, and at the end of the run.

import type { ClusterHosts } from '../../../core/cluster.ts';
import { Refused } from '../../../core/failure.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import { whyNotBack } from '../../../host/boot.ts';
import { pause } from '../../../host/retry.ts';
import { waiterOf } from '../../interpreter/run-context.ts';
import { awaitCluster, readWhile } from '../await-cluster.ts';
import { isOutOfService, type MemberRow } from '../life-cycle/member.ts';
import { clusterToProve, probeForRun } from '../membership.ts';
import type { SafetyState } from '../safety-state.ts';
import type { AwaitedEffect, EffectEnd } from './awaited-effects.ts';
import { findDeadline } from './deadlines.ts';
import { awaitRestarts } from './restarts.ts';
import { awaitReturns } from './returns.ts';

export const RESTARTS: readonly EffectEnd[] = ['other-process', 'no-restart', 'other-boot'];

type Effects = readonly AwaitedEffect[];

interface Scope {
  /** The default is every cluster that the run has read. */
  readonly cluster?: ClusterHosts;
  /** The default is all that holds the next member back. */
  readonly until?: readonly EffectEnd[];
  /** The hosts that are changed next. Their own next task may be what cancels an effect, or waits for it. */
  readonly except?: readonly string[];
  /** The host of a member that is about to be removed, whose stop is awaited although it was planned to last. */
  readonly leaving?: string | undefined;
}

/** Waits for the effects in a scope. Returns false if there was no restart to wait for. Throws `Refused`. */
export async function settle(safety: SafetyState, { cluster: only, ...scope }: Scope = {}): Promise<boolean> {
  const { history, deps } = safety;
  let hasWaited = false;
  for (const cluster of only ? [only] : history.clusters.map(({ access }) => clusterToProve(access, safety)))
    hasWaited = (await settleCluster(cluster, scope, safety)) || hasWaited;
  const deadline = scope.until?.includes('deadline') && !safety.halted(false) ? findDeadline(safety) : undefined;
  if (!deadline) return hasWaited;
  safety.emit({ type: 'waiting', message: `${deadline.message}, so the run waits and then checks the voters` });
  await pause(waiterOf(safety, AbortSignal.any([deps.stop, deps.abort])), deadline.leftMs);
  return true;
}

async function settleCluster(cluster: ClusterHosts, scope: Scope, safety: SafetyState): Promise<boolean> {
  const { until = [...RESTARTS, 'stop', 'return'], except = [], leaving } = scope;
  const { history, awaited, inventory } = safety;
  const hasRow = (host: string, test: (row: MemberRow) => boolean): boolean =>
    history.at(cluster.access)?.members.some(row => row.host === host && test(row)) === true;
  const due = <Until extends EffectEnd>(evidence: Until, test: (row: MemberRow) => boolean) =>
    awaited
      .until(evidence)
      .filter(({ host }) => until.includes(evidence) && !except.includes(host) && hasRow(host, test));

  const restarted: string[] = [];
  const isInService = (row: MemberRow): boolean =>
    (row.serves || row.mustServe) && !isOutOfService(row) && inventory.hosts.has(row.host);
  for (const evidence of ['other-process', 'no-restart'] as const) {
    const effects = due(evidence, isInService);
    if (await awaitRestarts(effects, cluster, safety)) restarted.push(...effects.map(({ host }) => host));
    awaited.drop(effects);
  }
  await awaitBoots(due('other-boot', isInService), cluster, safety);
  const isAway = (host: string): boolean => hasRow(host, row => row.mustServe && !row.serves);
  if (restarted.length > 0) await readWhile(() => restarted.some(isAway) && !safety.halted(true), cluster, safety);

  // The guards count a member as down from its stop on, so a stop that is planned to last need not be seen.
  const isStopping = ({ host, state, serves }: MemberRow): boolean =>
    state === 'stopped' && serves && (host === leaving || !history.plannedStops.includes(host));
  if (due('stop', isStopping).length > 0) await readWhile(() => due('stop', isStopping).length > 0, cluster, safety);
  giveUpOnStops(due('stop', isStopping), safety);
  if (until.includes('return')) await awaitReturns(cluster, host => !except.includes(host), safety);
  return restarted.length > 0;
}

/** A host that does not come back in time is left to the guard and the proof, which count its member as down. */
async function awaitBoots(effects: Effects, cluster: ClusterHosts, safety: SafetyState): Promise<void> {
  for (const effect of effects) {
    const nowMs = safety.deps.clock.now();
    safety.emit({ type: 'waiting', message: `the run waits until ${effect.host} has booted` });
    await awaitCluster(cluster, safety, {
      limitMs: Math.max(0, (effect.cause.endedMs ?? nowMs) + LIMITS.boot.ms - nowMs),
      read: () => orNothing(async () => !(await whyNotBack(probeForRun(effect.host, safety)))),
      isSettled: isBack => isBack === true || safety.halted(false) !== undefined,
    });
    safety.awaited.drop([effect]);
  }
}

/** Throws `Refused` if the plan relies on the return of a member that was never seen down. */
function giveUpOnStops(effects: Effects, { awaited, dryRun }: SafetyState): void {
  awaited.drop(effects);
  const host = effects.find(effect => dryRun.assumedReturns.has(effect.host))?.host;
  if (host === undefined) return;
  throw new Refused(`a task counts as a stop of etcd on ${host}, but the member was not seen to stop and start again`, {
    note: 'wait for the stop with `wait_for_etcd`, or restart etcd in a task of its own',
  });
}
