// Turns the evidence into advice: the checks produce findings, and the planner puts their remedies in order.

import { PLATFORM_NAMES } from '../core/cluster.ts';
import type { RecordedLoss } from '../core/survey/cluster-memory.ts';
import { allFollowOneLeader } from '../etcd/model/cluster.ts';
import { platformOf } from '../platforms/registry.ts';
import { servingUnexamined } from './checks/absent.ts';
import { checkRuns } from './checks/access.ts';
import { checkAlarms } from './checks/alarms.ts';
import { checkApiServers } from './checks/api-servers.ts';
import { checkBackups } from './checks/backups.ts';
import { runningBreakaway, withoutHearsay } from './checks/breakaway.ts';
import { checkCertificates } from './checks/certificates.ts';
import { type Check, type ClusterEvidence, examinedMembers } from './checks/check.ts';
import { checkClocks, ownClockOffset } from './checks/clocks.ts';
import { changesSinceHealth } from './checks/clues/changes.ts';
import { differencesOf } from './checks/clues/differences.ts';
import { withNamedThings } from './checks/clues/named.ts';
import { otherPrograms } from './checks/clues/other-programs.ts';
import { withRecentChange } from './checks/clues/suspects.ts';
import { checkSettings } from './checks/compare.ts';
import { checkData } from './checks/data.ts';
import { checkIdentity, lossOf } from './checks/identity.ts';
import { checkRestart } from './checks/member/next-start.ts';
import { quotesFrom } from './checks/member/quotes.ts';
import { checkMembers } from './checks/members.ts';
import { checkMembership } from './checks/membership.ts';
import { nearbyData } from './checks/nearby-data.ts';
import { checkClients } from './checks/network/clients.ts';
import { checkLinks } from './checks/network/links.ts';
import { checkOtherClusters, isHalfRestored } from './checks/other-clusters.ts';
import { presumedCluster } from './checks/presumed.ts';
import { checkLatency, checkLeader, NO_LEADER, overloaded } from './checks/service/performance.ts';
import { checkRequests } from './checks/service/requests.ts';
import { withoutFoundersData, withSurvivor } from './checks/started-empty.ts';
import type { SiteInputs } from './commands.ts';
import { effectOf, type Finding, type FindingKind, isMalfunction, lacksCause, namesCause, nodesOf } from './finding.ts';
import { type Impact, impactOf } from './impact.ts';
import { plan, type RepairStep } from './plan/planner.ts';
import { memberOf, type PlanState, settled } from './plan/state.ts';
import type { Situation } from './situation.ts';

/** The cluster counts as healthy only if all of these checks pass. */
const CHECKS = {
  members: checkMembers,
  restart: checkRestart,
  settings: checkSettings,
  alarms: checkAlarms,
  'other-clusters': checkOtherClusters,
  identity: checkIdentity,
  data: checkData,
  leader: checkLeader,
  links: checkLinks,
  clients: checkClients,
  requests: checkRequests,
  latency: checkLatency,
  certificates: checkCertificates,
  clocks: checkClocks,
  membership: checkMembership,
  'api-servers': checkApiServers,
  backups: checkBackups,
  runs: checkRuns,
} satisfies Record<string, Check>;

export interface CheckResult {
  readonly name: string;
  readonly outcome: 'passed' | 'failed' | 'incomplete';
  /** Describes what the check proved, what it found, or what it could not examine. */
  readonly text: string;
}

export interface Diagnosis {
  readonly impact: Impact;
  /** A detected data loss, which is remembered until it is repaired or accepted. */
  readonly loss: RecordedLoss | undefined;
  readonly checks: readonly CheckResult[];
  readonly remarks: readonly string[];
  readonly findings: readonly Finding[];
  readonly steps: readonly RepairStep[];
  /** The alternative plan to follow if the unreachable nodes never come back. */
  readonly fallback?: { readonly nodes: readonly string[]; readonly steps: readonly RepairStep[] } | undefined;
}

export function diagnose(situation: Situation, site: SiteInputs, nowMs: number): Diagnosis {
  const evidence = evidenceOf(situation, site, nowMs);
  const outcomes = Object.entries(CHECKS).map(([name, check]) => ({ name, ...check(evidence) }));
  const findings = [...outcomes.flatMap(outcome => outcome.findings), ...servingUnexamined(evidence)];
  const start = startOf(trustworthy(findings, evidence), evidence);
  const checks = outcomes.map(({ name, findings: [first], gaps = [], proof }): CheckResult => {
    if (first) return { name, outcome: 'failed', text: first.text };
    return gaps.length > 0
      ? { name, outcome: 'incomplete', text: gaps.join('; ') }
      : { name, outcome: 'passed', text: proof };
  });
  const away = start.open.filter(
    finding => effectOf(finding) === 'away' && memberOf(start, finding)?.health !== 'healthy',
  );
  const changes = changesSinceHealth(evidence, start.open.some(isMalfunction));
  return {
    impact: impactOf(evidence),
    loss: lossOf(evidence),
    checks,
    remarks: [
      ...outcomes.flatMap(({ remarks = [] }) => remarks),
      ...changes,
      ...otherPrograms(evidence),
      ...nearbyData(start.open, evidence),
    ],
    findings: start.open,
    steps: plan(start, evidence),
    fallback:
      away.length > 0 ? { nodes: nodesOf(away), steps: plan({ ...start, givesUp: true }, evidence) } : undefined,
  };
}

/**
 * Drops the findings that may be about the wrong cluster. While it is undecided which cluster is the user's, or while a
 * breakaway member makes the others exit, only the finding that settles this is kept.
 */
function trustworthy(findings: readonly Finding[], evidence: ClusterEvidence): readonly Finding[] {
  const only = (...kinds: readonly FindingKind[]): readonly Finding[] =>
    findings.filter(({ kind }) => kinds.includes(kind));
  if (evidence.undecided) return only(isHalfRestored(evidence) ? 'run-unfinished' : 'cluster-undecided');
  if (runningBreakaway(evidence.nodes)) return only('run-active', 'platform-down', 'cluster-apart');
  return withSurvivor(findings, evidence);
}

export function evidenceOf(situation: Situation, given: SiteInputs, nowMs: number): ClusterEvidence {
  const site = withActualPlatform(given, situation);
  const nodes = withoutFoundersData(withoutHearsay(situation.nodes), situation.loss);
  const cluster = situation.cluster ?? presumedCluster(nodes, situation);
  return { ...situation, nodes, cluster, isPresumed: !situation.cluster, site, nowMs: nowMs - ownClockOffset(nodes) };
}

/**
 * Corrects the platform if the members are run by a different one than the inventory suggests. Without a cluster
 * description, for example after a timeout, it applies the same rule to the examined nodes.
 */
function withActualPlatform(given: SiteInputs, { description, nodes }: Situation): SiteInputs {
  const { cluster } = given;
  const services = nodes.flatMap(({ report }) => report?.unit ?? []);
  const actual = description?.platform ?? platformOf(cluster).recognizeOther?.(services);
  const platform = PLATFORM_NAMES.find(name => name === actual);
  return cluster && platform ? { ...given, cluster: { ...cluster, platform } } : given;
}

/** The findings that an interrupted run typically leaves behind. Resuming the run resolves them. */
const HALF_DONE: ReadonlySet<FindingKind> = new Set([
  ...(['etcd-stopped', 'overlay-emptied', 'outside-overlay', 'learner-unwanted', 'learner-wanted'] as const),
  ...(['data-gone', 'removed-member-runs', 'cluster-apart'] as const),
]);

function startOf(found: readonly Finding[], evidence: ClusterEvidence): PlanState {
  const { cluster, spares } = evidence;
  // While the data differ, a resumed run would fail at its verification, or copy corrupt data to a new member.
  const unfinishedRun = found.some(({ kind }) => kind === 'data-differ') ? undefined : evidence.unfinishedRun;
  const isHalfDone = ({ kind, node = '' }: Finding): boolean =>
    unfinishedRun ? HALF_DONE.has(kind) && unfinishedRun.nodes.includes(node) : kind === 'run-unfinished';
  const open = found.filter(finding => !isHalfDone(finding));
  const state = settled({ cluster, open, spares, givesUp: false });
  // The loss of quorum is unexplained if enough members are running and nothing visible prevents them from forming one.
  const isUnexplained = !cluster.linearizable && (state.cluster.linearizable || cluster.members.length === 0);
  const isExplained = open.some(({ kind }) =>
    [
      'started-empty',
      'empty-members-run',
      'run-unfinished',
      'cluster-undecided',
      'cluster-apart',
      'link-down',
      'port-blocked',
      'path-broken',
      'restart-pending',
    ].includes(kind),
  );
  const present = state.open.filter(
    ({ kind }) => kind !== 'voters-few' || (found.some(one => one.kind === kind) && !unfinishedRun),
  );
  const all = isUnexplained && !isExplained ? [...present, whyNoQuorum(evidence)] : present;
  // A recent change may well be the repair, so it is a guess only if nothing names a cause.
  const mayGuess = !all.some(namesCause);
  const withLeads = all.map(one => (mayGuess && lacksCause(one) ? withRecentChange(one, evidence) : one));
  return { ...state, cluster, open: withLeads.map(one => withNamedThings(one, evidence)) };
}

function whyNoQuorum(evidence: ClusterEvidence): Finding {
  const { cannotAsk, cluster } = evidence;
  if (cannotAsk !== undefined || cluster.members.length === 0)
    return {
      kind: 'members-unknown',
      text: cannotAsk ?? 'no member of etcd answers, and no node has the data of one',
      hint: 'Check that the hosts are those of the cluster, and that etcdctl works on them',
    };
  if (allFollowOneLeader(cluster)) return overloaded(evidence);
  const lines = examinedMembers(evidence).flatMap(({ node }) => [
    ...quotesFrom(node),
    ...differencesOf(node, evidence),
  ]);
  return { ...NO_LEADER, evidence: lines };
}
