import { hostname } from 'node:os';
import type { Trouble } from '../../core/failure.ts';
import type { Clock } from '../../core/host.ts';
import { findFullPlaces } from '../../history/storage/full-places.ts';
import { LocalStorage } from '../../history/storage/local-storage.ts';

/**
 * Reports a full file system on this machine that a run needs, if there is one. `state` is the state directory. Never
 * throws.
 */
export async function fullDisk(state: string, clock: Clock): Promise<Trouble | undefined> {
  const found = await findFullPlaces(state, new LocalStorage({ clock }));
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
