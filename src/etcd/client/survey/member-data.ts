import { posix } from 'node:path';
import type { DataPaths, Probe } from '../../../core/host.ts';
import { DEFAULT_DATA_DIRECTORY } from '../../../host/shell-analysis/data-directory.ts';
import type { EtcdSettings, HostSettings } from '../../model/settings.ts';
import type { Installation, MemberData } from '../../model/survey/host.ts';
import { bootstrapIds } from '../../model/survey/next-start.ts';
import { isUnusedLog, originOf } from '../../model/survey/origin.ts';
import type { ValueOrReason } from '../../model/value-or-reason.ts';
import { ownerOfWal } from '../../model/wal.ts';
import { readSettings } from '../read-settings.ts';
import { attempt } from '../reads.ts';

/** If the clock of a host is further off than this, the times of its files cannot be compared with others. */
export const CLOCK_LIMIT_MS = 5000;

/** True if the unit runs a script, and does not itself say where the data are. */
export const hidesSettings = ({ startScript, nextStart }: HostSettings): boolean =>
  startScript !== undefined && nextStart?.values.has('data-dir') === false;

/** Returns the settings for etcd's next start. If no unit shows them, those of the running process stand in. */
export function startSettings(host: HostSettings): EtcdSettings | undefined {
  const { nextStart, running } = host;
  return hidesSettings(host) ? (running ?? nextStart) : (nextStart ?? running);
}

/** If neither the unit nor a process shows the directories, a platform that writes the settings knows them. */
async function findDataPaths(probe: Probe, host: HostSettings): Promise<DataPaths> {
  const asksPlatform = hidesSettings(host) && !host.running && probe.platform.provisioner !== undefined;
  return asksPlatform
    ? ((await probe.dataPathsOn?.(probe.name)) ?? dataPathsIn(undefined))
    : dataPathsIn(startSettings(host));
}

/**
 * Returns the configured data directories, or the default ones, which may hold data even on a host without settings.
 */
export function dataPathsIn(settings: EtcdSettings | undefined): DataPaths {
  return settings ?? { dataDir: DEFAULT_DATA_DIRECTORY, walDir: posix.join(DEFAULT_DATA_DIRECTORY, 'member/wal') };
}

/**
 * Reads a host's etcd settings and identifies the member that owns its data. `paths` overrides the configured
 * directories.
 */
export function readInstallation(probe: Probe, paths?: DataPaths): Promise<ValueOrReason<Installation>> {
  return attempt(async () => await readInstallationWith(probe, await readSettings(probe), paths));
}

/** Like `readInstallation`, for a host whose settings have already been read. */
export function readInstallationWith(
  probe: Probe,
  settings: HostSettings,
  paths?: DataPaths,
): Promise<ValueOrReason<Installation>> {
  return attempt(async () => {
    if (settings.unreadable.length > 0) return { why: `the user may not read ${settings.unreadable.join(', ')}` };
    const { dataDir, walDir } = paths ?? (await findDataPaths(probe, settings));
    const askedMs = probe.clock.now();
    const fields = parseFields(await probe.platform.readMemberData(probe, { dataDir, walDir }));
    if (!fields.has('end')) return { why: `${dataDir} could not be examined` };
    if (fields.has('denied')) return { why: `the user may not read ${walDir}` };
    const clockMs = Number(fields.get('clock')) * 1000;
    const isOnTime = clockMs > askedMs - CLOCK_LIMIT_MS && clockMs < probe.clock.now() + CLOCK_LIMIT_MS;
    const data = parseMemberData(fields, startSettings(settings), clockMs);
    const addresses = fields.get('addresses')?.split(' ').filter(Boolean) ?? [];
    const unmounted = fields.get('unmounted');
    return {
      value: {
        settings,
        dataDir,
        data: isOnTime ? data : withoutTimes(data),
        unmounted,
        nested: fields.get('nested'),
        addresses,
      },
    };
  });
}

/** False if the member's log shows that it was never part of a quorum, as right after a restore. */
export async function hasServed(probe: Probe, { settings }: Installation): Promise<boolean> {
  const fields = parseFields(await probe.platform.readMemberData(probe, await findDataPaths(probe, settings)));
  return !isUnusedLog(fields.get('first-records') ?? '');
}

/** Parses `NAME=VALUE` lines. If a name appears twice, the last value wins. */
export function parseFields(text = ''): ReadonlyMap<string, string> {
  return new Map(
    text.split('\n').flatMap((line): [string, string][] => {
      const at = line.indexOf('=');
      return at > 0 ? [[line.slice(0, at), line.slice(at + 1)]] : [];
    }),
  );
}

/** A cluster that has served for a month is assumed to be intended, however it was bootstrapped. */
export const SETTLING_MS = 30 * 86_400_000;

/** Parses the output of member-data.sh. Returns undefined if there is no write-ahead log. */
export function parseMemberData(
  fields: ReadonlyMap<string, string>,
  settings: EtcdSettings | undefined,
  nowMs: number,
): MemberData | undefined {
  const owner = ownerOfWal(Buffer.from(fields.get('wal') ?? '', 'hex'));
  if (!owner) return undefined;
  const timeMs = (name: string): number | undefined => Number(fields.get(name)) * 1000 || undefined;
  // A member that was added later also starts empty, but it has another ID and receives the data of the others.
  const hasFoundingId = settings !== undefined && bootstrapIds(settings).memberId === owner.memberId;
  const { isFromNothing, isRestored, startedMs, historyMs } = originOf(
    fields.get('first-records') ?? '',
    owner.memberId,
    nowMs,
  );
  const [createdMs] = [startedMs, timeMs('created')].filter(atMs => atMs !== undefined).toSorted((a, b) => a - b);
  const isFounder = isFromNothing && hasFoundingId && nowMs - (createdMs ?? 0) < SETTLING_MS;
  return { ...owner, createdMs, writtenMs: timeMs('written'), isFounder, historyMs, isRestored };
}

/** Removes the timestamps, for a host whose clock is wrong. */
export function withoutTimes(data: MemberData | undefined): MemberData | undefined {
  return data && { ...data, createdMs: undefined, writtenMs: undefined };
}
