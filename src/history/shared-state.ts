import { cp, mkdir, rename, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { geteuid } from 'node:process';
import type { Inventory } from '../core/inventory.ts';
import type { Io } from '../io/io.ts';
import { whyDistrusted } from '../io/trust.ts';
import { forgetStateDirectory, isLocked, SHARED_STATE, stateDirectory } from './state.ts';

/**
 * Moves root's journals to shared storage if there are two head nodes. BCM mounts it on the active one, so that this
 * head node can resume a run after the other one has failed. The home directories of other users are shared already.
 * Prints what users need to know about it.
 */
export async function shareState(io: Io, { groups }: Inventory): Promise<void> {
  const [other] = groups.get('passive_headnode') ?? [];
  const own = stateDirectory(io);
  if (other === undefined || io.env.QUORATE_STATE_DIR !== undefined || geteuid?.() !== 0 || own === SHARED_STATE)
    return;
  const why = (await isLocked(own)) ? 'another run is active' : await moveTo(SHARED_STATE, own);
  forgetStateDirectory();
  if (why === undefined)
    io.err.write(`quorate: runs are now recorded in ${SHARED_STATE}, so that ${other} can resume them too\n`);
  else
    io.err.write(
      `quorate: this run is recorded in ${own} only (${why}): if this head node fails, ${other} cannot resume it\n` +
        '  → set QUORATE_STATE_DIR to a directory that both head nodes have\n',
    );
}

/**
 * Copies the journals and the records of the clusters to the shared directory, which appears only once it is complete. Returns the reason on failure.
 */
async function moveTo(shared: string, own: string): Promise<string | undefined> {
  const made = `${shared}.quorate-new`;
  try {
    // Fails if the shared storage is not mounted, so that nothing is written below its mount point.
    await stat(dirname(dirname(shared)));
    await rm(made, { recursive: true, force: true });
    await mkdir(made, { recursive: true, mode: 0o700 });
    const why = whyDistrusted(made, 'folder');
    if (why !== undefined) return why;
    for (const folder of ['runs', 'clusters'])
      await cp(join(own, folder), join(made, folder), { recursive: true, preserveTimestamps: true }).catch(ifAbsent);
    await rename(made, shared);
    return undefined;
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    return error.message;
  }
}

function ifAbsent(error: NodeJS.ErrnoException): void {
  if (error.code !== 'ENOENT') throw error;
}
