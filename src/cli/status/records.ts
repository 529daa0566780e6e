// What the state directory and the folders with snapshots hold for `quorate status`.
import { existsSync } from 'node:fs';
import { readdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { EtcdCluster } from '../../core/cluster.ts';
import { digest } from '../../core/digest.ts';
import type { Snapshot, SnapshotDisks, SnapshotStore } from '../../diagnosis/backups/choose.ts';
import { listSnapshotFiles, whyChecksumFails } from '../../diagnosis/backups/files.ts';
import type { Records } from '../../diagnosis/evidence/history.ts';
import { type Memory, memoryText, parseMemory } from '../../diagnosis/evidence/memory.ts';
import { drift } from '../../etcd/guards/drift.ts';
import { parseRecord } from '../../modules/etcd/restore/restore-record.ts';
import { BCM_DIRECTORIES, SHARED_STORAGE } from '../../platforms/bcm/cluster.ts';
import { stoppedForBackup } from '../../runner/history/backed-up.ts';
import type { EarlierRun } from '../../runner/history/earlier-run.ts';
import { unfinishedRun } from '../../runner/history/unfinished-run.ts';
import { makeFolder } from '../../runner/journal/make-folder.ts';
import { isDead } from '../history/lock-owner.ts';
import { earlierRuns } from '../history/recorded-runs.ts';
import { isAbandoned, runningRun, stateDirectory } from '../history/state.ts';
import type { Io } from '../io.ts';
import { whyDistrusted } from '../trust.ts';

const RECENT_RUNS = 10;

export async function recentRuns(state: string, count = RECENT_RUNS): Promise<readonly EarlierRun[]> {
  const runs: EarlierRun[] = [];
  for await (const run of earlierRuns(state)) if (runs.push(run) === count) break;
  return runs;
}

/** The folders that runs were given as this input. */
export function foldersGiven(runs: readonly EarlierRun[], input: string): readonly string[] {
  return runs.map(({ header }) => header.about.inputs[input]).filter(folder => typeof folder === 'string');
}

/** Where the playbooks have put the snapshots of a cluster, as far as runs tell. */
export function snapshotFolders({ directories }: EtcdCluster, runs: readonly EarlierRun[]): readonly string[] {
  const folders = [(directories ?? BCM_DIRECTORIES).backup_dir, ...foldersGiven(runs, 'backup_dir')];
  return [...new Set(folders.filter(folder => folder.startsWith('/')).map(folder => resolve(folder)))];
}

export interface Subject {
  readonly cluster: EtcdCluster;
  /** The inventory file; absent on a head node that asks BCM. */
  readonly inventory: string | undefined;
}

export async function readRecords(
  io: Io,
  subject: Subject & { readonly isHeadNode: boolean },
  runs: readonly EarlierRun[],
  memory: Memory,
): Promise<Records> {
  const state = stateDirectory(io);
  const folders = [
    ...(subject.isHeadNode ? [BCM_DIRECTORIES.backup_dir] : []),
    ...foldersGiven(runs, 'backup_dir').filter(existsSync),
  ];
  const views = runs.flatMap(({ run, events }) => {
    const seen = events.findLast(event => event.type === 'membership');
    const isRestore = events.some(
      event => event.type === 'judged' && 'effect' in event.verdict.risk && event.verdict.risk.effect === 'restore',
    );
    return seen ? [{ run, atMs: seen.atMs, view: seen.view, isRestore, begunMs: events[0]?.atMs ?? 0 }] : [];
  });
  const recorded = await Promise.all(
    folders.map(folder => restoreIn(join(folder, `${subject.cluster.name}.restored.json`))),
  );
  return {
    memory,
    views,
    restores: [
      ...recorded.flat(),
      ...views
        .filter(({ isRestore }) => isRestore)
        .map(({ view, begunMs }) => ({ clusterId: view.clusterId, atMs: begunMs })),
    ],
    snapshots: (more, disks) =>
      disks
        ? snapshotStore(io, snapshotFolders(subject.cluster, runs), false, disks)
        : snapshotStore(io, [...new Set([...folders, ...more])], subject.isHeadNode),
    runningRun: await runningRun(state),
    stoppedForBackup: await stoppedForBackup(iterate(runs)),
    isDead: async ({ process, run }) => isDead(process) || (await isAbandoned(state, run)),
    unfinishedRun: now => unfinishedRun(iterate(runs), now, drift),
  };
}

async function* iterate<T>(items: readonly T[]): AsyncIterable<T> {
  yield* items;
}

/** A restore may have been run with another state directory. Its record lies beside the snapshots. */
async function restoreIn(path: string): Promise<Records['restores']> {
  try {
    const { cluster_id, started_at } = parseRecord(await readFile(path, 'utf8'), path);
    return [{ clusterId: cluster_id, atMs: Date.parse(started_at) || 0 }];
  } catch {
    return [];
  }
}

/** A snapshot that is larger is read once a day, not at every look. */
const ALWAYS_VERIFIED_BYTES = 32 * 1024 * 1024;
const DAY_MS = 86_400_000;

const THIS_MACHINE: SnapshotDisks = { list: listSnapshotFiles, whyChecksumFails };

export function snapshotStore(
  io: Io,
  folders: readonly string[],
  isHeadNode: boolean,
  disks = THIS_MACHINE,
): SnapshotStore | undefined {
  const verify = async (snapshot: Snapshot): Promise<string | undefined> => {
    if (snapshot.sizeBytes <= ALWAYS_VERIFIED_BYTES) return await disks.whyChecksumFails(snapshot);
    const { path, sizeBytes, writtenMs } = snapshot;
    const today = `${Math.floor(io.clock.now() / DAY_MS)} `;
    const line = `${today}${JSON.stringify([path, sizeBytes, writtenMs])}`;
    const verified = (await readState(io, 'verified-snapshots')).split('\n').filter(one => one.startsWith(today));
    if (verified.includes(line)) return undefined;
    const why = await disks.whyChecksumFails(snapshot);
    if (why === undefined) await writeState(io, 'verified-snapshots', [...verified, line].join('\n'));
    return why;
  };
  const isShared = isHeadNode && folders.at(-1)?.startsWith(`${SHARED_STORAGE}/`);
  const sharedStorage = isShared ? SHARED_STORAGE : undefined;
  return folders.length === 0 ? undefined : { folders, sharedStorage, list: () => disks.list(folders), verify };
}

/** Inventory files can describe different sites under the same name. */
function memoryFile(io: Io, { cluster, inventory }: Subject): string {
  const site =
    inventory === undefined ? '' : `@${digest('sha256', resolve(io.cwd, inventory)).toString('hex').slice(0, 12)}`;
  return `${encodeURIComponent(cluster.name)}${site}.json`;
}

export const readMemory = async (io: Io, subject: Subject): Promise<Memory> =>
  parseMemory(await readState(io, memoryFile(io, subject)));

export const writeMemory = (io: Io, subject: Subject, memory: Memory): Promise<boolean> =>
  writeState(io, memoryFile(io, subject), memoryText(memory));

/** The names of BCM's clusters that were seen from this machine. */
export async function rememberedClusters(io: Io): Promise<readonly string[]> {
  const files = await readdir(folderOf(io)).catch(() => []);
  return files.flatMap(file => /^([\w.-]+)\.json$/.exec(file)?.[1] ?? []);
}

const folderOf = (io: Io): string => resolve(stateDirectory(io), 'clusters');

/** Empty if there is no such file, or if another user could have written it. */
async function readState(io: Io, name: string): Promise<string> {
  const path = join(folderOf(io), name);
  return existsSync(path) && whyDistrusted(path) === undefined ? await readFile(path, 'utf8').catch(() => '') : '';
}

/** False if it can't be written. The report does not depend on it, and says what the next look then lacks. */
async function writeState(io: Io, name: string, text: string): Promise<boolean> {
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
