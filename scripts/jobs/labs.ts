// Keeps a list of the practice clusters of a job, so that they can be removed if the job is interrupted.
import { appendFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { removeLabTraces } from '../../src/lab/cleanup.ts';
import type { Machine } from '../../src/lab/machine.ts';

/** The environment variable that has the path of the list. */
export const LAB_LIST = 'E2E_LAB_LIST';

/** A test calls this before it starts a practice cluster. */
export function registerLab(name: string): void {
  const list = process.env[LAB_LIST];
  if (list !== undefined) appendFileSync(list, `${name}\n`);
}

/** Removes the practice clusters on a list, and leaves all others on this machine alone. */
export async function removeLabs(machine: Machine, list: string): Promise<void> {
  const names = (await readFile(list, 'utf8')).split('\n').filter(name => name !== '');
  for (const name of new Set(names)) await removeLabTraces(machine, name);
}
