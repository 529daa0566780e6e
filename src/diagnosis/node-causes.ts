import type { Cluster, ObservedMember } from '../etcd/model/cluster.ts';
import { isStarted, votersOf } from '../etcd/model/cluster.ts';
import type { DataOwner } from '../etcd/model/wal.ts';
import type { Cause } from './cause.ts';
import { certificateFault, daysLeft, expiresWithin, expiryText } from './certificate.ts';
import type { NodeReport } from './node-report.ts';
import type { NodeState } from './situation.ts';
import { whatHidesData } from './unit-causes.ts';

/** Below this etcd may not be able to write its next log segment, which takes 64 MB at once. */
const LEAST_FREE_BYTES = 64 * 1024 * 1024;
/** How long a start may take before etcd that does not answer counts as hanging. */
const STARTING_MS = 30_000;
/** So many starts in ten minutes, and it still does not run: another one would not help. */
const MANY_STARTS = 4;
/** So many failures in ten minutes are no accident. */
const MANY_FAILURES = 3;
/** A new member fails two or three times, until BCM has issued its certificate. */
const FAILURES_OF_NEW_MEMBER = 3;
/** Who has run for so long since has probably been put right. */
const STEADY_MS = 60_000;
/** Certificates and leases tolerate less. */
export const CLOCK_LIMIT_MS = 5000;

/** What is known of the member besides its node. Its `member` is absent where nobody tells who the members are. */
export interface Expected {
  readonly member?: ObservedMember;
  readonly cluster?: Cluster;
  readonly replacement?: string;
  /** Other voters are down too. */
  readonly amongOthers?: true;
  readonly nowMs: number;
}

/** Why the member on `node` does not answer; undefined where it only waits for the others. The least destructive remedy first. */
export function whyMemberIsDown(node: NodeState, expected: Expected): Cause | undefined {
  const { name, report, deviceStatus } = node;
  if (!report) return whyUnreachable(node, expected);
  return (
    whatHidesData(node, report, dataOf(expected)) ??
    whatKeepsItFromRunning(node, report, expected) ??
    whatIsWrongWithData(name, report, expected) ??
    whyStopped(name, report) ??
    (deviceStatus !== undefined && isInstalling(deviceStatus)
      ? { kind: 'node-starting', node: name, deviceStatus }
      : whySilent(node, report, expected))
  );
}

const dataOf = ({ member, cluster }: Expected): Partial<DataOwner> => ({
  ...(member ? { memberId: member.id } : {}),
  ...(cluster ? { clusterId: cluster.id } : {}),
});

function whyUnreachable(node: NodeState, { replacement }: Expected): Cause {
  const { name, deviceStatus, isSlow, loginProblem } = node;
  if (deviceStatus !== undefined && isInstalling(deviceStatus))
    return { kind: 'node-starting', node: name, deviceStatus };
  if (isSlow) return { kind: 'node-slow', node: name };
  if (loginProblem) return { kind: 'login-fails', node: name, ...loginProblem };
  const instead = replacement === undefined ? {} : { replacement };
  return { kind: deviceStatus === 'DOWN' ? 'node-off' : 'node-unreachable', node: name, ...instead };
}

const isInstalling = (deviceStatus: string): boolean => /^(INSTALL|BOOT|GOING|BURNING)/.test(deviceStatus);

/** What no start of etcd would change. */
function whatKeepsItFromRunning(
  node: NodeState,
  report: NodeReport,
  { nowMs, replacement }: Expected,
): Cause | undefined {
  const { name, clockOffsetMs } = node;
  const { data, disk, signs, certificate, lastWords = '' } = report;
  const { directory } = data;
  if (report.forcesNewCluster) return { kind: 'new-cluster-forced', node: name, setting: report.forcesNewCluster };
  if (signs.has('storage-fault') || !data.writable)
    return { kind: 'storage-fault', node: name, directory, ...(replacement === undefined ? {} : { replacement }) };
  const { freeBytes, sizeBytes, freeInodes } = disk;
  if (freeBytes < LEAST_FREE_BYTES || freeInodes === 0)
    return { kind: 'disk-full', node: name, directory, freeBytes, sizeBytes, inodes: freeInodes === 0 };
  // Where the data are missing too, the node was installed anew.
  if (certificate === null && data.owner) return { kind: 'certificate-wrong', node: name, fault: 'is missing' };
  const hosts = hostsOf(node, report);
  const fault = certificate ? certificateFault(certificate, hosts, report.clockMs) : undefined;
  if (certificate && fault !== undefined) {
    // By a clock that is right it may be valid.
    const byClock = Math.abs(clockOffsetMs) > CLOCK_LIMIT_MS && !certificateFault(certificate, hosts, nowMs);
    if (byClock) return { kind: 'clock-wrong', node: name, offsetMs: clockOffsetMs, down: true };
    return { kind: 'certificate-wrong', node: name, fault };
  }
  if (signs.has('bad-option')) return { kind: 'option-wrong', node: name, lastWords };
  return undefined;
}

/** By which other members reach it. */
export function hostsOf({ address }: Pick<NodeState, 'address'>, { settings }: NodeReport): readonly string[] {
  const urls = settings.get('initial-advertise-peer-urls')?.split(',') ?? [];
  const hosts = urls.flatMap(url => URL.parse(url)?.hostname ?? []);
  return hosts.length > 0 ? hosts : [address];
}

function whatIsWrongWithData(
  node: string,
  { data, signs, lastWords = '' }: NodeReport,
  { member, cluster, amongOthers }: Expected,
): Cause | undefined {
  const { directory, owner } = data;
  const more = amongOthers ? { amongOthers } : {};
  // One that never started has no data yet.
  if (member && !isStarted(member)) return undefined;
  if (signs.has('corrupt')) return { kind: 'data-corrupt', node, lastWords, ...more };
  if (!owner) return { kind: 'data-gone', node, directory, ...more };
  const isOther = (member && owner.memberId !== member.id) || (cluster && owner.clusterId !== cluster.id);
  const isRefused = signs.has('data-gone') || signs.has('removed') || signs.has('other-cluster');
  return isOther || isRefused ? { kind: 'data-gone', node, directory, others: true, ...more } : undefined;
}

function whyStopped(name: string, { unit, recentStarts, lastWords = '' }: NodeReport): Cause | undefined {
  if (unit.state === 'active' || unit.state === 'activating' || unit.state === 'reloading') return undefined;
  if (unit.masked) return { kind: 'unit-masked', node: name, runs: false };
  const [need] = unit.failedNeeds;
  if (need !== undefined) return { kind: 'need-failed', node: name, unit: need };
  const ended = unit.lastExit !== undefined && !/^(exit status 0|signal (9|15))$/.test(unit.lastExit);
  if (ended && recentStarts >= MANY_STARTS)
    return { kind: 'etcd-crashes', node: name, starts: recentStarts, lastWords };
  return { kind: 'etcd-stopped', node: name, ...(unit.lastExit === undefined ? {} : { lastExit: unit.lastExit }) };
}

/** It runs, and nothing is wrong to be seen. Where nobody tells the members there is no quorum, and then all of them are silent. */
function whySilent(
  { name, isBlocked }: NodeState,
  report: NodeReport,
  { cluster, member }: Expected,
): Cause | undefined {
  const { unit, clockMs, recentStarts, recentFailures, lastWords = '', settings } = report;
  const isStarting = clockMs - unit.sinceMs < STARTING_MS;
  // Started again and again, it always seems to have just started.
  if (isStarting && recentFailures >= MANY_FAILURES)
    return { kind: 'etcd-crashes', node: name, starts: recentStarts, lastWords };
  const urls = member
    ? [...member.clientUrls, ...member.peerUrls]
    : settings.get('initial-advertise-peer-urls')?.split(',');
  const ports = (urls ?? []).map(portOf);
  if ((isBlocked || member?.isClosed) && ports.some(port => report.ports.has(port)))
    return { kind: 'port-blocked', node: name, ports };
  return cluster && { kind: isStarting ? 'etcd-starting' : 'etcd-hangs', node: name };
}

const portOf = (url: string): number => Number(URL.parse(url)?.port);

/** What will keep a member that is healthy now from staying so, or from coming back after a reboot. */
export function whatThreatens(node: NodeState, expected: Expected): readonly Cause[] {
  const { name, role, report, clockOffsetMs } = node;
  if (!report) return [];
  const { certificate, clockMs } = report;
  const causes: Cause[] = [];
  const fault = whatKeepsItFromRunning(node, report, expected);
  if (fault) causes.push(fault);
  else if (certificate && expiresWithin(certificate, 7, clockMs))
    causes.push({ kind: 'certificate-wrong', node: name, fault: expiryText(certificate, clockMs) });
  else if (certificate && expiresWithin(certificate, 30, clockMs))
    causes.push({
      kind: 'certificate-expires',
      node: name,
      daysLeft: daysLeft(certificate, clockMs),
      when: expiryText(certificate, clockMs),
    });
  const voters = votersOf(expected.cluster?.members ?? []);
  if (report.data.deleted)
    causes.push({ kind: 'data-deleted', node: name, directory: report.data.directory, alone: voters.length === 1 });
  if (report.unit.masked) causes.push({ kind: 'unit-masked', node: name, runs: true });
  const { recentFailures, unit } = report;
  if (recentFailures > FAILURES_OF_NEW_MEMBER && clockMs - unit.sinceMs < STEADY_MS)
    causes.push({ kind: 'etcd-unsteady', node: name, failures: recentFailures });
  if (role === null) causes.push({ kind: 'outside-overlay', node: name });
  if (Math.abs(clockOffsetMs) > CLOCK_LIMIT_MS && !causes.some(cause => cause.kind === 'clock-wrong'))
    causes.push({ kind: 'clock-wrong', node: name, offsetMs: clockOffsetMs, down: false });
  return causes;
}
