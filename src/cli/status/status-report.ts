import type { MembershipView } from '../../core/guard.ts';
import type { LockHolder } from '../../core/lock.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { type Advice, adviceFor, type Explanation, explain, type SiteInputs, timeOf } from '../../diagnosis/advice.ts';
import { advisable } from '../../diagnosis/advisable.ts';
import type { Cause } from '../../diagnosis/cause.ts';
import { daysLeft } from '../../diagnosis/certificate.ts';
import { findCauses } from '../../diagnosis/find-causes.ts';
import type { Situation } from '../../diagnosis/situation.ts';
import type { SnapshotSchedule } from '../../diagnosis/snapshot-schedule.ts';
import { withAllRisks } from '../../diagnosis/with-risks.ts';
import { viewOf } from '../../etcd/guards/view.ts';
import type { Cluster, ObservedMember } from '../../etcd/model/cluster.ts';
import { faultTolerance } from '../../etcd/model/quorum-status.ts';
import { knownFaults, mixedSeries, versionsOf } from '../../etcd/model/version.ts';
import { renderMembership } from '../output/membership.ts';
import { countOf, oneLine } from '../output/text/format.ts';
import { type Paint, unpainted } from '../output/text/paint.ts';

/** The result of `quorate status`; `--json` prints it unchanged. */
export interface StatusReport {
  /** The next command to type on this machine, or why there is none. */
  readonly advice: Advice;
  /** All problems and risks, the most urgent first. */
  readonly causes: readonly (Explanation & { readonly kind: Cause['kind']; readonly severity: 'error' | 'warning' })[];
  /** Known bugs of the running versions. */
  readonly notes: readonly string[];
  /** The version of BCM, if it could be asked. */
  readonly bcmVersion?: string;
  /** Other etcd clusters in BCM; each has its own report. */
  readonly otherClusters: readonly string[];
  /** Folders on shared storage in which earlier versions left private keys of etcd. */
  readonly exposedKeys: readonly string[];
  /** The snapshots that the head nodes take by themselves; absent if none are scheduled. */
  readonly snapshotSchedule?: SnapshotSchedule;
  /** The run that is changing the members now. */
  readonly lock?: LockHolder;
  /** Absent if no host could list the members. */
  readonly clusterId?: string;
  readonly members: readonly (MembershipView['members'][number] & {
    /** The number of log entries that the leader has applied and this member has not; absent if it did not answer. */
    readonly lag?: number;
    readonly version?: string;
    /** Days until its certificate expires; absent if its node could not be examined. */
    readonly certificateDaysLeft?: number;
  })[];
  readonly quorumStatus?: MembershipView['quorumStatus'];
  readonly faultTolerance?: number;
}

/** Problems that affect neither redundancy nor service yet. */
const WARNINGS: ReadonlySet<Cause['kind']> = new Set([
  ...(['run-active', 'run-unfinished', 'learner-unwanted', 'learner-wanted', 'voters-few'] as const),
  ...(['outside-overlay', 'removed-member-runs', 'quota-near', 'quota-small', 'etcd-unsteady'] as const),
  ...(['certificate-expires', 'snapshot-failed', 'snapshot-missed'] as const),
]);

export function statusReport(
  situation: Situation,
  site: SiteInputs,
  nowMs: number,
  about: Partial<Pick<StatusReport, 'otherClusters' | 'exposedKeys' | 'bcmVersion'>> = {},
): StatusReport {
  const { cluster, lock, snapshotSchedule } = situation;
  const { otherClusters = [], exposedKeys = [], bcmVersion } = about;
  const causes = findCauses(situation, nowMs).map(cause => ({
    kind: cause.kind,
    severity: WARNINGS.has(cause.kind) ? ('warning' as const) : ('error' as const),
    ...advisable(cause, withAllRisks(explain(cause, site), situation), situation),
  }));
  const view = cluster && viewOf(cluster);
  return {
    advice: adviceFor(causes, healthText(cluster)),
    causes,
    notes: cluster ? aboutVersions(cluster) : [],
    otherClusters,
    exposedKeys,
    ...(bcmVersion === undefined ? {} : { bcmVersion }),
    ...(typeof snapshotSchedule === 'object' ? { snapshotSchedule } : {}),
    ...(lock ? { lock } : {}),
    members: [],
    ...(cluster && view
      ? {
          clusterId: view.clusterId,
          members: view.members.map(member => ({
            ...member,
            ...statusOf(member.id, cluster),
            ...certificateOf(member.name, situation),
          })),
          quorumStatus: view.quorumStatus,
          faultTolerance: faultTolerance(view.quorumStatus),
        }
      : {}),
  };
}

function healthText(cluster: Cluster | undefined): string {
  if (!cluster) return 'no member of etcd answers, and no problem was found on the nodes';
  const { quorumStatus } = viewOf(cluster);
  return `all is well: ${countOf(quorumStatus.voters, 'healthy voter')}, of which ${faultTolerance(quorumStatus)} may fail`;
}

function aboutVersions(cluster: Cluster): readonly string[] {
  const versions = versionsOf(cluster);
  const mixed = mixedSeries(versions);
  return [...(mixed === undefined ? [] : [mixed]), ...versions.flatMap(version => knownFaults(version, 'server'))];
}

function statusOf(id: string, cluster: Cluster): { readonly lag?: number; readonly version?: string } {
  const seen = cluster.members.find(m => m.id === id);
  const lag = seen && lagOf(seen, cluster);
  return { ...(lag === undefined ? {} : { lag }), ...(seen?.status ? { version: seen.status.version } : {}) };
}

function certificateOf(name: string, { nodes }: Situation): { readonly certificateDaysLeft?: number } {
  const report = nodes.find(node => node.name === name)?.report;
  return report?.certificate ? { certificateDaysLeft: daysLeft(report.certificate, report.clockMs) } : {};
}

/** Members are asked one after the other while writes continue, so a few entries don't matter. */
function lagOf({ status }: ObservedMember, cluster: Cluster): number | undefined {
  if (!status) return undefined;
  const leader = cluster.members.find(m => m.id === cluster.leaderId)?.status ?? status;
  return Math.max(0, leader.raftIndex - status.raftAppliedIndex);
}

/**
 * Renders the members, the most urgent cause and the next command; `details` adds all other causes. Ends with a
 * newline.
 */
export function renderStatus(report: StatusReport, paint: Paint = unpainted, details = false): string {
  const { advice, causes, notes, otherClusters, exposedKeys, clusterId, members, quorumStatus, bcmVersion } = report;
  const lags = new Map(members.flatMap(m => (m.lag === undefined ? [] : [[m.id, m.lag] as const])));
  const parts: string[] = [];
  if (clusterId !== undefined && quorumStatus)
    parts.push(renderMembership({ clusterId, members, quorumStatus }, paint, lags));
  else parts.push('there is no quorum, or no member can be reached, so the members cannot be listed\n');
  if (bcmVersion !== undefined) parts.push(`BCM ${bcmVersion}\n`);
  const [first, ...others] = causes;
  if (!first) parts.push(`${advice.reason}\n`);
  else parts.push(causeText(first, paint, details));
  if (details) {
    for (const cause of others) parts.push(causeText(cause, paint, true));
    for (const note of notes) parts.push(`${paint('cyan', 'note')}: ${note}\n`);
  } else if (others.length > 0) parts.push(`${countOf(others.length, 'more finding')}: quorate status --details\n`);
  const { last } = report.snapshotSchedule ?? {};
  if (last && !causes.some(({ kind }) => kind.startsWith('snapshot-')))
    parts.push(`last scheduled snapshot: ${timeOf(last.takenMs)}, ${last.path}\n`);
  if (advice.command !== null) parts.push(`${paint('bold', 'type next:')} ${advice.command}\n`);
  for (const name of otherClusters)
    parts.push(`another etcd cluster: ${shellCommand(['quorate', 'status', '--etcd-cluster', name])}\n`);
  for (const folder of exposedKeys)
    parts.push(
      `root on every node can read private keys of etcd that an earlier version left in ${folder}; to remove them: ${removeKeys(folder)}\n`,
    );
  return parts.join('');
}

/** Does not follow links in the folder. */
function removeKeys(folder: string): string {
  const plain = folder.replaceAll(/[*?[\]\\]/g, '\\$&');
  return shellCommand(['find', folder, '-path', `${plain}/*/etc/*`, '-delete']);
}

function causeText(
  { severity, text, hint, command }: StatusReport['causes'][number],
  paint: Paint,
  withCommand: boolean,
): string {
  const style = severity === 'error' ? 'red' : 'yellow';
  const steps = [hint, withCommand ? command : undefined].filter(step => step !== undefined);
  return `${paint(style, severity)}: ${oneLine(text)}\n${steps.map(step => `  → ${step}\n`).join('')}`;
}
