// Describes a run that is in progress to a person at another terminal.
import type { StampedEvent } from '../core/event.ts';
import { PlanTracker } from '../core/events/plan-tracker.ts';
import type { LockHolder } from '../core/lock.ts';
import { visibleLine } from '../core/visible.ts';
import { commandLine } from '../io/command-line.ts';
import type { Io } from '../io/io.ts';
import { isAlive, pidHere, stoppedPid } from './lock-owner.ts';
import { readableJournal } from './recorded-runs.ts';

/** Returns the events since the run was last resumed. */
export function presentProcess(events: readonly StampedEvent[]): readonly StampedEvent[] {
  const resumedAt = events.findLastIndex(({ type }) => type === 'resumed');
  return events.slice(Math.max(0, resumedAt));
}

/** Says where the holder of a lock in this state directory is, how to follow it, and how to stop it. */
export async function describeActiveRun(io: Io, state: string, holder: LockHolder): Promise<string[]> {
  const journal = await readableJournal(state, holder.run);
  return [
    visibleLine(describePosition(presentProcess(journal?.events ?? []))),
    `to follow it: ${commandLine(io, ['runs', 'show', holder.run, '--follow'])}`,
    howToStop(holder),
  ];
}

function describePosition(events: readonly StampedEvent[]): string {
  const plan = new PlanTracker();
  for (const event of events) plan.update(event);
  const task = events.findLast(event => event.type === 'task-started');
  if (!task) {
    const isAsking = plan.planned.length > 0 && !events.some(({ type }) => type === 'confirmed');
    return isAsking ? 'it waits for its plan to be confirmed' : 'it is checking the cluster';
  }
  return `${plan.latest ? `it has reached ${plan.labelOf(plan.latest)}, and is` : 'it is'} at: ${task.name}`;
}

function howToStop({ process, who }: LockHolder): string {
  const suspended = stoppedPid(process);
  if (suspended !== undefined)
    return `its process is suspended; to continue it: kill -CONT ${suspended}; to end it: kill -KILL ${suspended}`;
  if (isAlive(process)) return `to stop it after its present change: kill ${pidHere(process)}`;
  return `to see how to stop it, type this as ${who}: quorate status`;
}
