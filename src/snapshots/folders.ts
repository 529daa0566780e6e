import type { Probe } from '../core/host.ts';
import { otherHost } from '../etcd/client/client.ts';
import { readSchedule } from '../facts/snapshots/schedule.ts';
import { recentRuns, snapshotFolders } from '../history/records.ts';
import { stateDirectory } from '../history/state.ts';
import type { Io } from '../io/io.ts';
import type { EarlierRun } from '../runner/recovery/earlier-runs/earlier-run.ts';

/** The number of earlier runs to read, enough for a month of nightly tests. */
const RUNS_READ = 40;

export const runsAboutSnapshots = (io: Io): Promise<readonly EarlierRun[]> => recentRuns(stateDirectory(io), RUNS_READ);

/** Returns the folders to search for snapshots: the default one, the schedule's, and those given to earlier runs. */
export async function usualFolders(probe: Probe, runs: readonly EarlierRun[]): Promise<readonly string[]> {
  const heads = probe.group('headnode').map(head => otherHost(probe, head));
  const schedules = await Promise.all(
    heads.flatMap(head => probe.clusters.map(({ name }) => readSchedule(head, name))),
  );
  const scheduled = schedules.flatMap(schedule => (typeof schedule === 'object' ? [schedule.directory] : []));
  return [...new Set([...snapshotFolders(probe.cluster, runs), ...scheduled])];
}
