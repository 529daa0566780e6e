// The common steps of the two kinds of modules that make changes.

import type { Risk } from '../../../../core/guard.ts';
import type { Host } from '../../../../core/host.ts';
import { type ConnectionOptions, hostOf, withoutGateways } from '../../hosts/host.ts';
import type { GuardedChange } from '../../parts.ts';
import type { AttemptContext } from '../attempt-context.ts';
import { isReadOnly } from '../mode.ts';

/** Returns the options for a change. One with a known risk bypasses gateways. */
export function routeOfChange(risks: readonly Risk[], options: ConnectionOptions): ConnectionOptions {
  return risks.some(({ kind }) => kind !== 'opaque') ? withoutGateways(options) : options;
}

/** Calls a module's `apply` with a host that can write, under the watch of the change. */
export async function applyWatched<T>(
  change: GuardedChange,
  { task, params, where, connectionOptions }: AttemptContext,
  apply: (host: Host) => Promise<T>,
): Promise<T> {
  const { beforeWrite, end } = await change.watch();
  const options = isReadOnly(task, params) ? connectionOptions : { ...connectionOptions, beforeChange: beforeWrite };
  const reach = task.module.checksSetup?.(params) ? 'host' : 'site';
  try {
    return await apply(hostOf(where.on, routeOfChange(change.risks, { ...options, reach })));
  } finally {
    await end();
  }
}
