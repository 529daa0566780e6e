import type { PlatformName } from '../core/cluster.ts';
import type { StampedEvent } from '../core/event.ts';
import { describeRevertedStop } from '../core/platform/reverted-stop.ts';
import { platformOf } from '../platforms/registry.ts';
import type { Assumption } from './assumptions.ts';

/** Returns the stops that the platform undoes. In memory, the tasks after them take no time, so they win that race. */
export function revertedStops(name: PlatformName, events: readonly StampedEvent[]): readonly Assumption[] {
  const platform = platformOf({ platform: name });
  const stoppedByPlatform = new Set<string>();
  const found: Assumption[] = [];
  for (const event of events) {
    if (event.type !== 'judged') continue;
    const { where, verdict } = event;
    const { risk } = verdict;
    if (where.module === platform.revertsStops?.exceptBy && risk.kind === 'service' && risk.effect === 'stop')
      for (const host of risk.hosts) stoppedByPlatform.add(host);
    const text = stoppedByPlatform.has(where.on) ? undefined : describeRevertedStop(platform, where, verdict);
    if (text !== undefined) found.push({ kind: 'stays-stopped', name: 'stays-stopped', text });
  }
  return found;
}
