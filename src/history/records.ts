// Reads the records that `quorate status` needs from the state directory and the snapshot folders.

import { existsSync } from 'node:fs';
import { access, constants, readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { geteuid } from 'node:process';
import type { EtcdCluster } from '../core/cluster.ts';
import type { Records } from '../diagnosis/evidence/history.ts';
import type { Memory } from '../diagnosis/evidence/memory.ts';
import { drift } from '../etcd/guards/drift.ts';
import type { Io } from '../io/io.ts';
import { parseRecord } from '../modules/etcd/restore/restore-record.ts';
import { directoriesOf, platformOf } from '../platforms/registry.ts';
import { stoppedForBackup } from '../runner/recovery/earlier-runs/backed-up.ts';
import type { EarlierRun } from '../runner/recovery/earlier-runs/earlier-run.ts';
import { unfinishedRun } from '../runner/recovery/earlier-runs/unfinished-run.ts';
import type { Subject } from './cluster-memory.ts';
import { foldersWithKeys } from './exposed-keys.ts';
import { failedRunIn } from './failed-run.ts';
import { isDead } from './lock-owner.ts';
import { earlierRuns } from './recorded-runs.ts';
import { snapshotStore } from './snapshot-store.ts';
import { isAbandoned, runningRun, stateDirectory } from './state.ts';
import { findFullPlaces } from './storage/full-places.ts';
import type { LocalStorage } from './storage/local-storage.ts';

const RECENT_RUNS = 10;

export async function recentRuns(state: string, count = RECENT_RUNS): Promise<readonly EarlierRun[]> {
  const runs: EarlierRun[] = [];
  for await (const run of earlierRuns(state)) if (runs.push(run) === count) break;
  return runs;
}

/** Returns the folders that earlier runs received as the value of `input`. */
export function foldersFromInputs(runs: readonly EarlierRun[], input: string): readonly string[] {
  return runs.map(({ header }) => header.about.inputs[input]).filter(folder => typeof folder === 'string');
}

/** Returns the folders that may hold the cluster's snapshots: its backup directory, and those used by earlier runs. */
export function snapshotFolders(cluster: EtcdCluster, runs: readonly EarlierRun[]): readonly string[] {
  const folders = [directoriesOf(cluster).backup_dir, ...foldersFromInputs(runs, 'backup_dir')];
  return [...new Set(folders.filter(folder => folder.startsWith('/')).map(folder => resolve(folder)))];
}

export async function readRecords(
  io: Io,
  subject: Subject & {
    readonly isHeadNode: boolean;
    readonly furtherFolders?: readonly string[];
    readonly storage: LocalStorage;
  },
  runs: readonly EarlierRun[],
  memory: Memory,
): Promise<Records> {
  const state = stateDirectory(io);
  const { furtherFolders = [], storage } = subject;
  const { backup_dir, copies_dir } = directoriesOf(subject.cluster);
  const [usual, given, copies] = await Promise.all([
    storage.use([...furtherFolders, ...(subject.isHeadNode ? [backup_dir] : [])]),
    storage.use(foldersFromInputs(runs, 'backup_dir')),
    storage.use([copies_dir, ...foldersFromInputs(runs, 'copies_dir')]),
  ]);
  const folders = [...usual, ...given.filter(existsSync)];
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
  const [lastRun] = runs;
  return {
    memory,
    fullPlaces: await findFullPlaces(state, storage),
    withoutRoot: geteuid?.() === 0 ? undefined : { deniedFolders: await deniedAmong(folders) },
    failedRun: lastRun && failedRunIn(lastRun, io.clock.now()),
    exposedKeys: await foldersWithKeys(copies),
    storage,
    views,
    restores: [
      ...recorded.flat(),
      ...views
        .filter(({ isRestore }) => isRestore)
        .map(({ view, begunMs }) => ({ clusterId: view.clusterId, atMs: begunMs })),
    ],
    snapshots: (more, disks) =>
      disks
        ? snapshotStore(
            io,
            [...new Set([...furtherFolders, ...snapshotFolders(subject.cluster, runs), ...more])],
            undefined,
            disks,
          )
        : snapshotStore(
            io,
            [...new Set([...folders, ...more])],
            subject.isHeadNode ? platformOf(subject.cluster).sharedStorage : undefined,
          ),
    runningRun: await runningRun(state),
    stoppedForBackup: await stoppedForBackup(runs),
    isDead: async ({ process, run }) => isDead(process) || (await isAbandoned(state, run)),
    unfinishedRun: now => unfinishedRun(runs, now, drift),
  };
}

async function deniedAmong(folders: readonly string[]): Promise<readonly string[]> {
  const checks = folders.map(folder =>
    access(folder, constants.R_OK | constants.X_OK).then(
      () => [],
      ({ code }: NodeJS.ErrnoException) => (code === 'EACCES' ? [folder] : []),
    ),
  );
  return (await Promise.all(checks)).flat();
}

/**
 * Reads the restore record that is stored beside the snapshots, because the restore may have used another state
 * directory.
 */
async function restoreIn(path: string): Promise<Records['restores']> {
  try {
    const { cluster_id, started_at } = parseRecord(await readFile(path, 'utf8'), path);
    return [{ clusterId: cluster_id, atMs: Date.parse(started_at) || 0 }];
  } catch {
    return [];
  }
}
