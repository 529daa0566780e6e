// The files in the state directory that describe clusters. `status` and runs share them.

import { existsSync } from 'node:fs';
import { readdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { lock } from 'proper-lockfile';
import type { EtcdCluster } from '../core/cluster.ts';
import { digest } from '../core/digest.ts';
import type { Inventory } from '../core/inventory.ts';
import type { ClusterMemory } from '../core/survey/cluster-memory.ts';
import { type Memory, memoryText, parseMemory } from '../diagnosis/evidence/memory.ts';
import type { Io } from '../io/io.ts';
import { whyDistrusted } from '../io/trust.ts';
import { makeFolder } from '../runner/journal/make-folder.ts';
import { stateDirectory } from './state.ts';

export interface Subject {
  readonly cluster: EtcdCluster;
  /** The inventory file. It is undefined on a head node that gets its inventory from BCM. */
  readonly inventory: string | undefined;
  /** The hosts of that inventory, by which the record is recognised after the file has moved. */
  readonly hosts?: Inventory['hosts'] | undefined;
}

export function clusterMemory(io: Io, subject: Subject): ClusterMemory {
  return {
    read: () => readMemory(io, subject),
    update: async fields => {
      await changeMemory(io, subject, stored => ({ ...stored, ...fields }));
    },
  };
}

/**
 * Returns the name of a cluster's state file. It includes a hash of the inventory path, because different inventories
 * can use the same cluster name.
 */
function memoryFile(io: Io, { cluster, inventory }: Subject): string {
  const site =
    inventory === undefined ? '' : `@${digest('sha256', resolve(io.cwd, inventory)).toString('hex').slice(0, 12)}`;
  return `${encodeURIComponent(cluster.name)}${site}.json`;
}

export async function readMemory(io: Io, subject: Subject): Promise<Memory> {
  return await memoryIn(await readState(io, memoryFile(io, subject)), io, subject);
}

async function memoryIn(text: string, io: Io, subject: Subject): Promise<Memory> {
  return (text === '' ? await recordBeforeMove(io, subject) : undefined) ?? parseMemory(text);
}

/**
 * Returns the record that belongs to an inventory which has moved: the newest one of this cluster whose inventory is
 * gone, and whose members are on hosts with these names and addresses. A copy of an inventory may lead to another site.
 */
async function recordBeforeMove(io: Io, { cluster, inventory, hosts }: Subject): Promise<Memory | undefined> {
  if (inventory === undefined || !hosts) return undefined;
  const files = await readdir(folderOf(io)).catch(() => []);
  const own = files.filter(file => file.startsWith(`${encodeURIComponent(cluster.name)}@`) && file.endsWith('.json'));
  const records = await Promise.all(own.map(async file => parseMemory(await readState(io, file))));
  const isListed = ({ name, address }: Memory['hosts'][number]): boolean =>
    hosts.has(name) && (hosts.get(name)?.address ?? name) === address;
  return records
    .filter(record => record.inventory !== undefined && !existsSync(record.inventory))
    .filter(record => record.hosts.length > 0 && record.hosts.every(isListed))
    .toSorted((a, b) => b.seen.atMs - a.seen.atMs)[0];
}

/** The lock is held only while a small file is read and written, so an older one belongs to a dead process. */
const LOCKING = { realpath: false, stale: 2000, retries: { retries: 50, factor: 1, minTimeout: 50 } };

/**
 * Replaces the stored record with what `change` makes of it, while no other process can. Returns false if `change`
 * returns undefined, or if the record cannot be read or written.
 */
export async function changeMemory(
  io: Io,
  subject: Subject,
  change: (stored: Memory) => Memory | undefined,
): Promise<boolean> {
  const file = memoryFile(io, subject);
  const unlock = await lockState(io, file);
  if (!unlock) return false;
  try {
    const text = await tryToReadState(io, file);
    if (text === undefined) return false;
    const changed = change(await memoryIn(text, io, subject));
    const inventory = subject.inventory && resolve(io.cwd, subject.inventory);
    return changed !== undefined && (await writeState(io, file, memoryText({ ...changed, inventory })));
  } finally {
    await unlock().catch(() => undefined);
  }
}

async function lockState(io: Io, name: string): Promise<(() => Promise<void>) | undefined> {
  try {
    if (whyDistrusted(resolve(stateDirectory(io)), 'folder') !== undefined) return undefined;
    makeFolder(folderOf(io), 0o700);
    return await lock(join(folderOf(io), name), { ...LOCKING, onCompromised: () => undefined });
  } catch {
    return undefined;
  }
}

/** Returns the names of the BCM clusters for which this machine has a state file. */
export async function rememberedClusters(io: Io): Promise<readonly string[]> {
  const files = await readdir(folderOf(io)).catch(() => []);
  return files.flatMap(file => /^([\w.-]+)\.json$/.exec(file)?.[1] ?? []);
}

const folderOf = (io: Io): string => resolve(stateDirectory(io), 'clusters');

/** Reads a state file. Returns an empty string if it is missing or unreadable, or if another user could have written it. */
export async function readState(io: Io, name: string): Promise<string> {
  return (await tryToReadState(io, name)) ?? '';
}

/** Like `readState`, but returns undefined if the reading fails. */
async function tryToReadState(io: Io, name: string): Promise<string | undefined> {
  const path = join(folderOf(io), name);
  if (!existsSync(path) || whyDistrusted(path) !== undefined) return '';
  return await readFile(path, 'utf8').catch(() => undefined);
}

/**
 * Writes a state file, and returns false on failure. The report still works then, and states what the next check will
 * lack.
 */
export async function writeState(io: Io, name: string, text: string): Promise<boolean> {
  const path = join(folderOf(io), name);
  const temporary = `${path}.${io.random(4)}`;
  try {
    if (whyDistrusted(resolve(stateDirectory(io)), 'folder') !== undefined) return false;
    makeFolder(folderOf(io), 0o700);
    await writeFile(temporary, text, { mode: 0o600, flag: 'wx' });
    await rename(temporary, path);
    return true;
  } catch {
    return false;
  }
}
