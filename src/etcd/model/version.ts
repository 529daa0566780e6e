import type { Cluster } from './cluster.ts';

/** A version as its major, minor and patch numbers. */
export type Version = readonly [number, number, number];

/**
 * Parses a version such as `3.4.23`, `3.6.0-rc.1` (the suffix is ignored) or `3.5` (read as `3.5.0`). Returns undefined
 * for anything else.
 */
export function parseVersion(text: string): Version | undefined {
  const match = /^v?(\d+)\.(\d+)(?:\.(\d+))?(?:[-+].*)?$/.exec(text.trim());
  if (!match) return undefined;
  return [Number(match[1]), Number(match[2]), Number(match[3] ?? 0)];
}

/** Returns the distinct etcd versions that the members run, oldest first. */
export function versionsOf({ members }: Cluster): readonly string[] {
  return [...new Set(members.flatMap(({ status }) => (status ? [status.version] : [])))].sort(compareVersions);
}

/** Compares two versions for sorting, oldest first. Invalid versions sort before all valid ones. */
export function compareVersions(a: string, b: string): number {
  const [x, y] = [parseVersion(a), parseVersion(b)];
  if (!x || !y) return Number(x !== undefined) - Number(y !== undefined);
  return x[0] - y[0] || x[1] - y[1] || x[2] - y[2];
}

/** The oldest version that the shipped playbooks work with, apart from the one that updates etcd. */
export const OLDEST_SUPPORTED = '3.4';

/** The oldest version with which a member may be added. Before it, a promotion can cost the quorum. */
export const OLDEST_FOR_ADDITIONS = '3.4.4';

/** Returns the oldest of these versions if it is older than `minimum`. */
export function versionBelow(minimum: string, versions: readonly string[]): string | undefined {
  const [oldest] = versions.toSorted(compareVersions);
  return oldest !== undefined && compareVersions(oldest, minimum) < 0 ? oldest : undefined;
}

/** One of etcd's programs: the server or the command-line client. */
export type Part = 'server' | 'etcdctl';

/**
 * A known etcd bug. `fixedIn` lists the first fixed release of each affected series, and `never` lists the series that
 * have no fix.
 */
interface KnownFault {
  readonly what: string;
  readonly source: string;
  readonly fixedIn: readonly string[];
  readonly never?: readonly string[];
}

const PANIC_AT_OLD_ENTRIES = {
  what: 'a member panics at entries that 3.5 has logged',
  source: '#22804',
  fixedIn: ['3.7.4'],
} as const;

/** Defects that affect membership changes, from etcd's changelogs and issues. */
const SERVER_FAULTS: readonly KnownFault[] = [
  { what: 'a promotion can cost the quorum', source: '#11640', fixedIn: ['3.4.4'] },
  { what: 'write-ahead logs can be purged too early', source: '#11308', fixedIn: ['3.4.4'] },
  { what: 'a defragmentation can corrupt data', source: '#11613', fixedIn: ['3.4.4'] },
  { what: 'data can be lost or corrupted when a member starts', source: '#11652, #11888', fixedIn: ['3.4.8'] },
  { what: 'the data of members can differ', source: 'its changelog', fixedIn: ['3.4.22', '3.5.6'] },
  { what: 'a removed member can come back', source: '#13196', fixedIn: ['3.5.1'] },
  { what: 'data can be corrupted by a crash', source: '#13766', fixedIn: ['3.5.3'] },
  { what: 'a learner that never started can be promoted', source: '#15097', fixedIn: ['3.4.24', '3.5.7'] },
  { what: 'a promotion can be lost in an update to 3.6', source: '#19557', fixedIn: ['3.5.20'] },
  {
    what: 'a defragmentation while a snapshot is received corrupts data',
    source: 'its changelog',
    fixedIn: ['3.4.38', '3.5.23', '3.6.5'],
  },
  { what: 'its members must not be updated to 3.6 yet', source: '#20793, #20967', fixedIn: ['3.5.26'] },
  { what: 'a crash during a compaction can lower the revision', source: '#17865', fixedIn: ['3.4.32', '3.5.14'] },
  { what: 'an error during a defragmentation can crash the member', source: '#18842', fixedIn: ['3.4.35', '3.5.17'] },
  { what: 'a member may not start after a promotion', source: '#20387', fixedIn: ['3.6.4'] },
  {
    what: 'a promotion through a follower fails if authentication is enabled',
    source: '#20757',
    fixedIn: ['3.5.28', '3.6.6'],
    never: ['3.4'],
  },
  { what: 'adding a member is refused while one member is down', source: '#21669', fixedIn: ['3.5.30', '3.6.11'] },
  {
    what: '`member update` of a learner hides its learner status',
    source: '#21694',
    fixedIn: ['3.5.31', '3.6.12'],
    never: ['3.4'],
  },
  PANIC_AT_OLD_ENTRIES,
];

/**
 * Defects of etcdctl that affect people who type its commands; measured with 3.4.23, 3.5.16, 3.5.30 and 3.6.14. quorate
 * works around them.
 */
const ETCDCTL_FAULTS: readonly KnownFault[] = [
  {
    what: '`member list` returns one member’s list, which may be out of date, even without a quorum',
    source: 'measured',
    fixedIn: [],
    never: ['3.4'],
  },
  {
    what: '`member promote -w json` crashes after the promotion was made',
    source: 'measured with 3.4.23 and 3.5.16',
    fixedIn: ['3.5.30'],
    never: ['3.4'],
  },
  {
    what: '`member list -w json --hex` does not show which members are learners',
    source: 'measured',
    fixedIn: [],
    never: ['3.5', '3.6'],
  },
  {
    what: '`snapshot status` accepts a truncated file, or crashes',
    source: 'measured',
    fixedIn: [],
    never: ['3.4', '3.5'],
  },
  {
    what: '`snapshot status` only prints its usage: the command has moved to etcdutl',
    source: 'measured',
    fixedIn: [],
    never: ['3.6', '3.7'],
  },
];

const FAULTS: Readonly<Record<Part, readonly KnownFault[]>> = { server: SERVER_FAULTS, etcdctl: ETCDCTL_FAULTS };

/** The end-of-life date of each release series that is no longer maintained. */
const END_OF_LIFE: Readonly<Record<string, string>> = { '3.4': '2026-06-01' };

/** One sentence for each known fault of this version of the server, or of etcdctl. */
export function knownFaults(version: string, part: Part): readonly string[] {
  const parsed = parseVersion(version);
  if (!parsed) return [];
  const series = seriesOf(parsed);
  const program = part === 'server' ? 'etcd' : 'etcdctl';
  const faults = FAULTS[part].flatMap(({ what, source, fixedIn, never }) => {
    const fixed = fixedIn.find(v => v.startsWith(`${series}.`));
    const cause = source.startsWith('#') ? `etcd-io/etcd ${source}` : source;
    if (never?.includes(series) && source.startsWith('measured')) return [`${program} ${version}: ${what} (${cause})`];
    if (never?.includes(series)) return [`${program} ${version}: ${what} (${cause}; no ${series} release fixes it)`];
    if (fixed === undefined || compareVersions(version, fixed) >= 0) return [];
    return [`${program} ${version}: ${what} (${cause}; fixed in ${fixed})`];
  });
  const ended = part === 'server' ? END_OF_LIFE[series] : undefined;
  return ended === undefined ? faults : [...faults, `etcd ${version}: ${series} has had no releases since ${ended}`];
}

/** For each release series, the oldest release of the previous series that can be upgraded to it. */
const READY_FOR: Readonly<Record<string, string>> = { '3.6': '3.5.32', '3.7': '3.6.11' };

/**
 * Explains why etcd's upgrade guides forbid moving a member from one version to another, or returns undefined if it is
 * allowed. `others` lists the versions of the other members.
 */
export function updateProblem(from: string, to: string, others: readonly string[] = []): string | undefined {
  const [before, after] = [parseVersion(from), parseVersion(to)];
  if (!before || !after) return `${before ? to : from} is not an etcd version`;
  if (compareVersions(from, to) > 0) return downgradeProblem(from, to, others);
  if (before[0] !== after[0] || after[1] - before[1] > 1)
    return `from ${from}, etcd can be updated to ${before[0]}.${before[1] + 1} at most, not to ${to}: one minor version at a time`;
  const ready = READY_FOR[seriesOf(after)];
  const hasRelease = from !== seriesOf(before);
  if (ready !== undefined && hasRelease && compareVersions(from, ready) < 0)
    return `${from} must not be updated to ${to} directly: update to ${ready} or a later ${seriesOf(before)} first`;
  // A member that already runs 3.7 has replayed its log.
  const [fixed] = PANIC_AT_OLD_ENTRIES.fixedIn;
  if (!isSameSeries(from, to) && isSameSeries(to, fixed) && compareVersions(to, fixed) < 0)
    return `with ${to}, ${PANIC_AT_OLD_ENTRIES.what}: update to ${fixed} or later`;
  return undefined;
}

/**
 * Rejects a downgrade unless another member still runs the older series. The cluster keeps the older data format until
 * its last member is upgraded.
 */
function downgradeProblem(from: string, to: string, others: readonly string[]): string | undefined {
  const isRollback = !isSameSeries(from, to) && others.some(other => isSameSeries(other, to));
  return isRollback ? undefined : `${to} is older than ${from}, and etcd may not read the data of a newer version`;
}

export function isSameSeries(a: string, b: string): boolean {
  const [x, y] = [parseVersion(a), parseVersion(b)];
  return x !== undefined && y !== undefined && seriesOf(x) === seriesOf(y);
}

/** True if `a` belongs to a later minor version than `b`. */
export const isNewerSeries = (a: string, b: string): boolean => !isSameSeries(a, b) && compareVersions(a, b) > 0;

/** Returns a message about an unfinished update if the members run different release series. */
export function mixedSeries(versions: readonly string[]): string | undefined {
  const parsed = versions.map(parseVersion).filter(v => v !== undefined);
  const series = [...new Set(parsed.map(seriesOf))];
  if (series.length < 2) return undefined;
  return `the members run a mix of ${series.join(' and ')}; finish that update with the playbook update-etcd before you change the membership`;
}

const seriesOf = ([major, minor]: Version): string => `${major}.${minor}`;
