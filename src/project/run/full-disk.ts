import { statfs } from 'node:fs/promises';
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import type { Trouble } from '../../core/failure.ts';
import type { Clock } from '../../core/host.ts';
import { LocalStorage } from '../../history/storage/local-storage.ts';

/**
 * Directories that a change needs to write to: CMDaemon's state, the storage that all nodes mount, and the job records
 * (`transports/driver`).
 */
const PLACES = ['/var', '/cm/shared', '/run'];

/**
 * Reports a full file system on this machine that a run needs, if there is one. `state` is the state directory. Never
 * throws.
 */
export async function fullDisk(state: string, clock: Clock): Promise<Trouble | undefined> {
  const places = [state, ...PLACES];
  const full = await Promise.all(places.map(async place => await isFull(place, clock)));
  const found = places.filter((_, index) => full[index]);
  if (found.length === 0) return undefined;
  return {
    why: `the disk of ${hostname()} is full (${found.join(', ')})`,
    choices: [
      {
        purpose: `Make room on ${hostname()} first. To see what is full`,
        command: `df -h ${found.join(' ')}; df -i ${found.join(' ')}`,
      },
    ],
  };
}

async function isFull(place: string, clock: Clock): Promise<boolean> {
  if (!(await new LocalStorage({ clock }).answers(resolve(place)))) return false;
  const found = await statfs(place).catch(() => undefined);
  return found !== undefined && found.blocks > 0 && (found.bavail === 0 || (found.files > 0 && found.ffree === 0));
}
