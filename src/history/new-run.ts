import { join } from 'node:path';
import type { Plan } from '../core/plan.ts';
import type { Io } from '../io/io.ts';
import { needsConfirmation } from '../runner/dry-run/guarded-tasks.ts';
import { describeActiveRun } from './active-run.ts';
import { playbookSlug } from './pending-handlers.ts';
import { type FileLock, type TakenLock, takeLock } from './state.ts';

/**
 * Creates a run ID such as `20261123-104215-extend-to-three-9f3c`, which sorts by time, names the playbook, and is safe
 * as a file name.
 */
export function runId(io: Io, plan: Plan): string {
  const time = new Date(io.clock.now()).toISOString().replace(/[-:]/g, '').replace('T', '-').slice(0, 15);
  return `${time}-${playbookSlug(plan)}-${io.random(2)}`;
}

/**
 * Takes the locks for a journaled run: the run's own lock, so that only one process continues it, and the state
 * directory's lock if the run can change the membership. If another process holds either, prints the holder and returns
 * undefined. Takes no lock without a plan.
 */
export async function takeRunLocks(
  io: Io,
  state: string,
  id: string,
  plan: Plan | undefined,
): Promise<FileLock | undefined> {
  const held: FileLock[] = [];
  const release = async () => {
    for (const lock of held.toReversed()) await lock.release();
  };
  const folders = plan ? [join(state, 'runs', id), ...(needsConfirmation(plan) ? [state] : [])] : [];
  for (const folder of folders) {
    const lock = await takeLock(folder, id, io);
    if ('holder' in lock) {
      await release();
      io.err.write(`quorate: another run holds the lock: ${await describeHolder(io, state, lock)}\n`);
      return undefined;
    }
    held.push(lock);
  }
  return { release };
}

async function describeHolder(io: Io, state: string, { holder }: TakenLock): Promise<string> {
  if (!holder) return 'a run that has just started\n  → wait for it to end';
  const since = `${new Date(holder.sinceMs).toISOString().slice(0, 19)}Z`;
  const lines = await describeActiveRun(io, state, holder);
  return [`${holder.run} (${holder.who}, since ${since})`, ...lines].join('\n  → ');
}
