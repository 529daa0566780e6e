import { statfs } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { LocalStorage } from './local-storage.ts';

/**
 * Directories that a change needs to write to: CMDaemon's state, the storage that all nodes mount, and the job records
 * (`transports/driver`).
 */
const PLACES = ['/var', '/cm/shared', '/run'];

/** Returns the places on this machine that a run needs, and that are full. `state` is the state directory. Never throws. */
export async function findFullPlaces(state: string, storage: LocalStorage): Promise<readonly string[]> {
  const places = [state, ...PLACES];
  const full = await Promise.all(places.map(place => isFull(place, storage)));
  return places.filter((_, index) => full[index]);
}

async function isFull(place: string, storage: LocalStorage): Promise<boolean> {
  if (!(await storage.answers(resolve(place)))) return false;
  const found = await statfs(place).catch(() => undefined);
  return found !== undefined && found.blocks > 0 && (found.bavail === 0 || (found.files > 0 && found.ffree === 0));
}
