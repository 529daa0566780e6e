import type { PlatformName } from '../core/cluster.ts';
import type { StampedEvent } from '../core/event.ts';
import { describeRevertedStop } from '../core/platform/reverted-stop.ts';
import { platformOf } from '../platforms/registry.ts';
import type { Assumption } from './assumptions.ts';

interface Stop {
  readonly host: string;
  /** The position of its task among those that have begun. */
  readonly task: number;
  readonly text: string;
}

/**
 * Returns the stops that the platform undoes. In memory, the tasks after them take no time, so they win that race.
 * Nothing relies on a stop if the next task starts the member again.
 */
export function revertedStops(name: PlatformName, events: readonly StampedEvent[]): readonly Assumption[] {
  const platform = platformOf({ platform: name });
  const stoppedByPlatform = new Set<string>();
  let stops: readonly Stop[] = [];
  let task = 0;
  for (const event of events) {
    if (event.type === 'task-started') task++;
    if (event.type === 'changing')
      stops = stops.filter(stop => task > stop.task + 1 || !event.starts?.includes(stop.host));
    if (event.type !== 'judged') continue;
    const { where, verdict } = event;
    const { risk } = verdict;
    if (where.module === platform.revertsStops?.exceptBy && risk.kind === 'service' && risk.effect === 'stop')
      for (const host of risk.hosts) stoppedByPlatform.add(host);
    const text = stoppedByPlatform.has(where.on) ? undefined : describeRevertedStop(platform, where, verdict);
    if (text !== undefined) stops = [...stops, { host: where.on, task, text }];
  }
  return stops.map(({ text }) => ({ kind: 'stays-stopped', name: 'stays-stopped', text }));
}
