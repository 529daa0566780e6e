import { READY_LINE } from '../../../core/platform/starting.ts';
import { LOG_SIGNS, type LogSign, SYMPTOM, USUAL_WARNING } from '../../../host/scripts/log-patterns.ts';
import { byMessage, isFailure, type LogLine, parseLines, plainText } from './lines.ts';
import { readSlowRequests, type SlowRequests } from './slow-requests.ts';

/** The facts about etcd extracted from a node's journal. Times are by the node's clock, in ms since the epoch. */
export interface NodeLog extends SlowRequests {
  /** How often etcd was started in the last ten minutes. */
  readonly recentStarts: number;
  /** How often etcd failed in the last ten minutes, according to systemd. */
  readonly recentFailures: number;
  /** How many of the recent failures ended a process that was serving clients. */
  readonly recentInterruptions: number;
  /**
   * How long ago the member won each election of the last ten minutes, excluding those right after its start and
   * leadership transfers.
   */
  readonly electionAgesMs: readonly number[];
  /** The interval at which something keeps restarting etcd. Absent once the next restart is overdue. */
  readonly restartPeriodMs?: number | undefined;
  /** The known symptoms found in etcd's log since its last start. */
  readonly signs: ReadonlySet<LogSign>;
  /** The time at which the last start failed. Absent if it did not fail. */
  readonly failedMs?: number | undefined;
  /** The log line that best explains why etcd is not running, if there is one. */
  readonly lastWords?: string | undefined;
  /** The log line that best explains the last failed start, even if another start is under way. */
  readonly lastFailure?: string | undefined;
  /** The time of etcd's most recent failure, even if it has been started again since. */
  readonly lastFailureMs?: number;
  /**
   * True if etcd ran without failing between its last failure and its latest start, so that the failure is no longer
   * relevant.
   */
  readonly hasRecovered?: boolean;
  /** True if etcd has not logged since its last start that it is ready. */
  readonly isBeforeReady?: boolean;
  /** True if etcd has begun to shut down since its last start, and may still need some seconds for that. */
  readonly isShuttingDown?: boolean;
  /** The line with which systemd declined the latest start, for example because of an unmet condition. */
  readonly declined?: { readonly atMs: number; readonly text: string } | undefined;
  /** The distinct complaints that etcd logged in the last minute and since it last started or became ready, newest first. */
  readonly complaints: readonly string[];
  /** The complaints that etcd has logged several times in the last minute, the last time a few seconds ago. */
  readonly repeated?: readonly RepeatedError[];
  /** The peer URLs of all members mentioned in the log, keyed by member ID. */
  readonly peers: ReadonlyMap<string, string>;
  /** The IDs of the members that the log reports as removed. */
  readonly removed: ReadonlySet<string>;
}

export interface RepeatedError {
  readonly text: string;
  /** True unless the next repetition is overdue. */
  readonly isLasting: boolean;
}

export const RECENT_MS = 10 * 60_000;
/**
 * Elections this soon after a start are expected: members started together need one, and on 3.4 a returning member can
 * force one.
 */
const SETTLING_MS = 15_000;
const COMPLAINT_MS = 60_000;
/** Before it ends, etcd waits for its clients and hands over the leadership, each with a timeout of some seconds. */
const SHUTDOWN_MS = 30_000;
const HANDOVER_MS = 2000;

const PATTERNS = LOG_SIGNS.map(({ sign, pattern }) => ({ sign, pattern: new RegExp(pattern, 'i') }));
const signsIn = ({ text }: Pick<LogLine, 'text'>): readonly LogSign[] =>
  PATTERNS.flatMap(({ sign, pattern }) => (pattern.test(text) ? [sign] : []));

/** The gravest comes first. A mismatch of cluster IDs is not among these signs, because the sound side logs it too. */
const DATA_SIGNS = ['corrupt', 'data-gone', 'removed'] as const satisfies readonly LogSign[];

/** Returns why etcd could not use its data, according to the signs in its log since its last start. */
export const dataFaultIn = (signs: ReadonlySet<LogSign>): (typeof DATA_SIGNS)[number] | undefined =>
  DATA_SIGNS.find(sign => signs.has(sign));

/** Returns the signs since etcd's last start in a log without times. */
export const signsOfLastStart = (log: string): ReadonlySet<LogSign> =>
  new Set(signsIn({ text: log.split(/^Starting /m).at(-1) ?? '' }));

/**
 * Returns the log lines that mark a start of etcd. systemd logs only "Started", without "Starting", for a unit that
 * does not report when it is ready.
 */
function startsAmong(lines: readonly LogLine[]): readonly LogLine[] {
  const beginningWith = (word: string) => lines.filter(({ bySystemd, text }) => bySystemd && text.startsWith(word));
  return beginningWith('Starting ').length > 0 ? beginningWith('Starting ') : beginningWith('Started ');
}

/** A time that lies further ahead dates from before the clock was set back. */
const EXAMINATION_MS = 30_000;

export const isDuringExamination = (atMs: number, clockMs: number): boolean =>
  atMs > clockMs && atMs < clockMs + EXAMINATION_MS;

/**
 * Parses the log sections in the output of `EXAMINE_NODE`. `startedMs` is used as the time of the last start if the log
 * does not contain it.
 */
export function readLog(sections: ReadonlyMap<string, string>, clockMs: number, startedMs: number): NodeLog {
  const parsed = (name: string): readonly LogLine[] => parseLines(sections.get(name) ?? '', clockMs);
  // In a crash loop, a start that begins during the examination would hide why the one before it has failed.
  const nextMs =
    startsAmong(parsed('log')).find(({ atMs }, i) => i > 0 && isDuringExamination(atMs, clockMs))?.atMs ?? Infinity;
  const linesOf = (name: string): readonly LogLine[] => parsed(name).filter(({ atMs }) => atMs < nextMs);
  const lines = linesOf('log');
  const starts = startsAmong(lines);
  const own = lines.filter(line => !line.bySystemd);
  const isRecent = ({ atMs }: LogLine): boolean => clockMs - atMs < RECENT_MS;
  // Ignore errors from earlier starts, because they may have been fixed since.
  const isSinceStart = ({ atMs }: LogLine): boolean => atMs >= (starts.at(-1)?.atMs ?? startedMs);
  const counts = (line: LogLine): boolean => !line.bySystemd && isSinceStart(line) && !isRoutine(line);
  const milestones = lines.filter(line => isFailure(line) || isReady(line) || starts.includes(line));
  const since = lines.filter(counts);
  const failure = lines.filter(isSinceStart).findLast(isFailure);
  const wordsBetween = (fromMs: number, toMs: number): string | undefined =>
    decisiveLine(name => linesOf(name).filter(({ atMs }) => atMs >= fromMs && atMs <= toMs));
  const lastWords = wordsBetween(starts.at(-1)?.atMs ?? startedMs, Number.POSITIVE_INFINITY);
  const failedMs = lines.findLast(isFailure)?.atMs ?? 0;
  // A member that has become ready has overcome the problems of its start.
  const currentMs = Math.max(clockMs - COMPLAINT_MS, lines.findLast(isReady)?.atMs ?? 0);
  const isCurrent = (line: LogLine): boolean => counts(line) && line.atMs > currentMs;
  const complaints = linesOf('complaints')
    .filter(isCurrent)
    .toSorted((a, b) => a.atMs - b.atMs);
  return {
    recentStarts: starts.filter(isRecent).length,
    recentFailures: lines.filter(line => isFailure(line) && isRecent(line)).length,
    recentInterruptions: milestones.filter((line, i) => isFailure(line) && isRecent(line) && isReady(milestones[i - 1]))
      .length,
    electionAgesMs: unplannedElections(linesOf('elections'), starts)
      .filter(isRecent)
      .map(({ atMs }) => clockMs - atMs),
    restartPeriodMs: restartPeriod(lines, clockMs),
    signs: new Set(since.flatMap(signsIn)),
    failedMs: failure?.atMs,
    lastWords,
    lastFailure: wordsBetween(starts.findLast(({ atMs }) => atMs <= failedMs)?.atMs ?? 0, failedMs),
    lastFailureMs: failedMs,
    hasRecovered: starts.filter(({ atMs }) => atMs > failedMs).length > 1,
    isBeforeReady: !lines.filter(isSinceStart).some(isReady),
    isShuttingDown: linesOf('shutdowns').some(line => isSinceStart(line) && clockMs - line.atMs < SHUTDOWN_MS),
    declined: declinedStart(lines),
    complaints: [...new Set(complaints.toReversed().map(({ text }) => plainText(text)))],
    repeated: repeatedAmong(complaints, clockMs),
    ...readSlowRequests(linesOf('slow').filter(isCurrent)),
    peers: peersIn(own),
    removed: new Set(own.flatMap(({ text }) => removedIn(text) ?? [])),
  };
}

/** Neither a person nor a playbook stops a member this often at equal intervals. */
const REGULAR_STOPS = 4;

function restartPeriod(lines: readonly LogLine[], clockMs: number): number | undefined {
  const stops = lines.filter(({ bySystemd, text }) => bySystemd && text.startsWith('Stopping '));
  if (stops.length < REGULAR_STOPS) return undefined;
  const intervals = intervalsOf(stops.slice(-REGULAR_STOPS));
  const periodMs = Math.max(...intervals);
  const isRegular = Math.min(...intervals) > 0.8 * periodMs;
  return isRegular && clockMs - (stops.at(-1)?.atMs ?? 0) < 1.5 * periodMs ? periodMs : undefined;
}

const LEAST_REPETITIONS = 3;
const STILL_LOGGED_MS = 15_000;

/** The lines of one burst are logged at nearly the same time, so the next one is due only after this much longer. */
const SLACK_MS = 1000;

function repeatedAmong(complaints: readonly LogLine[], clockMs: number): readonly RepeatedError[] {
  return byMessage(complaints).flatMap(lines => {
    const last = lines.at(-1);
    if (!last || lines.length < LEAST_REPETITIONS || clockMs - last.atMs >= STILL_LOGGED_MS) return [];
    const periodMs = Math.max(...intervalsOf(lines));
    return [{ text: plainText(last.text), isLasting: clockMs - last.atMs < 1.5 * periodMs + SLACK_MS }];
  });
}

const intervalsOf = (lines: readonly LogLine[]): readonly number[] =>
  lines.slice(1).map(({ atMs }, i) => atMs - (lines[i]?.atMs ?? 0));

/** systemd does not count these as failures of the unit, which simply stays inactive. */
const DECLINED_BY_SYSTEMD =
  /unmet condition|[Cc]ondition check|Assertion failed|Dependency failed|exec-condition|[Rr]efusing/;

function declinedStart(lines: readonly LogLine[]): LogLine | undefined {
  const isStartOrStop = ({ text }: LogLine): boolean => /^(Starting|Started|Stopped) /.test(text);
  const last = lines.findLast(line => line.bySystemd && (DECLINED_BY_SYSTEMD.test(line.text) || isStartOrStop(line)));
  return last && DECLINED_BY_SYSTEMD.test(last.text) ? last : undefined;
}

const ENDED_BY_SYSTEMD =
  /Failed at step|Failed to (load|locate|determine|set up)|timed out|OOM|time limit|Watchdog|[Cc]ondition|Dependency/;

const EXPLAINS_NOTHING = new RegExp(`${SYMPTOM}|${USUAL_WARNING}`);

/** Chooses the log line that best explains why a start failed. */
function decisiveLine(linesOf: (section: string) => readonly LogLine[]): string | undefined {
  const own = (section: string) => linesOf(section).filter(line => !line.bySystemd && !isRoutine(line));
  const telling = (section: string) => own(section).filter(({ text }) => !EXPLAINS_NOTHING.test(text));
  const line =
    own('log').find(one => signsIn(one).some(sign => sign === 'crash' || sign === 'bad-option')) ??
    linesOf('log').find(({ bySystemd, text }) => bySystemd && ENDED_BY_SYSTEMD.test(text)) ??
    telling('errors').at(-1) ??
    own('log').at(-1) ??
    telling('last').findLast(({ text }) => !/"level":"info"(?!.*"error")| I \| /.test(text)) ??
    linesOf('log').find(({ text }) => text.includes('process exited'));
  return line && plainText(line.text);
}

function unplannedElections(lines: readonly LogLine[], starts: readonly LogLine[]): readonly LogLine[] {
  const handovers = lines.filter(({ text }) => text.includes('MsgTimeoutNow'));
  const follows = ({ atMs }: LogLine, events: readonly LogLine[], withinMs: number): boolean =>
    events.some(event => event.atMs <= atMs && atMs - event.atMs < withinMs);
  return lines.filter(line => !follows(line, handovers, HANDOVER_MS) && !follows(line, starts, SETTLING_MS));
}

const isReady = (line: LogLine | undefined): boolean => line?.text.includes(READY_LINE) === true;

const isRoutine = (line: LogLine): boolean => isReady(line) || /(added|removed) member/.test(line.text);

/**
 * Collects peer URLs by member ID from the log lines `added member ID [URL] to cluster ID` and `removed member ID from
 * cluster ID`, or their JSON forms.
 */
function peersIn(lines: readonly LogLine[]): ReadonlyMap<string, string> {
  const peers = new Map<string, string>();
  for (const { text } of lines) {
    const added =
      /added member ([0-9a-f]+) \[([^\]\s]+)/.exec(text) ??
      /"added-peer-id":"([0-9a-f]+)","added-peer-peer-urls":\["([^"]+)"/.exec(text);
    if (added?.[1] !== undefined && added[2] !== undefined) peers.set(added[1], added[2]);
    peers.delete(removedIn(text) ?? '');
  }
  return peers;
}

function removedIn(text: string): string | undefined {
  const removed = /removed member ([0-9a-f]+) |"removed-remote-peer-id":"([0-9a-f]+)"/.exec(text);
  return removed?.[1] ?? removed?.[2];
}
