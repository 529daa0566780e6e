// Turns the output of the examination of a node into its report.

import type { EtcdSettings } from '../../core/platform/settings.ts';
import { parseFields, parseMemberData, startSettings } from '../../etcd/client/survey/member-data.ts';
import { forcingSettings } from '../../etcd/model/new-cluster.ts';
import { keyOf } from '../../etcd/model/properties.ts';
import { tcpUrlsIn } from '../../etcd/model/restart/listen-clash.ts';
import {
  type CertificateFiles,
  certificateForPeers,
  effectiveSettings,
  type HostSettings,
} from '../../etcd/model/settings.ts';
import { bootstrapsClusterAlone } from '../../etcd/model/survey/next-start.ts';
import { type DataOwner, ownerOfWal } from '../../etcd/model/wal.ts';
import { parseSections } from '../../host/sections.ts';
import { DEFAULT_DATA_DIRECTORY } from '../../host/shell-analysis/data-directory.ts';
import { type Certificate, readCertificate } from '../certificate.ts';
import { factsOf, LATER_FACTS, type PartialReport, type ReportFact, reportFrom } from './host-facts.ts';
import { type Listener, parseListeners } from './listeners.ts';
import { isDuringExamination, readLog } from './log/node-log.ts';
import { type FileSystem, type NodeReport, OTHER_COMMAND_FAILED, OWN_SETTING } from './node-report.ts';

/** The settings that help with a diagnosis. Others are left out, because they may be long or secret. */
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

/**
 * Returns the arguments for the `EXAMINE_NODE` script. If no data directory is configured, BCM's default is examined.
 */
export function examinedPaths(host: HostSettings): readonly string[] {
  const { unit } = host;
  const nextStart = startSettings(host);
  const dataDir = nextStart?.values.has('data-dir') ? nextStart.dataDir : DEFAULT_DATA_DIRECTORY;
  const walDir = nextStart?.values.has('wal-dir') ? nextStart.walDir : `${dataDir}/member/wal`;
  const files = [nextStart?.serverCertificate, nextStart?.peerCertificate];
  const certificates = files.flatMap(one => [one?.cert, one?.authority, one?.key]);
  return [dataDir, walDir, unit.file, nextStart?.program ?? host.startScript, ...certificates].map(path => path ?? '');
}

/** Parses the output of `EXAMINE_NODE`, which may end early. Returns undefined if it ends before the data directory. */
export function readNodeReport(output: string, host: HostSettings): PartialReport | undefined {
  const sections = new Map(parseSections(output).map(({ kind, text }) => [kind, text.trim()]));
  const whole = sections.has('delivered-data') ? reportIn(sections, host) : undefined;
  const isLate = (fact: ReportFact): boolean => LATER_FACTS.includes(fact) && !sections.has(`delivered-${fact}`);
  return whole && reportFrom(factsOf(whole, fact => (isLate(fact) ? 'it was not delivered in time' : undefined)));
}

function reportIn(sections: Sections, host: HostSettings): NodeReport | undefined {
  const [epoch = '', uptime = ''] = (sections.get('clock') ?? '').split('\n');
  const clockMs = Math.round(Number(epoch) * 1000);
  if (!(clockMs > 0)) return undefined;
  const unit = parseFields(sections.get('unit'));
  const settings = new Map(
    [...(startSettings(host)?.values ?? [])].flatMap(([name, { value }]) =>
      REPORTED_SETTINGS.includes(name) ? [[name, value]] : [],
    ),
  );
  const data = parseFields(sections.get('data'));
  const start = startSettings(host);
  // A script may add settings, which only its process shows.
  const complete = host.startScript === undefined ? start : host.running;
  const member = parseMemberData(data, start, clockMs);
  const owner = member && { memberId: member.memberId, clusterId: member.clusterId };
  const bootMs = clockMs - Number.parseFloat(uptime) * 1000;
  const changes = [...unit].flatMap(([name, micros]) => (name.endsWith('Monotonic') ? Number(micros) / 1000 : []));
  // Subtract a second from the start time, because some logs have timestamps in whole seconds.
  const startedMs = bootMs + Number(unit.get('InactiveExitTimestampMonotonic')) / 1000 - 1000 || 0;
  const newestFiles = timesByPath(sections.get('newest-files'));
  const configuredMs = newestFiles.get(start?.values.get('config-file')?.value ?? '') ?? 0;
  const changeTimes = (sections.get('changed') ?? '').split('\n').map(time => Date.parse(`${time.slice(0, 23)}Z`) || 0);
  // Each start touches the data, and one during the examination would look like a repair after the last logged failure.
  const changedMs = Math.max(...changeTimes.filter(atMs => !isDuringExamination(atMs, clockMs)), configuredMs);
  const log = readLog(sections, clockMs, startedMs);
  const isDeclined = log.declined !== undefined && log.declined.atMs > Math.max(bootMs, changedMs);
  const listeners = parseListeners(sections.get('ports') ?? '');
  // In a crash loop, the process that was seen earlier in the examination may have ended before the log was read.
  const hasEnded = log.failedMs !== undefined && !(host.running && servesAt(host.running, listeners));
  const lastExit = exitOf(unit);
  const file = unit.get('file');
  const unmounted = data.get('unmounted');
  const cover = data.get('covered-by');
  const bytes = (name: string) => Number(data.get(name) ?? Number.NaN) * 1024;
  return {
    clockMs,
    host,
    unit: {
      logError: sections.has('log-error') ? sections.get('log-error') || 'journalctl fails' : undefined,
      atBoot: unit.get('UnitFileState'),
      needsReload: unit.get('NeedDaemonReload') === 'yes',
      starterSays: isDeclined ? log.declined.text : unit.get('starter-says'),
      // This state is read only if the supervisor had no process a moment before.
      isStarterCrashing: /^(auto-restart|start|running)/.test(unit.get('starter-state') ?? ''),
      isStarterRefused: ['bad-setting', 'error'].includes(unit.get('starter-load') ?? ''),
      exists: unit.get('LoadState') === 'loaded' || Boolean(file),
      masked: unit.get('LoadState') === 'masked',
      file: file || undefined,
      dropIns: valuesOf(sections.get('unit'), 'drop-in'),
      copies: valuesOf(sections.get('unit'), 'copy'),
      failedNeeds: valuesOf(sections.get('unit'), 'failed-need'),
      defects: valuesOf(sections.get('unit'), 'defect'),
      rivals: valuesOf(sections.get('unit'), 'rival'),
      awaited: valuesOf(sections.get('unit'), 'awaited'),
      cycle: valuesOf(sections.get('unit'), 'in-cycle'),
      isPreparing: unit.get('SubState') === 'start-pre',
      isFinishing: unit.get('SubState') === 'start-post',
      errorsOfNeeds: valuesOf(sections.get('unit'), 'need-error'),
      state: unit.get('ActiveState') ?? 'unknown',
      hasProcess: !hasEnded && (Number(unit.get('MainPID')) > 0 || host.running !== undefined),
      hasProgram: unit.has('has-program'),
      lastExit,
      endedAfterMs: Number(unit.get('ended-after')) * 1000 || undefined,
      sinceMs: Math.min(clockMs, bootMs + Math.max(0, ...changes)),
    },
    ...log,
    // systemd knows better than the log, which lacks that line at the level `warn`.
    isBeforeReady: log.isBeforeReady === true && unit.get('Type') !== 'notify',
    recentFailures: Math.max(log.recentFailures, Number(unit.get('earlier-starts')) + 1 || 0),
    mountPoints: (sections.get('mounts') ?? '').split('\n'),
    traits: traitsOf(sections, host),
    namedPaths: parseFields(sections.get('named-paths')),
    changedMs: Math.max(bootMs, changedMs),
    newestFiles,
    nearbyDatabases: timesByPath(sections.get('nearby-databases')),
    settings,
    forcesNewCluster: forcingSettings(host)[0],
    foundsAlone:
      complete && bootstrapsClusterAlone(complete)
        ? (complete.values.get('initial-cluster')?.file ?? file ?? 'its settings')
        : undefined,
    peerFiles: certificateForPeers(effectiveSettings(host)),
    missingPrograms: sections.get('missing-programs')?.match(/\S+/g) ?? undefined,
    hostName: sections.get('host-name'),
    addresses: (sections.get('addresses') ?? '').split(' '),
    hardwareAddresses: sections.get('hardware-addresses')?.match(/\S+/g) ?? [],
    isLoopbackDown: sections.has('loopback-down'),
    listeners,
    portUsers: parseFields(sections.get('port-users')),
    data: {
      directory: data.get('directory') ?? '/var/lib/etcd',
      exists: data.get('there') === 'yes',
      writable: data.get('writable') !== 'no',
      isDenied: data.has('denied') || undefined,
      segment: data.get('segment'),
      writtenMs: Number(data.get('written') ?? 0) * 1000,
      createdMs: member?.createdMs,
      historyMs: member?.historyMs,
      isRestored: member?.isRestored,
      nested: data.get('nested'),
      isFounder: member?.isFounder ?? false,
      owner,
      elsewhere: ownersIn(parseFields(sections.get('elsewhere'))),
      unmounted,
      covered: cover
        ? {
            mountPoint: cover,
            writtenMs: Number(data.get('covered-written')) * 1000,
            owner: ownerIn(data.get('covered-wal')),
          }
        : undefined,
      raftSnapshotBytes: Number(data.get('raft-snapshot-bytes')) || undefined,
    },
    disk: {
      mountPoint: data.get('file-system'),
      outerMount: data.get('outer-mount'),
      type: data.get('type'),
      sizeBytes: bytes('size-kib'),
      freeBytes: bytes('free-kib'),
      freeInodes: Number(data.get('free-inodes') ?? Number.POSITIVE_INFINITY),
    },
    fullDisks: valuesOf(sections.get('unit'), 'full-disk').map(parseFileSystem),
    ...certificatesOf(sections, host),
  };
}

function parseFileSystem(line: string): FileSystem {
  const [free, size, inodes, ...path] = line.split(' ');
  const [freeBytes, sizeBytes] = [Number(free) * 1024, Number(size) * 1024];
  return { freeBytes, sizeBytes, freeInodes: Number(inodes), mountPoint: path.join(' ') };
}

/** True if something listens on one of the ports that an etcd with these settings uses. */
function servesAt({ values }: EtcdSettings, listeners: readonly Listener[]): boolean {
  const ports = Object.entries({ 'listen-client-urls': 2379, 'listen-peer-urls': 2380 }).flatMap(([flag, usual]) =>
    values.has(flag) ? tcpUrlsIn(values.get(flag)?.value).map(({ port }) => Number(port)) : [usual],
  );
  return listeners.some(({ port }) => ports.includes(port));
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
    certificate: sections.has('server-certificate') ? read('server', server) : undefined,
    peerCertificate: isSeparate ? read('peer', peer) : undefined,
  };
}

function traitsOf(sections: Sections, host: HostSettings): ReadonlyMap<string, string> {
  const settings = [...(startSettings(host)?.values ?? [])].filter(([name]) => !OWN_SETTING.test(name));
  return new Map([
    ...[...parseFields(sections.get('drop-ins'))].map(([file, text]) => [keyOf('drop-in', file), text.trim()] as const),
    ...(host.conditions?.properties ?? []),
    ...settings.map(([name, { value }]) => [`--${name}`, value] as const),
    ...parseFields(valuesOf(sections.get('unit'), 'starter-setting').join('\n')),
    ...parseFields(sections.get('files')),
  ]);
}

/** Returns the values of all `name=value` lines with the given name. */
const valuesOf = (section = '', name: string): readonly string[] =>
  section.split('\n').flatMap(line => (line.startsWith(`${name}=`) ? [line.slice(name.length + 1)] : []));

/**
 * Decodes the owner of each data directory from `DIRECTORY=HEX` fields, in which HEX is the start of the write-ahead
 * log.
 */
function ownersIn(fields: ReadonlyMap<string, string>): ReadonlyMap<string, DataOwner> {
  return new Map(
    [...fields].flatMap(([directory, begun]): [string, DataOwner][] => {
      const owner = ownerIn(begun);
      return owner ? [[directory, owner]] : [];
    }),
  );
}

const ownerIn = (hexadecimal = ''): DataOwner | undefined => ownerOfWal(Buffer.from(hexadecimal, 'hex'));

/** Parses lines that have a time in seconds and a path. */
function timesByPath(section = ''): ReadonlyMap<string, number> {
  const lines = [...section.matchAll(/^([\d.]+) (\/.*)$/gm)];
  return new Map(lines.map(([, seconds, path = '']) => [path, Number(seconds) * 1000]));
}

function exitOf(unit: ReadonlyMap<string, string>): string | undefined {
  const status = unit.get('ExecMainStatus') ?? '';
  const result = unit.get('Result') ?? '';
  if (['oom-kill', 'resources', 'watchdog'].includes(result)) return `result ${result}`;
  if (result === 'exit-code' && status === '0') return OTHER_COMMAND_FAILED;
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
