// The schedule with which `quorate snapshots` begins.
import type { Probe } from '../core/host.ts';
import { orNothing } from '../core/limits/or-nothing.ts';
import { otherHost } from '../etcd/client/client.ts';
import { readScheduleOptions } from '../etcd/client/offsite/schedule-files.ts';
import { combineSchedules, readSchedule, type SnapshotSchedule } from '../facts/snapshots/schedule.ts';

export interface ListedSchedule extends SnapshotSchedule {
  /** The further inputs of `schedule-snapshots`, such as `remote`. */
  readonly options: Readonly<Record<string, string>>;
}

/** Reads the cluster's schedule on these hosts. If they differ, it returns that of a host with a problem. */
export async function findSchedule(probe: Probe, hosts: readonly string[]): Promise<ListedSchedule | undefined> {
  const found = hosts.map(
    async host => [host, await readSchedule(otherHost(probe, host), probe.cluster.name)] as const,
  );
  const schedule = combineSchedules(new Map(await Promise.all(found)));
  if (typeof schedule !== 'object') return undefined;
  const options = await orNothing(() => readScheduleOptions(otherHost(probe, schedule.host ?? probe.name)));
  return { ...schedule, options: Object.fromEntries(options ?? []) };
}
