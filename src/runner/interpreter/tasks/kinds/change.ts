// The common steps of the two kinds of modules that make changes.

import type { Risk } from '../../../../core/guard.ts';
import type { Host } from '../../../../core/host.ts';
import { expectReboot } from '../../../../host/stalls.ts';
import { type ConnectionOptions, hostOf, withoutGateways } from '../../hosts/host.ts';
import type { GuardedChange } from '../../parts.ts';
import type { AttemptContext } from '../attempt-context.ts';
import { isReadOnly, onlyReads } from '../mode.ts';

/** Hands a change to the run's safety, whose checks and waits do not count towards the task's time limit. */
export async function guardChange(risks: readonly Risk[], attempt: AttemptContext): Promise<GuardedChange> {
  const { pass, timeout } = attempt;
  const untimed = async <T>(work: () => Promise<T>): Promise<T> => {
    const release = timeout?.hold();
    try {
      return await work();
    } finally {
      release?.();
    }
  };
  const change = await untimed(() => pass.safety.beforeChange(risks, attempt));
  return {
    ...change,
    predict: () => untimed(change.predict),
    async permit(byHand) {
      const details = await untimed(() => change.permit(byHand));
      const outdates = onlyReads(attempt) ? [] : pass.hiddenTasks.takeReadsOutdatedBy(attempt, change.risks);
      return outdates.length === 0 ? details : { ...details, outdates };
    },
    isStillPermitted: hasBegun => untimed(() => change.isStillPermitted(hasBegun)),
    conclude: () => untimed(change.conclude),
    async watch() {
      const { beforeWrite, end } = await untimed(change.watch);
      return { beforeWrite: host => untimed(() => beforeWrite(host)), end: () => untimed(end) };
    },
    inTurn(work) {
      const release = timeout?.hold();
      return change.inTurn(hasWaited => {
        release?.();
        // Safety would take the end of the time limit for an interruption of the run.
        return work(hasWaited).catch(error => Promise.reject(timeout?.explain(error) ?? error));
      });
    },
  };
}

/** Returns the options for a change. One with a known risk bypasses gateways. */
export function routeOfChange(risks: readonly Risk[], options: ConnectionOptions): ConnectionOptions {
  return risks.some(({ kind }) => kind !== 'opaque') ? withoutGateways(options) : options;
}

/** Calls a module's `apply` with a host that can write, under the watch of the change. */
export async function applyWatched<T>(
  change: GuardedChange,
  { task, params, where, pass, connectionOptions }: AttemptContext,
  apply: (host: Host) => Promise<T>,
  beforeSending: (isAfterStall: boolean) => Promise<void>,
): Promise<T> {
  const { beforeWrite, end } = await change.watch();
  const options = isReadOnly(task, params)
    ? connectionOptions
    : { ...connectionOptions, beforeChange: beforeWrite, beforeSending };
  const reach = task.module.checksSetup?.(params) ? 'host' : 'site';
  const beginPatience = (): void => {
    if (options.beforeChange) pass.connections.beginPatience(pass.deps.abort);
  };
  // A first snapshot leaves the cluster as it is, so it is better to fail soon and say what hangs.
  if (change.risks.length > 0) beginPatience();
  for (const risk of change.risks)
    if (risk.kind === 'service' && (risk.reboots || risk.wipesDisks))
      expectReboot(pass.connections.clusterCache, risk.hosts);
  try {
    const result = await apply(hostOf(where.on, routeOfChange(change.risks, { ...options, reach })));
    beginPatience();
    return result;
  } finally {
    await end();
  }
}
