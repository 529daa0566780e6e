// Private directories for snapshots that are needed only for a moment.
import { Failure } from '../../../core/failure.ts';
import type { Host } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { MAKE_SCRATCH } from '../../../host/scripts/snapshots.ts';
import { lastLine } from '../client.ts';

/**
 * Runs `work` with a new directory below `parent`, and removes it afterwards. Throws Failure `task-failed` if `bytes` do
 * not fit there without taking the room that etcd needs.
 */
export async function withScratch<T>(
  host: Pick<Host, 'name' | 'run'>,
  { parent, bytes }: { readonly parent: string; readonly bytes: number },
  work: (directory: string) => Promise<T>,
): Promise<T> {
  const made = await host.run(['sh', '-c', MAKE_SCRATCH, 'sh', parent, String(bytes)]);
  if (made.code !== 0)
    throw new Failure('task-failed', `${parent} on ${host.name} cannot hold a snapshot: ${lastLine(made.stderr)}`, {
      note: 'name another directory: -e scratch_dir=DIRECTORY, or for inspect --scratch-dir DIRECTORY',
    });
  const directory = made.stdout.trim();
  try {
    return await work(directory);
  } finally {
    await discard(host, directory);
  }
}

const REMOVAL_MS = 30_000;

/** Removes a temporary directory, even after an interruption. A failure is ignored, so that it hides no earlier one. */
export async function discard(host: Pick<Host, 'run'>, directory: string): Promise<void> {
  await orNothing(() => host.run(['rm', '-rf', '--', directory], { cleansUp: true, timeoutMs: REMOVAL_MS }));
}
