// Turns the evidence into advice: the rules produce findings, and the planner puts their remedies in order.

import { PLATFORM_NAMES } from '../core/cluster.ts';
import type { RecordedLoss } from '../core/survey/cluster-memory.ts';
import { allFollowOneLeader, votersOf } from '../etcd/model/cluster.ts';
import { platformOf } from '../platforms/registry.ts';
import { CHECKS, type CheckName } from './checks/all.ts';
import type { CheckOutput } from './checks/check.ts';
import { type ClusterEvidence, examinedMembers } from './checks/check.ts';
import { ownClockOffset } from './checks/clocks.ts';
import { differencesOf } from './checks/clues/differences.ts';
import { withGuesses } from './checks/clues/guess.ts';
import { withMentionedItems } from './checks/clues/named.ts';
import { scriptGaps } from './checks/failed-scripts.ts';
import { lossOf } from './checks/identity.ts';
import { quotesFrom } from './checks/member/quotes.ts';
import { withOperatorMistakes } from './checks/node-states.ts';
import { presumedCluster } from './checks/presumed.ts';
import { reinstalledControlPlane } from './checks/reinstalled.ts';
import { NO_LEADER, overloadFindings } from './checks/service/performance.ts';
import { withSplitOffData } from './checks/split/histories.ts';
import { withoutFoundersData, withSurvivor } from './checks/started-empty.ts';
import type { SiteInputs } from './commands.ts';
import { describeUnread, keysOf } from './facts.ts';
import { effectOf, type Finding, type FindingKind, KINDS, nodesOf } from './finding.ts';
import { type Impact, impactOf } from './impact.ts';
import { type Note, notesOn } from './notes.ts';
import { plan, type RepairStep } from './plan/planner.ts';
import { memberOf, type PlanState, settleState } from './plan/state.ts';
import { applyRules, type Match } from './rules/apply.ts';
import { checkOf, RULES } from './rules/table.ts';
import type { Situation } from './situation.ts';
import { canResumeWithout } from './unfinished-run.ts';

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
  readonly notes: readonly Note[];
  readonly findings: readonly Finding[];
  readonly steps: readonly RepairStep[];
  /** The alternative plan to follow if the unreachable nodes never come back. */
  readonly fallback?: { readonly nodes: readonly string[]; readonly steps: readonly RepairStep[] } | undefined;
}

export function diagnose(situation: Situation, site: SiteInputs, nowMs: number): Diagnosis {
  const evidence = evidenceOf(situation, site, nowMs);
  const { kept, explained } = applyRules(RULES, votersOf(evidence.cluster.members), evidence);
  const start = startOf(kept, evidence);
  const outcomes = keysOf(CHECKS).map(name => ({ name, ...runCheck(name, evidence) }));
  const matches = [...kept.filter(({ finding }) => finding.kind !== 'not-examined'), ...explained];
  const checks = outcomes.map(({ name, gaps = [], proof }): CheckResult => {
    const failure = matches.find(({ rule }) => checkOf(rule) === name);
    if (failure) return { name, outcome: 'failed', text: failure.finding.text };
    const needed = RULES.filter(rule => checkOf(rule) === name).flatMap(({ needs = [] }) => needs);
    const missing = [scriptGaps(name, evidence), gaps, describeUnread(needed, evidence) ?? []].flat();
    return missing.length > 0
      ? { name, outcome: 'incomplete', text: missing.join('; ') }
      : { name, outcome: 'passed', text: proof };
  });
  const away = start.open.filter(
    finding => effectOf(finding) === 'away' && memberOf(start, finding)?.health !== 'healthy',
  );
  return {
    impact: impactOf(evidence),
    loss: lossOf(evidence),
    checks,
    notes: notesOn(start.open, outcomes, evidence),
    findings: start.open,
    steps: plan(start, evidence),
    fallback:
      away.length > 0 && !evidence.lock
        ? { nodes: nodesOf(away), steps: planWithout(away, start, evidence) }
        : undefined,
  };
}

/** Plans for nodes that never come back. A run that needs one of them fails, so the plan must clear up after it. */
function planWithout(away: readonly Finding[], start: PlanState, evidence: ClusterEvidence): readonly RepairStep[] {
  const { unfinishedRun: run } = evidence;
  if (!run || away.every(({ node }) => canResumeWithout(run, node))) return plan({ ...start, givesUp: true }, evidence);
  const unfinishedRun = { ...run, setback: 'failed', absentNodes: [] } as const;
  const afterFailure: ClusterEvidence = { ...evidence, unfinishedRun };
  const { kept } = applyRules(RULES, votersOf(evidence.cluster.members), afterFailure);
  return plan({ ...startOf(kept, afterFailure), givesUp: true }, afterFailure);
}

const runCheck = (name: CheckName, evidence: ClusterEvidence): CheckOutput => CHECKS[name](evidence);

export function evidenceOf(situation: Situation, given: SiteInputs, nowMs: number): ClusterEvidence {
  const site = withActualPlatform(given, situation);
  const nodes = withoutFoundersData(withSplitOffData(situation), situation.loss);
  const cluster = situation.cluster ?? presumedCluster(nodes, situation);
  return {
    ...situation,
    nodes,
    cluster,
    isPresumed: !situation.cluster,
    site,
    nowMs: nowMs - ownClockOffset(nodes),
  };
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

/** Draws the conclusions from the findings of the rules, and returns the state from which the plan starts. */
function startOf(matches: readonly Match[], evidence: ClusterEvidence): PlanState {
  const { cluster, spares } = evidence;
  const found = matches.map(({ finding }) => finding);
  const isOverridden = matches.some(({ rule }) => rule.explains?.allBut);
  const open = isOverridden ? found : withSurvivor(found, evidence);
  const state = settleState({ cluster, open, spares, givesUp: false });
  // The planner's simulation also warns of the voters that there will be, which is not a finding yet.
  const has = (kind: FindingKind): boolean => open.some(finding => finding.kind === kind);
  const present = state.open.filter(({ kind }) => kind !== 'voters-few' || (has(kind) && !has('run-unfinished')));
  // The loss of quorum is unexplained if enough members are running and nothing visible prevents them from forming one.
  const couldServe = !cluster.linearizable && (state.cluster.linearizable || cluster.members.length === 0);
  const isUnexplained = couldServe && !open.some(({ kind }) => KINDS[kind].costsQuorum);
  const all = (isUnexplained ? [...present, whyNoQuorum(evidence)] : present).map(one => dated(one, evidence));
  const explained = withGuesses(all, evidence).map(one => withMentionedItems(one, evidence));
  return { ...state, cluster, open: withOperatorMistakes(explained, evidence) };
}

function dated(finding: Finding, { firstSeen }: ClusterEvidence): Finding {
  const seen = firstSeen?.find(({ kind, node }) => kind === finding.kind && node === finding.node);
  return { ...finding, sinceMs: seen?.atMs };
}

function whyNoQuorum(evidence: ClusterEvidence): Finding {
  const { cannotAsk, cluster } = evidence;
  const reinstalled = reinstalledControlPlane(evidence);
  if (reinstalled) return reinstalled;
  if (cannotAsk !== undefined || cluster.members.length === 0)
    return {
      kind: 'members-unknown',
      text: cannotAsk ?? 'no member of etcd answers, and no node has the data of one',
      note: 'Check that the hosts are those of the cluster, and that etcdctl works on them',
    };
  if (allFollowOneLeader(cluster)) return overloadFindings(evidence);
  const lines = examinedMembers(evidence).flatMap(({ node }) => [
    ...quotesFrom(node),
    ...differencesOf(node, evidence),
  ]);
  return { ...NO_LEADER, evidence: lines };
}
