// Fills the folders that all labs of this machine share, such as the hosts' image. They are kept when a lab is removed.

import { existsSync } from 'node:fs';
import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { withFileLock } from '../lock.ts';
import type { Machine } from '../machine.ts';
import { LabProblem } from '../problem.ts';

const PARTIAL = '.partial';
const LOCK = '/run/lock/quorate-image';

/** Creates and fills a directory unless it exists. It has a temporary name until it is complete. */
export async function makeOnce(
  machine: Machine,
  directory: string,
  fill: (partial: string) => Promise<void>,
): Promise<void> {
  if (existsSync(directory)) return;
  await withFileLock(LOCK, machine.signal, async () => {
    if (existsSync(directory)) return;
    await removePartial(machine.cacheDir);
    const partial = `${directory}${PARTIAL}`;
    await mkdir(partial, { recursive: true });
    try {
      await fill(partial);
      await rename(partial, directory);
    } finally {
      await rm(partial, { recursive: true, force: true });
    }
  });
}

/** Removes images that were never finished, unless one is being made right now. */
export async function clearPartialImages(machine: Machine): Promise<void> {
  const busy = new LabProblem('failed', 'an image is being made');
  await withFileLock(LOCK, busy, () => removePartial(machine.cacheDir)).catch(error => {
    if (error !== busy) throw error;
  });
}

async function removePartial(cacheDir: string): Promise<void> {
  for (const name of await readdir(cacheDir).catch(() => [])) {
    if (name.includes(PARTIAL)) await rm(join(cacheDir, name), { recursive: true, force: true });
  }
}
