import type { EtcdSettings } from '../core/platform/settings.ts';
import { parseFields, parseMemberData, startSettings } from '../etcd/client/survey/member-data.ts';
import { forcingSettings } from '../etcd/model/new-cluster.ts';
import { type CertificateFiles, effectiveSettings, type HostSettings, type Setting } from '../etcd/model/settings.ts';
import { foundsClusterAlone } from '../etcd/model/survey/next-start.ts';
import { type DataOwner, ownerOfWal } from '../etcd/model/wal.ts';
import { DEFAULT_DATA_DIRECTORY } from '../host/shell-analysis/data-directory.ts';
import { type Certificate, readCertificate } from './certificate.ts';
import { type NodeLog, readLog } from './node-log.ts';
import { type Listener, parseListeners } from './paths/listeners.ts';

/** What an examination found on a node, whatever of it there was. Times are the node's own, in ms since the epoch. */
export interface NodeReport extends NodeLog {
  readonly clockMs: number;
  /** The settings with which it was examined. They may hold secrets. */
  readonly host?: HostSettings;
  readonly unit: {
    /** False where there is no etcd.service: BCM never started etcd here, or took it away. */
    readonly exists: boolean;
    /** True if it is masked, so it can't be started. The settings and data then describe it as it would run if it were unmasked. */
    readonly masked: boolean;
    /** The file that says how etcd is started; of a masked unit the one that comes to light. Absent where there is none. */
    readonly file?: string;
    /** Files that change what `file` says of the data directory. */
    readonly dropIns: readonly string[];
    /** Copies of the manifest that the kubelet may run in its place. */
    readonly copies?: readonly string[];
    /** Whether the unit that starts etcd is `enabled`, `disabled` and so on. */
    readonly atBoot?: string | undefined;
    /** True if its files have changed since systemd read them. */
    readonly needsReload?: boolean;
    /** Why whatever should start etcd does not, if its own log or settings show that. */
    readonly starterSays?: string | undefined;
    /** Units that it needs and that failed. */
    readonly failedNeeds: readonly string[];
    /** systemd's word: `active`, `activating`, `inactive`, `failed` … */
    readonly state: string;
    /** False also while systemd waits to start it again. */
    readonly hasProcess: boolean;
    /** How it ended last: `exit status 1`, `signal 9`; absent where it runs or never ran. */
    readonly lastExit?: string;
    /** Since when it is in this state. */
    readonly sinceMs: number;
  };
  /** All that the node has. */
  readonly addresses: readonly string[];
  readonly listeners: readonly Listener[];
  /** While etcd does not serve: the programs that listen, by address and port. */
  readonly portUsers?: ReadonlyMap<string, string>;
  readonly mountPoints: readonly string[];
  /** What members usually have in common, by a name for people: settings, drop-ins, limits, the program, owners of files. */
  readonly traits: ReadonlyMap<string, string>;
  /** When the node booted, or its unit, settings, program, certificates or data last changed. */
  readonly changedMs: number;
  /** `--name`, `--data-dir` and others, without their dashes. */
  readonly settings: ReadonlyMap<string, string>;
  /** The setting that would make its next start found a new cluster. */
  readonly forcesNewCluster?: Setting | undefined;
  /** The files with which it connects to other members. */
  readonly peerFiles?: CertificateFiles | undefined;
  /** Set if a start without data would make it a cluster of one: the file with its settings. */
  readonly foundsAlone?: string | undefined;
  readonly data: {
    readonly directory: string;
    readonly exists: boolean;
    readonly writable: boolean;
    /** The path of the last segment of the write-ahead log. */
    readonly segment?: string | undefined;
    /** Whose data lie there; absent where there is no write-ahead log that can be read. */
    readonly owner?: DataOwner;
    /** Other directories in which data of a member lie, and whose. */
    readonly elsewhere: ReadonlyMap<string, DataOwner>;
    /** Where its file system is to be mounted, and is not. */
    readonly unmounted?: string;
    /** When the write-ahead log was created; absent if the file system does not say. */
    readonly createdMs?: number | undefined;
    /** As in `MemberData`. */
    readonly isFounder: boolean;
    /** When the database was last written; 0 where there is none. */
    readonly writtenMs: number;
  };
  readonly disk: {
    readonly sizeBytes: number;
    readonly freeBytes: number;
    readonly freeInodes: number;
    readonly mountPoint?: string | undefined;
    readonly type?: string | undefined;
  };
  /** Null: it is missing, or can't be read. Absent: etcd is started without any. */
  readonly certificate?: Certificate | null;
  /** The same for what it shows to other members. Absent also if its files are the same. */
  readonly peerCertificate?: Certificate | null;
}

/** For a node without a member: true if etcd runs there, is about to, or will try to rejoin the cluster at the next boot. */
export function isLeftOver({ unit, data }: NodeReport, cluster: { readonly id: string } | undefined): boolean {
  if (unit.hasProcess || unit.state === 'activating') return true;
  return (
    unit.state === 'failed' &&
    unit.atBoot === 'enabled' &&
    cluster !== undefined &&
    data.owner?.clusterId === cluster.id
  );
}

/** Those that explain something; others may be long or secret. */
const REPORTED_SETTINGS = [
  ...['name', 'data-dir', 'wal-dir', 'quota-backend-bytes', 'cert-file', 'key-file', 'trusted-ca-file'],
  ...[
    'listen-client-urls',
    'advertise-client-urls',
    'listen-peer-urls',
    'listen-metrics-urls',
    'initial-advertise-peer-urls',
    'initial-cluster-token',
  ],
];

/** The arguments of `EXAMINE_NODE`. Where no setting names a data directory, BCM's usual one is examined. */
export function examinedPaths(host: HostSettings): readonly string[] {
  const { unit } = host;
  const nextStart = startSettings(host);
  const dataDir = nextStart?.values.has('data-dir') ? nextStart.dataDir : DEFAULT_DATA_DIRECTORY;
  const walDir = nextStart?.values.has('wal-dir') ? nextStart.walDir : `${dataDir}/member/wal`;
  const files = [nextStart?.serverCertificate, nextStart?.peerCertificate];
  const certificates = files.flatMap(one => [one?.cert, one?.authority, one?.key]);
  return [dataDir, walDir, unit.file, nextStart?.program, ...certificates].map(path => path ?? '');
}

/** Reads what `EXAMINE_NODE` printed; undefined where that was not it, or cut off before the end. */
export function readNodeReport(output: string, host: HostSettings): NodeReport | undefined {
  const sections = sectionsOf(output);
  const [epoch = '', uptime = ''] = (sections.get('clock') ?? '').split('\n');
  const clockMs = Math.round(Number(epoch) * 1000);
  if (!(clockMs > 0) || !sections.has('end')) return undefined;
  const unit = parseFields(sections.get('unit'));
  const settings = new Map(
    [...(startSettings(host)?.values ?? [])].flatMap(([name, { value }]) =>
      REPORTED_SETTINGS.includes(name) ? [[name, value]] : [],
    ),
  );
  const data = parseFields(sections.get('data'));
  const start = startSettings(host);
  const member = parseMemberData(data, start);
  const owner = member && { memberId: member.memberId, clusterId: member.clusterId };
  const bootMs = clockMs - Number.parseFloat(uptime) * 1000;
  const changes = [...unit].flatMap(([name, micros]) => (name.endsWith('Monotonic') ? Number(micros) / 1000 : []));
  // Some logs have whole seconds only.
  const startedMs = bootMs + Number(unit.get('InactiveExitTimestampMonotonic')) / 1000 - 1000 || 0;
  const changedMs = Date.parse(`${sections.get('changed')?.slice(0, 23)}Z`) || 0;
  const lastExit = exitOf(unit);
  const file = unit.get('file');
  const unmounted = data.get('unmounted');
  const bytes = (name: string) => Number(data.get(name) ?? Number.NaN) * 1024;
  return {
    clockMs,
    host,
    unit: {
      atBoot: unit.get('UnitFileState'),
      needsReload: unit.get('NeedDaemonReload') === 'yes',
      starterSays: unit.get('starter-says'),
      exists: unit.get('LoadState') === 'loaded' || Boolean(file),
      masked: unit.get('LoadState') === 'masked',
      ...(file ? { file } : {}),
      dropIns: valuesOf(sections.get('unit'), 'drop-in'),
      copies: valuesOf(sections.get('unit'), 'copy'),
      failedNeeds: valuesOf(sections.get('unit'), 'failed-need'),
      state: unit.get('ActiveState') ?? 'unknown',
      hasProcess: Number(unit.get('MainPID')) > 0 || host.running !== undefined,
      ...(lastExit === undefined ? {} : { lastExit }),
      sinceMs: Math.min(clockMs, bootMs + Math.max(0, ...changes)),
    },
    ...readLog(sections, clockMs, startedMs),
    mountPoints: (sections.get('mounts') ?? '').split('\n'),
    traits: traitsOf(sections, host),
    changedMs: Math.max(bootMs, changedMs),
    settings,
    forcesNewCluster: forcingSettings(host)[0],
    foundsAlone:
      start && foundsClusterAlone(start)
        ? (start.values.get('initial-cluster')?.file ?? file ?? 'its settings')
        : undefined,
    peerFiles: peerFilesIn(effectiveSettings(host)),
    addresses: (sections.get('addresses') ?? '').split(' '),
    listeners: parseListeners(sections.get('ports') ?? ''),
    portUsers: parseFields(sections.get('port-users')),
    data: {
      directory: data.get('directory') ?? '/var/lib/etcd',
      exists: data.get('there') === 'yes',
      writable: data.get('writable') !== 'no',
      segment: data.get('segment'),
      writtenMs: Number(data.get('written') ?? 0) * 1000,
      createdMs: member?.createdMs,
      isFounder: member?.isFounder ?? false,
      ...(owner ? { owner } : {}),
      elsewhere: ownersIn(parseFields(sections.get('elsewhere'))),
      ...(unmounted === undefined ? {} : { unmounted }),
    },
    disk: {
      mountPoint: data.get('file-system'),
      type: data.get('type'),
      sizeBytes: bytes('size-kib'),
      freeBytes: bytes('free-kib'),
      freeInodes: Number(data.get('free-inodes') ?? Number.POSITIVE_INFINITY),
    },
    ...certificatesOf(sections, host),
  };
}

type Sections = ReadonlyMap<string, string>;

function certificatesOf(sections: Sections, host: HostSettings): Pick<NodeReport, 'certificate' | 'peerCertificate'> {
  const read = (kind: string, files: CertificateFiles | undefined): Certificate | null => {
    const pem = (part: string): string => sections.get(`${kind}-${part}`) ?? '';
    const found = readCertificate(pem('certificate'), pem('authority'), pem('key'));
    return found ? { ...found, file: files?.cert, authorityFile: files?.authority } : null;
  };
  const { serverCertificate: server, peerCertificate: peer } = startSettings(host) ?? {};
  const isSeparate = sections.has('peer-certificate') && JSON.stringify(server) !== JSON.stringify(peer);
  return {
    ...(sections.has('server-certificate') && { certificate: read('server', server) }),
    ...(isSeparate && { peerCertificate: read('peer', peer) }),
  };
}

function peerFilesIn(settings: EtcdSettings | undefined): CertificateFiles | undefined {
  if (settings?.peerClientCertificate.cert === undefined) return settings?.peerCertificate;
  return { ...settings.peerClientCertificate, authority: settings.peerCertificate.authority };
}

/** Settings that are meant to differ, that count only at the first start, or that may be secret. */
export const OWN_SETTING = /^(name|initial-cluster.*|auth-token|discovery.*)$|password|secret/;

function traitsOf(sections: Sections, host: HostSettings): ReadonlyMap<string, string> {
  const settings = [...(startSettings(host)?.values ?? [])].filter(([name]) => !OWN_SETTING.test(name));
  return new Map([
    ...[...parseFields(sections.get('drop-ins'))].map(([file, text]) => [`the drop-in ${file}`, text.trim()] as const),
    ...settings.map(([name, { value }]) => [`--${name}`, value] as const),
    ...(host.conditions?.properties ?? []),
    ...parseFields(valuesOf(sections.get('unit'), 'starter-setting').join('\n')),
    ...parseFields(sections.get('files')),
  ]);
}

function sectionsOf(output: string): Sections {
  const parts = output.split(/^== ([a-z-]+)$/m);
  const pairs = parts.flatMap((name, i): [string, string][] =>
    i % 2 === 1 ? [[name, (parts[i + 1] ?? '').trim()]] : [],
  );
  return new Map(pairs);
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
  const result = unit.get('Result') ?? '';
  if (['oom-kill', 'resources', 'watchdog'].includes(result)) return `result ${result}`;
  if (result === 'exit-code' && status === '0') return 'another command of its unit has failed';
  switch (unit.get('ExecMainCode')) {
    case '1':
      return `exit status ${status}`;
    case '2':
    case '3':
      return `signal ${status}`;
    default:
      return unit.get('ended');
  }
}
