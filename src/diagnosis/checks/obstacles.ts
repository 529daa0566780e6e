// Finds problems that prevent etcd from running on a node, regardless of its data. They are measured directly; the log
// is used only if nothing has changed since it was written.

import { offer } from '../../core/commands/choice.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { formatBytes } from '../../core/units/bytes.ts';
import { describeForcing, removeForcing } from '../../etcd/model/new-cluster.ts';
import { describeListenClash } from '../../etcd/model/restart/listen-clash.ts';
import { holderOf, listensAt } from '../../facts/host/listeners.ts';
import type { FileSystem, NodeReport } from '../../facts/host/node-report.ts';
import type { LogSign } from '../../host/scripts/log-patterns.ts';
import { manualSteps, onNode, whereSettingsAre } from '../commands.ts';
import type { Finding } from '../finding.ts';
import type { ClusterEvidence, ExaminedNode } from './check.ts';

/**
 * The minimum free disk space. With less, etcd may not be able to create its next WAL segment, which takes 64 MB at
 * once.
 */
const LEAST_FREE_BYTES = 64 * 1024 * 1024;
/** The minimum number of free inodes, because etcd creates a few files when it starts. */
const LEAST_FREE_INODES = 4;

/**
 * True if etcd's last failure is no longer relevant, because something has changed since or its cause has gone away.
 */
export function isRepairedSince(report: NodeReport): boolean {
  const { failedMs, changedMs, signs, traits, disk, unit, data, lastWords = '' } = report;
  if (unit.hasProcess) return false;
  // etcd logs "has already been bootstrapped" only if it finds no WAL. If the data are there now, they have been
  // mounted or copied back since.
  if (lastWords.includes('has already been bootstrapped') && data.owner) return true;
  // A program that has come back with its mount has an old time of change.
  if (unit.hasProgram && /step EXEC spawning \S+: No such file/.test(lastWords)) return true;
  const hasPortTwice = describeListenClash(flag => report.settings.get(flag)) !== undefined;
  if (signs.has('address-in-use') && takenUrl(report) === undefined && !hasPortTwice) return true;
  // The unit itself can make a directory read-only for etcd.
  const isSandboxed = traits.get('ProtectSystem') === 'strict' || traits.has('ReadOnlyPaths');
  const isAboutOtherPath = /\b(open|mkdir|listen unix) /.test(lastWords) && !lastWords.includes(data.directory);
  if (signs.has('read-only') && data.writable && !isSandboxed && !isAboutOtherPath) return true;
  if ((signs.has('no-space') && !isFull(disk)) || hasAddressBack(report)) return true;
  return failedMs !== undefined && changedMs > failedMs;
}

/** True if etcd has failed to listen on an address that the node has now. */
function hasAddressBack({ lastWords = '', addresses }: NodeReport): boolean {
  const [, address] = /listen tcp \[?([\da-f.:]{1,45}?)\]?:\d+: bind: cannot assign/.exec(lastWords) ?? [];
  return address !== undefined && addresses.includes(address);
}

/** Returns the symptoms found in etcd's log, unless their cause has been repaired since. */
export const currentSymptoms = (report: NodeReport): ReadonlySet<LogSign> =>
  isRepairedSince(report) ? new Set() : report.signs;

function listenUrls({ settings }: NodeReport): readonly URL[] {
  const lists = ['peer', 'client', 'metrics'].flatMap(use => settings.get(`listen-${use}-urls`)?.split(',') ?? []);
  return lists.flatMap(url => URL.parse(url) ?? []);
}

/** Returns the URL on which etcd cannot listen, because a socket has its port. */
function takenUrl(report: NodeReport): URL | undefined {
  const { listeners, portUsers = [], signs } = report;
  const isHeld = ({ port }: URL): boolean =>
    signs.has('address-in-use') && [...portUsers].some(([address]) => address.endsWith(`:${port}`));
  return listenUrls(report).find(url => listensAt(listeners, Number(url.port), url.hostname) || isHeld(url));
}

export function portTaken(node: ExaminedNode): readonly Finding[] {
  const { unit, host, listeners } = node.report;
  const url = unit.hasProcess ? undefined : takenUrl(node.report);
  const { program, pid } = holderOf(url?.port, node.report) ?? {};
  // The member itself may have started during the examination.
  if (pid === undefined || (program === 'etcd' && host?.others.length === 0)) return [];
  const isListening = listensAt(listeners, Number(url?.port));
  const text = `etcd on ${node.name} can't start, because ${program} (process ${pid}) ${isListening ? 'listens on' : 'holds'} its port ${url?.port}`;
  const note = isListening
    ? 'Stop and disable that program, or give it another port'
    : 'One of its connections starts from that port. Restart that program, and wait a minute for the socket to go; net.ipv4.ip_local_reserved_ports prevents this';
  const choices = [offer('To see what runs it', onNode(node, `systemctl status ${pid}`))];
  return [{ kind: 'cannot-start', text, note, choices }];
}

export const isFull = ({ freeBytes, freeInodes }: FileSystem): boolean =>
  freeBytes < LEAST_FREE_BYTES || freeInodes < LEAST_FREE_INODES;

export function loopbackDown(node: ExaminedNode): Finding | undefined {
  if (!node.report.isLoopbackDown) return undefined;
  return {
    kind: 'loopback-down',
    text: `the loopback interface of ${node.name} is down, so no program on that node reaches its etcd`,
    command: onNode(node, 'ip link set lo up'),
  };
}

export function forcedCluster(node: ExaminedNode, { site, overlay }: ClusterEvidence): Finding | undefined {
  const { name, report } = node;
  const { forcesNewCluster } = report;
  if (!forcesNewCluster) return undefined;
  // A platform that writes the unit would put the option back.
  const isInUnit = forcesNewCluster.form === 'flag' && forcesNewCluster.file === report.host?.unit.file;
  const option = forcesNewCluster.word ?? '--force-new-cluster';
  const inRole = isInUnit ? manualSteps(site, overlay).removeOption?.(node, option) : undefined;
  const fromRole = 'Remove it from the options of its role, which restarts etcd on the nodes with that role';
  return {
    kind: 'new-cluster-forced',
    text: `at its next start, etcd on ${name} would bootstrap a new cluster, because of ${describeForcing(forcesNewCluster)}`,
    note: 'Let nothing start it until that is corrected',
    choices: [inRole === undefined ? removeForcing(name, forcesNewCluster) : offer(fromRole, inRole)],
  };
}

export function storageFault(node: ExaminedNode): Finding | undefined {
  const { name, report } = node;
  if (report.data.writable && !currentSymptoms(report).has('storage-fault')) return undefined;
  return {
    kind: 'storage-fault',
    text: `etcd on ${name} can't write to ${report.data.directory}: the file system is read-only, or the disk fails`,
    note: `Have the storage of ${name} repaired`,
    choices: [offer('To see its errors', onNode(node, 'dmesg'))],
  };
}

/** The trial start skips settings that would contact other hosts, such as URLs, so errors in those show only in the log. */
export function rejectedOption(node: ExaminedNode, evidence: ClusterEvidence): Finding | undefined {
  const { name, report, nextStart } = node;
  if (!currentSymptoms(report).has('bad-option') || report.unit.hasProcess || nextStart?.obstacles.length)
    return undefined;
  return {
    kind: 'option-wrong',
    text: `etcd on ${name} does not accept its options: ${report.lastWords ?? ''}`,
    ...whereSettingsAre(node, evidence),
  };
}

export function diskFull(node: ExaminedNode, disk: FileSystem): Finding {
  const { data } = node.report;
  const { mountPoint = data.directory } = disk;
  const measure = disk.freeInodes < LEAST_FREE_INODES ? '--inodes' : '--all';
  const usage = shellCommand(['du', '-xh', measure, '--max-depth=3', disk.outerMount ?? mountPoint]);
  const room =
    disk.freeInodes < LEAST_FREE_INODES
      ? 'has no free inodes'
      : `has ${formatBytes(disk.freeBytes, ' ')} of ${formatBytes(disk.sizeBytes, ' ')} free`;
  const holdsData = disk === node.report.disk;
  const care = `, but delete nothing in ${data.directory}/member. If the write-ahead log takes most of that file system, a lower --snapshot-count lets etcd purge it sooner`;
  return {
    kind: 'disk-full',
    text: holdsData
      ? `the disk of ${node.name} is full`
      : `the kubelet on ${node.name} can start no container, because ${mountPoint} is full`,
    evidence: [`on ${node.name}, the file system ${mountPoint} ${room}`],
    note: `Free space there or enlarge it${holdsData ? care : ''}`,
    choices: [offer('To see what uses it', onNode(node, `${usage} | sort -h | tail -n 20`))],
  };
}
