import { ETCD_GROUP } from '../../core/cluster.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { hostsInUrls } from '../../core/survey/placement.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { nodeOf } from '../../etcd/client/find-member.ts';
import { type ObservedMember, votersOf } from '../../etcd/model/cluster.ts';
import { timeInName } from '../../etcd/model/copies/time.ts';
import { readCommand } from '../../host/read-command.ts';
import { SNAPSHOT_SCHEDULE } from '../../host/scripts/snapshots.ts';

/**
 * The schedule of automatic snapshots on the head nodes or the members' hosts, as set up by `quorate run
 * schedule-snapshots`.
 */
export interface SnapshotSchedule {
  /** The systemd service that takes a snapshot. */
  readonly unit: string;
  /** The member's host on which the schedule was found. Absent for a head node. */
  readonly host?: string;
  /** The hosts of members that do not have the schedule, or that the schedule of a head node does not know. */
  readonly missingOn?: string[];
  /** The addresses of the nodes that a head node asks for a snapshot. */
  readonly addresses?: string[];
  readonly everyHours: number;
  /** The number of snapshots to keep. */
  readonly keep: number;
  readonly directory: string;
  /** False if the timer is stopped. */
  readonly isActive: boolean;
  /** True if the snapshot script comes from an earlier release. */
  readonly isOutdated?: true;
  /** When the timer will take the next snapshot. */
  readonly nextMs?: number;
  /** The newest complete snapshot. */
  readonly last?: { readonly path: string; readonly takenMs: number };
  /** When the timer was written. It is set only if there is no snapshot yet. */
  readonly installedMs?: number;
  /** Set if the last snapshot attempt failed, or if the user's command that processes the snapshot failed. */
  readonly failure?: { readonly atMs: number; readonly why: string };
}

/**
 * The result of reading a snapshot schedule. `lost` means that one was set up but this head node no longer has it, for
 * example after a reinstallation.
 */
export type ScheduleFound = SnapshotSchedule | 'lost' | undefined;

/** The format that playbooks/files/etcd-snapshot names in its header. The first releases named none. */
const SCRIPT_FORMAT = 5;

const HOUR_MS = 3_600_000;

/** Reads the snapshot schedule of a head node. Returns undefined if there is none or the node cannot be queried. */
export async function readSchedule(head: Probe, etcdCluster: string): Promise<ScheduleFound> {
  const argv = ['sh', '-c', SNAPSHOT_SCHEDULE, 'sh', etcdCluster];
  const out = await orNothing(() => head.read(readCommand(argv, { timeoutMs: LIMITS.read.ms })));
  return out && parseSchedule(out.stdout, etcdCluster);
}

/**
 * Merges the schedules found on the members' hosts. The result describes a host with a problem, if there is one, and
 * includes the newest snapshot of any host.
 */
export function combineSchedules(found: ReadonlyMap<string, ScheduleFound>): ScheduleFound {
  const all = [...found].flatMap(([host, one]) => (typeof one === 'object' ? [{ ...one, host }] : []));
  const shown = all.find(({ failure }) => failure) ?? all.find(({ isActive }) => !isActive) ?? all[0];
  if (!shown) return undefined;
  const missingOn = [...found.keys()].filter(name => !all.some(({ host }) => host === name));
  const [last] = all.flatMap(one => one.last ?? []).toSorted((a, b) => b.takenMs - a.takenMs);
  const isOutdated = all.find(one => one.isOutdated)?.isOutdated;
  return { ...shown, missingOn, ...withoutUndefined({ last, isOutdated }) };
}

/** Replaces the addresses in a head node's schedule by the hosts of the healthy voters that none of them leads to. */
export function withUnknownVoters(
  found: ScheduleFound,
  members: readonly ObservedMember[],
  probe: Probe,
): ScheduleFound {
  if (typeof found !== 'object' || !found.addresses) return found;
  const { addresses, ...schedule } = found;
  const unknown = votersOf(members)
    .filter(
      ({ health, clientUrls }) =>
        health === 'healthy' && !hostsInUrls(clientUrls).some(host => addresses.includes(host)),
    )
    .map(member => nodeOf(probe, member));
  const known = addresses.map(address => probe.hostAt(address));
  // `schedule-snapshots` can add only the nodes of this group.
  return {
    ...schedule,
    missingOn: probe.group(ETCD_GROUP).filter(host => unknown.includes(host) && !known.includes(host)),
  };
}

export function parseSchedule(output: string, etcdCluster: string): ScheduleFound {
  const fields = new Map(output.split('\n').map(line => [line.split('=', 1)[0], line.slice(line.indexOf('=') + 1)]));
  const text = (name: string): string => fields.get(name) ?? '';
  if (text('lost') === 'yes') return 'lost';
  const calendar = text('calendar');
  if (calendar === '') return undefined;
  const directory = text('directory');
  const takenMs = timeInName(text('last'));
  const bootMs = Number(text('clock')) * 1000 - Number.parseFloat(text('uptime')) * 1000;
  const failedMs = Math.round(bootMs + Number(text('ExecMainExitTimestampMonotonic')) / 1000);
  const hasFailed = text('Result') !== 'success' && !(takenMs !== undefined && takenMs > failedMs);
  // Also use the recorded failure of the user's command, because systemd forgets failures at a reboot and does not see
  // those on the other head node.
  const ofCommand = text('commandFailed') && {
    atMs: Number(text('commandFailedAt')) * 1000,
    why: withoutLogLevel(text('commandFailed')),
  };
  const failure = hasFailed ? { atMs: failedMs, why: withoutLogLevel(text('said')) || text('Result') } : ofCommand;
  return withoutUndefined({
    unit: `etcd-snapshot-${etcdCluster}`,
    everyHours: Number(/ 00\/(\d+):/.exec(calendar)?.[1] ?? 24),
    keep: Number(text('keep')),
    directory,
    addresses: fields.has('addresses') ? [...new Set(text('addresses').match(/\S+/g))] : undefined,
    isActive: text('ActiveState') === 'active',
    last: takenMs === undefined ? undefined : { path: `${directory}/${text('last')}`, takenMs },
    nextMs: Number(text('next')) * 1000 || undefined,
    installedMs: (takenMs === undefined && Number(text('installedAt')) * 1000) || undefined,
    isOutdated: Number(fields.get('scriptFormat')) < SCRIPT_FORMAT ? true : undefined,
    failure: failure || undefined,
  });
}

/** Under systemd, rclone begins its lines with a level for the journal, such as `<3>ERROR : `. */
export const withoutLogLevel = (line: string): string => line.replace(/<\d>(?:[A-Z]+ *: )?/, '');

/** True if a snapshot is more than an hour overdue. */
export const isLate = ({ everyHours, last, installedMs = 0 }: SnapshotSchedule, nowMs: number): boolean =>
  nowMs - (last?.takenMs ?? installedMs) > (everyHours + 1) * HOUR_MS;
