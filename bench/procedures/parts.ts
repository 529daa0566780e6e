// Divides the time of a replacement into its parts, by the events of the run.
import type { StampedEvent, Where } from '../../src/core/event.ts';

export const PARTS = {
  plan: 'until the plan is shown',
  checks: 'the same checks again',
  snapshot: 'the snapshot',
  commits: 'the commits, with their readings',
  members: 'removing and adding the member',
  waiting: 'waiting for BCM and the learner',
  verifying: 'watching, promoting and verifying',
} as const;

type Part = keyof typeof PARTS;

/** The part to which the following tasks belong, by the name of the task that has ended. */
const TURNING_POINTS: readonly (readonly [RegExp, Part])[] = [
  [/^Check that the API servers can be updated/, 'members'],
  [/^Start \S+ as a learner/, 'waiting'],
  [/^Wait until BCM runs etcd/, 'verifying'],
];

function partOfModule({ module }: Where): Part | undefined {
  if (module === 'etcd_snapshot') return 'snapshot';
  return module.startsWith('cmsh_') ? 'commits' : undefined;
}

/** Returns the milliseconds of each part, which add up to the whole time. It is empty if there are no events. */
export function timesOfParts(
  events: readonly StampedEvent[],
  startMs: number,
  endMs: number,
): ReadonlyMap<string, number> {
  const times = new Map<Part, number>();
  let countedUntilMs = startMs;
  const count = (part: Part, untilMs: number): void => {
    times.set(part, (times.get(part) ?? 0) + untilMs - countedUntilMs);
    countedUntilMs = untilMs;
  };
  let current: Part = 'checks';
  for (const event of events) {
    if (event.type === 'planned-changes') count('plan', event.atMs);
    if (event.type === 'run-ended') count(current, endMs);
    if (event.type !== 'ended') continue;
    count(partOfModule(event.where) ?? current, event.atMs);
    current = TURNING_POINTS.find(([name]) => name.test(event.where.name))?.[1] ?? current;
  }
  return times;
}
