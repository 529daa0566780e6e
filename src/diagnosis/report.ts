import { formatCommand, inputTexts, type NextRun } from '../core/commands/next-command.ts';
import { withoutUndefined } from '../core/without-undefined.ts';
import { viewOf } from '../etcd/guards/view.ts';
import { faultTolerance } from '../etcd/model/quorum-status.ts';
import { knownFaults, mixedSeries, versionsOf } from '../etcd/model/version.ts';
import { daysLeft } from '../facts/certificate.ts';
import { storedMembers } from './checks/presumed.ts';
import { isSplitOpen } from './checks/split/histories.ts';
import { hintFields, type SiteInputs } from './commands.ts';
import { type Diagnosis, diagnose } from './diagnose.ts';
import { withoutRepeatedAdvice } from './failed-advice.ts';
import { canWaitForQuorum, effectOf, type Finding, inOrder, mergeFindings, severityOf } from './finding.ts';
import { impactWithQuorum, NO_QUORUM } from './impact.ts';
import type { RepairStep } from './plan/planner.ts';
import type { StatusReport } from './report-schema.ts';
import type { NodeState, PlacedCluster, PlacedMember, Situation } from './situation.ts';

export type { StatusReport };

export function statusReport(situation: Situation, site: SiteInputs, nowMs: number): StatusReport {
  return reportOf(diagnose(situation, site, nowMs), situation, site);
}

export function reportOf(diagnosis: Diagnosis, situation: Situation, site: SiteInputs): StatusReport {
  const { cluster, lock, snapshotSchedule, backups } = situation;
  const { otherClusters = [], exposedKeys = [], bcmVersion } = situation;
  // Each history has its own members, and the finding lists those.
  const tabulated = isSplitOpen(situation) ? undefined : (cluster ?? storedMembers(situation));
  const { impact, checks, steps, fallback } = diagnosis;
  const backup = backups?.newest;
  const shown = (step: RepairStep): Step => ({ ...asJson(step, site), ...markIfWaiting(step.finding, diagnosis) });
  const report: StatusReport = {
    cluster: site.cluster?.name ?? '',
    impact,
    advice: adviceOf(diagnosis, cluster, site),
    causes: causesOf(diagnosis, site),
    plan: steps.map(shown),
    ...(fallback && { fallback: { nodes: [...fallback.nodes], plan: fallback.steps.map(shown) } }),
    checks: [...checks],
    members: [],
    ...(tabulated && membersOf(tabulated, situation.nodes)),
    ...withoutUndefined({
      backup: backup && { path: backup.path, revision: backup.revision, takenMs: backup.takenMs },
      snapshotSchedule: typeof snapshotSchedule === 'object' ? snapshotSchedule : undefined,
      lock,
    }),
    remarks: diagnosis.notes.map(({ text }) => text),
    relevantRemarks: diagnosis.notes.filter(({ isRelevant }) => isRelevant).map(({ text }) => text),
    notes: cluster ? aboutVersions(cluster) : [],
    ...(bcmVersion !== undefined && { bcmVersion }),
    otherClusters: [...otherClusters],
    exposedKeys: [...exposedKeys],
  };
  return withoutRepeatedAdvice(report, situation.failedRun, site);
}

/** The first part of a status report: the impact, the members and the quorum. */
export type Overview = Pick<StatusReport, 'impact' | 'members' | 'clusterId' | 'quorumStatus'>;

/** Builds the overview of a cluster that has a quorum, using only what its members report. */
export const overviewOf = (cluster: PlacedCluster): Overview => ({
  impact: impactWithQuorum(cluster),
  ...membersOf(cluster, []),
});

type Step = StatusReport['plan'][number];

function instructions({ command, ...advice }: Finding | RepairStep, site: SiteInputs): Omit<Step, 'action'> {
  const typed = typeof command === 'object' ? formatCommand(command, site) : command;
  return withoutUndefined({ command: typed, ...hintFields(advice, site) });
}

function asJson(step: RepairStep, site: SiteInputs): Step {
  const run = typeof step.command === 'object' ? runAsJson(step.command) : undefined;
  return { action: step.action, ...instructions(step, site), ...withoutUndefined({ run }) };
}

/** If it is unknown whether there is a quorum, a warning may be all that there is to say. */
function markIfWaiting(finding: Finding, { impact, steps }: Diagnosis): { canWait?: true } {
  return impact === NO_QUORUM && canWaitForQuorum(finding) && finding !== steps[0]?.finding ? { canWait: true } : {};
}

function listed({ findings }: Diagnosis): ReadonlyMap<Finding, readonly Finding[]> {
  return mergeFindings(inOrder(findings.filter(({ isImplied }) => !isImplied)));
}

function causesOf(diagnosis: Diagnosis, site: SiteInputs): StatusReport['causes'] {
  const { steps } = diagnosis;
  const causes = [...listed(diagnosis)].map(([finding, parts]) => {
    const isFor = (step: RepairStep): boolean =>
      parts.includes(step.finding) || parts.some(part => step.cures.includes(part));
    const at = steps.findIndex(isFor);
    return { finding, step: steps[at], at: at < 0 ? steps.length : at };
  });
  return causes
    .toSorted((a, b) => a.at - b.at || Number(b.finding === b.step?.finding) - Number(a.finding === a.step?.finding))
    .map(({ finding, step }) => ({
      kind: finding.kind,
      severity: severityOf(finding),
      text: finding.text,
      ...withoutUndefined({ sinceMs: finding.sinceMs, evidence: finding.evidence && [...finding.evidence] }),
      ...instructions(step ?? finding, site),
      ...markIfWaiting(finding, diagnosis),
    }));
}

function adviceOf(diagnosis: Diagnosis, cluster: PlacedCluster | undefined, site: SiteInputs): StatusReport['advice'] {
  const { steps, fallback, checks } = diagnosis;
  const [first] = steps;
  if (!first) {
    const { voters, spareVoters } = (cluster && viewOf(cluster).quorumStatus) ?? { voters: 0, spareVoters: 0 };
    const verdict = checks.every(({ outcome }) => outcome === 'passed') ? 'all is well' : 'no problem was found';
    return { command: null, reason: `${verdict}: ${voters} healthy voters, of which ${spareVoters} may fail` };
  }
  const [cause = first.finding] = [...listed(diagnosis)].find(([, parts]) => parts.includes(first.finding)) ?? [];
  const step = asJson(first, site);
  const [instead] = effectOf(first.finding) === 'away' ? (fallback?.steps.map(one => asJson(one, site)) ?? []) : [];
  const otherwise = instead && `${ifNeverBack(fallback?.nodes ?? [])}: ${instead.command ?? instead.hint}`;
  const reason = [cause.text, step.hint, otherwise].filter(Boolean).join('. ');
  if (step.command === undefined) return { command: null, reason, instead: whatToDo(step, first) };
  return withoutUndefined({ command: step.command, reason, run: step.run });
}

/**
 * Describes a manual step. If the user has to make a decision, the hint is not repeated, because it may contain a
 * command that discards data.
 */
function whatToDo({ action, hint }: Step, { isLast }: RepairStep): string {
  if (isLast) return `${action}, as described above`;
  const repeatsAction = hint !== undefined && hint.length <= action.length;
  return hint === undefined || repeatsAction ? action : `${action}. ${hint}`;
}

function runAsJson({ playbook, inputs = {}, allow = [] }: NextRun): NonNullable<StatusReport['advice']['run']> {
  return { playbook, inputs: Object.fromEntries(inputTexts(inputs)), allow: [...allow] };
}

export function ifNeverBack(nodes: readonly string[]): string {
  return `Only if ${nodes.join(', ') || 'it'} never ${nodes.length > 1 ? 'come' : 'comes'} back`;
}

function membersOf(
  cluster: PlacedCluster,
  nodes: readonly NodeState[],
): Omit<Overview, 'impact'> & Pick<StatusReport, 'faultTolerance'> {
  const { clusterId, members, quorumStatus } = viewOf(cluster);
  return {
    clusterId,
    members: members.map((member, i) => ({ ...member, ...detailsOf(cluster.members[i], cluster, nodes) })),
    quorumStatus,
    faultTolerance: faultTolerance(quorumStatus),
  };
}

function detailsOf(member: PlacedMember | undefined, cluster: PlacedCluster, nodes: readonly NodeState[]) {
  const { node, status, lag } = member ?? {};
  const report = nodes.find(({ name }) => name === node)?.report;
  const certificates = [report?.certificate, report?.peerCertificate].flatMap(one => one ?? []);
  const days = certificates.map(certificate => daysLeft(certificate, report?.clockMs ?? 0));
  const leader = cluster.members.find(({ id }) => id === cluster.leaderId)?.status ?? status;
  return {
    ...(node !== undefined && { node }),
    // Members are queried one after another while writes continue, so a lag of a few entries is insignificant.
    ...(status && {
      lag: lag ?? Math.max(0, (leader?.raftIndex ?? 0) - status.raftAppliedIndex),
      version: status.version,
    }),
    ...(days.length > 0 && { certificateDaysLeft: Math.min(...days) }),
  };
}

function aboutVersions(cluster: PlacedCluster): string[] {
  const versions = versionsOf(cluster);
  const mixed = mixedSeries(versions);
  return [...(mixed === undefined ? [] : [mixed]), ...versions.flatMap(version => knownFaults(version, 'server'))];
}
