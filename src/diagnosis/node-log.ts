import { LOG_SIGNS, type LogSign } from '../host/scripts/examine-node.ts';

/** What the journal of a node says about its etcd. Times are the node's own, in ms since the epoch. */
export interface NodeLog {
  /** How often etcd was started in the last ten minutes. */
  readonly recentStarts: number;
  /** How often etcd failed in the last ten minutes, according to systemd. */
  readonly recentFailures: number;
  /** Elections that it won in the last ten minutes, except those after its start and those that a leader asked for. */
  readonly recentElections: number;
  /** What its log tells since the last start. */
  readonly signs: ReadonlySet<LogSign>;
  /** When the last start failed; absent if it has not. */
  readonly failedMs?: number;
  /** The line that tells most of why it does not run; absent where none does. */
  readonly lastWords?: string;
  /** The peer URLs of all members that it has heard of, by their IDs. */
  readonly peers: ReadonlyMap<string, string>;
  /** The IDs of members that were removed, as its log tells: since its last start, and ever. */
  readonly removed: { readonly sinceStart: ReadonlySet<string>; readonly ever: ReadonlySet<string> };
}

interface LogLine {
  readonly atMs: number;
  readonly bySystemd: boolean;
  readonly text: string;
}

const RECENT_MS = 10 * 60_000;
/** Members that were started together need an election, and on 3.4 one that comes back can force one. */
const SETTLING_MS = 15_000;
const HANDOVER_MS = 2000;
const DAY_MS = 86_400_000;

const PATTERNS = LOG_SIGNS.map(({ sign, pattern }) => ({ sign, pattern: new RegExp(pattern, 'i') }));
const signsIn = ({ text }: LogLine): readonly LogSign[] =>
  PATTERNS.flatMap(({ sign, pattern }) => (pattern.test(text) ? [sign] : []));

const isStart = ({ bySystemd, text }: LogLine): boolean => bySystemd && /^Starting /.test(text);
/** Older versions of systemd say the latter. */
const isFailure = ({ bySystemd, text }: LogLine): boolean =>
  bySystemd && /Failed with result|entered failed state/.test(text);

/** Reads the sections `log`, `errors` and `elections` of `EXAMINE_NODE`. */
export function readLog(sections: ReadonlyMap<string, string>, clockMs: number): NodeLog {
  const linesOf = (name: string): readonly LogLine[] => parseLines(sections.get(name) ?? '', clockMs);
  const lines = linesOf('log');
  const starts = lines.filter(isStart);
  const own = lines.filter(line => !line.bySystemd);
  const isRecent = ({ atMs }: LogLine): boolean => clockMs - atMs < RECENT_MS;
  // What an earlier start ended with may have been put right since.
  const isSinceStart = ({ atMs }: LogLine): boolean => atMs >= (starts.at(-1)?.atMs ?? 0);
  const counts = (line: LogLine): boolean => !line.bySystemd && isSinceStart(line) && !isMember(line);
  const since = lines.filter(counts);
  const failure = lines.filter(isSinceStart).findLast(isFailure);
  const last =
    since.find(line => signsIn(line).includes('crash')) ??
    linesOf('errors').findLast(counts) ??
    since.at(-1) ??
    lines.filter(isSinceStart).find(({ text }) => /Failed at step|timed out|OOM|process exited/.test(text));
  return {
    recentStarts: starts.filter(isRecent).length,
    recentFailures: lines.filter(line => isFailure(line) && isRecent(line)).length,
    recentElections: unplannedElections(linesOf('elections'), starts).filter(isRecent).length,
    signs: new Set(since.flatMap(signsIn)),
    ...(failure && { failedMs: failure.atMs }),
    ...(last && { lastWords: plainText(last.text) }),
    peers: peersIn(own),
    removed: { sinceStart: removedAmong(own.filter(isSinceStart)), ever: removedAmong(own) },
  };
}

/** A line in the log of a pod. The examination adds lines with the stream `kubelet` for starts and failures. */
const POD_LINE = /^(\d{4}-\S+) (stdout|stderr|kubelet) [FP] (.*)$/;

/** `Dec 25 23:03:05.123456 node003 etcd[12]: TEXT`, in UTC and without the year: systemd 219 has no other form with fractions. */
function parseLines(section: string, clockMs: number): readonly LogLine[] {
  const year = new Date(clockMs).getUTCFullYear();
  return section.split('\n').flatMap((line): LogLine[] => {
    const [, written, stream, message = ''] = POD_LINE.exec(line) ?? [];
    if (written !== undefined) return [{ atMs: Date.parse(written), bySystemd: stream === 'kubelet', text: message }];
    const [, day, time, program, text] = /^(\w{3} \d\d) ([\d:.]+) \S+ ([^\s:]+): (.*)$/.exec(line) ?? [];
    if (program === undefined || text === undefined) return [];
    const [thisYear = 0, lastYear = 0] = [year, year - 1].map(one => Date.parse(`${day} ${one} ${time} UTC`));
    return [{ atMs: thisYear < clockMs + DAY_MS ? thisYear : lastYear, bySystemd: program === 'systemd[1]', text }];
  });
}

function unplannedElections(lines: readonly LogLine[], starts: readonly LogLine[]): readonly LogLine[] {
  const handovers = lines.filter(({ text }) => text.includes('MsgTimeoutNow'));
  const follows = ({ atMs }: LogLine, events: readonly LogLine[], withinMs: number): boolean =>
    events.some(event => event.atMs <= atMs && atMs - event.atMs < withinMs);
  return lines.filter(line => !follows(line, handovers, HANDOVER_MS) && !follows(line, starts, SETTLING_MS));
}

const isMember = ({ text }: LogLine): boolean => /(added|removed) member/.test(text);

/** `added member ID [URL] to cluster ID`, `removed member ID from cluster ID`, or the same as JSON. */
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

const removedAmong = (lines: readonly LogLine[]): ReadonlySet<string> =>
  new Set(lines.flatMap(({ text }) => removedIn(text) ?? []));

function removedIn(text: string): string | undefined {
  const removed = /removed member ([0-9a-f]+) |"removed-remote-peer-id":"([0-9a-f]+)"/.exec(text);
  return removed?.[1] ?? removed?.[2];
}

/** Without time, level and source; from JSON the message with its error. */
function plainText(text: string): string {
  const json = /"msg":"((?:[^"\\]|\\.)*)"/.exec(text)?.[1];
  const error = /"error":"((?:[^"\\]|\\.)*)"/.exec(text)?.[1];
  const plain =
    json === undefined ? text.replace(/^[-\d]+ [\d:.]+ [A-Z] \| /, '') : [json, error].filter(Boolean).join(': ');
  return plain.replace(/\p{Cc}/gu, ' ').slice(0, 300);
}
