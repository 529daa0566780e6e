import { forcingSettings } from '../etcd/model/new-cluster.ts';
import type { HostSettings, Setting } from '../etcd/model/settings.ts';
import { type DataOwner, ownerOfWal } from '../etcd/model/wal.ts';
import { LOG_SIGNS, type LogSign } from '../host/scripts/examine-node.ts';
import { DEFAULT_DATA_DIRECTORY } from '../host/shell-analysis/data-directory.ts';
import { type Certificate, readCertificate } from './certificate.ts';

/** What an examination found on a node, whatever of it there was. Times are the node's own, in ms since the epoch. */
export interface NodeReport {
  readonly clockMs: number;
  readonly unit: {
    /** False where there is no etcd.service: BCM never started etcd here, or took it away. */
    readonly exists: boolean;
    /** True if it is masked, so it can't be started. The settings and data then describe it as it would run if it were unmasked. */
    readonly masked: boolean;
    /** The file that says how etcd is started; of a masked unit the one that comes to light. Absent where there is none. */
    readonly file?: string;
    /** Files that change what `file` says of the data directory. */
    readonly dropIns: readonly string[];
    /** Units that it needs and that failed. */
    readonly failedNeeds: readonly string[];
    /** systemd's word: `active`, `activating`, `inactive`, `failed` … */
    readonly state: string;
    /** How it ended last: `exit status 1`, `signal 9`; absent where it runs or never ran. */
    readonly lastExit?: string;
    /** Since when it is in this state. */
    readonly sinceMs: number;
  };
  /** All that the node has. */
  readonly addresses: readonly string[];
  /** The TCP ports on which something listens. */
  readonly ports: ReadonlySet<number>;
  /** How often etcd was started in the last ten minutes, by the log. */
  readonly recentStarts: number;
  /** How often etcd failed in the last ten minutes, according to systemd. */
  readonly recentFailures: number;
  /** What its log tells since the last start. */
  readonly signs: ReadonlySet<LogSign>;
  /** The line that tells most of why it does not run; absent where none does. */
  readonly lastWords?: string;
  /** The peer URLs of all members that it has heard of, by their IDs. */
  readonly peers: ReadonlyMap<string, string>;
  /** The IDs of members that were removed, as its log tells: since its last start, and ever. */
  readonly removed: { readonly sinceStart: ReadonlySet<string>; readonly ever: ReadonlySet<string> };
  /** `--name`, `--data-dir` and others, without their dashes. */
  readonly settings: ReadonlyMap<string, string>;
  /** The setting that would make its next start found a new cluster. */
  readonly forcesNewCluster?: Setting | undefined;
  readonly data: {
    readonly directory: string;
    readonly exists: boolean;
    readonly writable: boolean;
    /** True where etcd runs and its database was deleted meanwhile. */
    readonly deleted: boolean;
    /** Whose data lie there; absent where there is no write-ahead log that can be read. */
    readonly owner?: DataOwner;
    /** Other directories in which data of a member lie, and whose. */
    readonly elsewhere: ReadonlyMap<string, DataOwner>;
    /** Where its file system is to be mounted, and is not. */
    readonly unmounted?: string;
    /** When the write-ahead log was created; absent if the file system does not say. */
    readonly createdMs?: number;
    /** True if etcd created it by starting without data. */
    readonly startedEmpty: boolean;
    /** When the database was last written; 0 where there is none. */
    readonly writtenMs: number;
  };
  readonly disk: { readonly sizeBytes: number; readonly freeBytes: number; readonly freeInodes: number };
  /** Null: it is missing, or can't be read. Absent: etcd is started without any. */
  readonly certificate?: Certificate | null;
}

const RECENT_MS = 10 * 60_000;

/** Those that explain something; others may be long or secret. */
const REPORTED_SETTINGS = [
  ...['name', 'data-dir', 'wal-dir', 'quota-backend-bytes', 'cert-file', 'key-file', 'trusted-ca-file'],
  ...['listen-peer-urls', 'initial-advertise-peer-urls', 'initial-cluster-token'],
];

/** The arguments of `EXAMINE_NODE`. Where no setting names a data directory, BCM's usual one is examined. */
export function examinedPaths({ nextStart, unit }: HostSettings): readonly string[] {
  const dataDir = nextStart?.values.has('data-dir') ? nextStart.dataDir : DEFAULT_DATA_DIRECTORY;
  const walDir = nextStart?.values.has('wal-dir') ? nextStart.walDir : `${dataDir}/member/wal`;
  const { cert, authority, key } = nextStart?.serverCertificate ?? {};
  return [dataDir, walDir, cert, authority, key, unit.file].map(path => path ?? '');
}

/** Reads what `EXAMINE_NODE` printed; undefined where that was not it, or cut off before the end. */
export function readNodeReport(output: string, host: HostSettings): NodeReport | undefined {
  const sections = sectionsOf(output);
  const [epoch = '', uptime = ''] = (sections.get('clock') ?? '').split('\n');
  const clockMs = Math.round(Number(epoch) * 1000);
  if (!(clockMs > 0) || !sections.has('end')) return undefined;
  const unit = fieldsOf(sections.get('unit'));
  const settings = new Map(
    [...(host.nextStart?.values ?? [])].flatMap(([name, { value }]) =>
      REPORTED_SETTINGS.includes(name) ? [[name, value]] : [],
    ),
  );
  const data = fieldsOf(sections.get('data'));
  const owner = ownerOfWal(Buffer.from(data.get('wal') ?? '', 'hex'));
  const pem = (name: string): string => sections.get(name) ?? '';
  const upMs = Number.parseFloat(uptime) * 1000;
  const lastExit = exitOf(unit);
  const file = unit.get('file');
  const unmounted = data.get('unmounted');
  const createdMs = Number(data.get('created') ?? 0) * 1000;
  const bytes = (name: string) => Number(data.get(name) ?? Number.NaN) * 1024;
  return {
    clockMs,
    unit: {
      exists: unit.get('LoadState') === 'loaded' || Boolean(file),
      masked: unit.get('LoadState') === 'masked',
      ...(file ? { file } : {}),
      dropIns: valuesOf(sections.get('unit'), 'drop-in'),
      failedNeeds: valuesOf(sections.get('unit'), 'failed-need'),
      state: unit.get('ActiveState') ?? 'unknown',
      ...(lastExit === undefined ? {} : { lastExit }),
      sinceMs: clockMs - Math.max(0, upMs - Number(unit.get('StateChangeTimestampMonotonic') ?? 0) / 1000),
    },
    ...readLog(sections.get('log') ?? '', sections.get('errors') ?? '', clockMs),
    settings,
    forcesNewCluster: forcingSettings(host)[0],
    addresses: (sections.get('addresses') ?? '').split(' '),
    ports: new Set((sections.get('ports') ?? '').split('\n').map(port => Number.parseInt(port, 16))),
    data: {
      directory: data.get('directory') ?? '/var/lib/etcd',
      exists: data.get('there') === 'yes',
      writable: data.get('writable') !== 'no',
      deleted: data.get('deleted') === 'yes',
      writtenMs: Number(data.get('written') ?? 0) * 1000,
      ...(createdMs > 0 ? { createdMs } : {}),
      startedEmpty: data.get('empty-start') === 'yes',
      ...(owner ? { owner } : {}),
      elsewhere: ownersIn(fieldsOf(sections.get('elsewhere'))),
      ...(unmounted === undefined ? {} : { unmounted }),
    },
    disk: {
      sizeBytes: bytes('size-kib'),
      freeBytes: bytes('free-kib'),
      freeInodes: Number(data.get('free-inodes') ?? Number.POSITIVE_INFINITY),
    },
    ...(sections.has('cert-file')
      ? { certificate: readCertificate(pem('cert-file'), pem('trusted-ca-file'), pem('key')) ?? null }
      : {}),
  };
}

function sectionsOf(output: string): ReadonlyMap<string, string> {
  const parts = output.split(/^== ([a-z-]+)$/m);
  const pairs = parts.flatMap((name, i): [string, string][] =>
    i % 2 === 1 ? [[name, (parts[i + 1] ?? '').trim()]] : [],
  );
  return new Map(pairs);
}

/** `NAME=VALUE` lines; of a name that comes twice the last counts. */
function fieldsOf(section = ''): ReadonlyMap<string, string> {
  return new Map(
    section.split('\n').flatMap((line): [string, string][] => {
      const at = line.indexOf('=');
      return at > 0 ? [[line.slice(0, at), line.slice(at + 1)]] : [];
    }),
  );
}

/** Of a name that comes several times, all values. */
const valuesOf = (section = '', name: string): readonly string[] =>
  section.split('\n').flatMap(line => (line.startsWith(`${name}=`) ? [line.slice(name.length + 1)] : []));

/** `DIRECTORY=HEX` lines. */
function ownersIn(fields: ReadonlyMap<string, string>): ReadonlyMap<string, DataOwner> {
  return new Map(
    [...fields].flatMap(([directory, begun]): [string, DataOwner][] => {
      const owner = ownerOfWal(Buffer.from(begun, 'hex'));
      return owner ? [[directory, owner]] : [];
    }),
  );
}

function exitOf(unit: ReadonlyMap<string, string>): string | undefined {
  const status = unit.get('ExecMainStatus') ?? '';
  switch (unit.get('ExecMainCode')) {
    case '1':
      return `exit status ${status}`;
    case '2':
    case '3':
      return `signal ${status}`;
    default:
      return undefined;
  }
}

interface LogLine {
  readonly atMs: number;
  readonly bySystemd: boolean;
  readonly text: string;
}

/** `1792000000.123456 node003 etcd[12]: TEXT`. */
function linesOf(section: string): readonly LogLine[] {
  return section.split('\n').flatMap(line => {
    const [, seconds, program, text] = /^(\d+\.\d+) \S+ ([^\s:]+): (.*)$/.exec(line) ?? [];
    if (seconds === undefined || program === undefined || text === undefined) return [];
    return [{ atMs: Number(seconds) * 1000, bySystemd: program === 'systemd[1]', text }];
  });
}

const isStart = ({ bySystemd, text }: LogLine): boolean => bySystemd && /^Starting /.test(text);
/** Older versions of systemd say the latter. */
const isFailure = ({ bySystemd, text }: LogLine): boolean =>
  bySystemd && /Failed with result|entered failed state/.test(text);
const PATTERNS = LOG_SIGNS.map(({ sign, pattern }) => ({ sign, pattern: new RegExp(pattern, 'i') }));

function readLog(log: string, errors: string, clockMs: number) {
  const lines = linesOf(log);
  const starts = lines.filter(isStart);
  const own = lines.filter(line => !line.bySystemd);
  const isRecent = ({ atMs }: LogLine) => clockMs - atMs < RECENT_MS;
  // What an earlier start ended with may have been put right since.
  const isSinceStart = (line: LogLine) => line.atMs >= (starts.at(-1)?.atMs ?? 0);
  const counts = (line: LogLine) => !line.bySystemd && isSinceStart(line) && !isMember(line);
  const since = lines.filter(counts);
  const last = linesOf(errors).findLast(counts) ?? since.at(-1);
  return {
    recentStarts: starts.filter(isRecent).length,
    recentFailures: lines.filter(line => isFailure(line) && isRecent(line)).length,
    signs: new Set(since.flatMap(({ text }) => PATTERNS.flatMap(one => (one.pattern.test(text) ? [one.sign] : [])))),
    ...(last ? { lastWords: plainText(last.text) } : {}),
    peers: peersIn(own),
    removed: { sinceStart: removedAmong(own.filter(isSinceStart)), ever: removedAmong(own) },
  };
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
