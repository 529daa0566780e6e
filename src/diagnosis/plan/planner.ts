// Plans the repair of a cluster. It repeatedly picks the cheapest step that would not be refused and simulates its
// effect. No step removes what a cheaper one needs, so a destructive step is chosen only as a last resort.

import { type Advice, joinAdvice } from '../../core/commands/advice.ts';
import { offer } from '../../core/commands/choice.ts';
import { platformOf } from '../../platforms/registry.ts';
import { isAbsentNode } from '../checks/absent.ts';
import type { ClusterEvidence } from '../checks/check.ts';
import {
  actionFor,
  canWaitForQuorum,
  effectOf,
  type Finding,
  inOrder,
  mergeFindings,
  nodesOf,
  subjectsOf,
} from '../finding.ts';
import { isLastOpenCopy, MEMBERSHIP_CHANGES } from './membership.ts';
import { whyRefused } from './needs.ts';
import { rescueOpenDatabase } from './open-database.ts';
import type { Proposal, Remedy } from './remedy.ts';
import { REPAIRS } from './repairs.ts';
import { RESTORES } from './restore.ts';
import { afterResume, isAwaitedByResume, isRunSuperseded, withRestoreAtStake } from './resume.ts';
import { withRepairedNodes } from './simulated-nodes.ts';
import { blockersOf, isLost, memberOf, type PlanState, settleState, withoutFindings } from './state.ts';
import { updateEtcd } from './update.ts';
import { installationBefore } from './updater.ts';

export interface RepairStep extends Advice {
  readonly action: string;
  /** The command for this step. Absent if there is none, or if it depends on the result of an earlier step. */
  readonly command?: Finding['command'];
  /** The finding for which this step was chosen. */
  readonly finding: Finding;
  readonly cures: readonly Finding[];
  /** True if the plan ends here because a person has to decide how to continue. */
  readonly isLast?: true | undefined;
}

const REMEDIES: readonly Remedy[] = [...REPAIRS, rescueOpenDatabase, updateEtcd, ...MEMBERSHIP_CHANGES, ...RESTORES];

/** Returns the repair steps in order. The list ends with a manual step for each finding that no remedy can fix. */
export function plan(start: PlanState, evidence: ClusterEvidence): readonly RepairStep[] {
  const steps: RepairStep[] = [];
  let state = settleState(start);
  for (let next = cheapest(state, evidence); next; next = cheapest(state, evidence)) {
    const { finding, proposal } = next;
    const { action, note = aboutRestart(proposal, evidence), choices, run, command, cures, effect, isLast } = proposal;
    steps.push({ action, command: run ?? command, note, choices, finding, cures, isLast });
    if (isLast) return steps;
    const cured = withoutFindings(state, cures);
    state = withRepairedNodes(proposal, state, settleState(effect?.(cured) ?? cured), evidence);
  }
  const isMoot = ({ kind, isImplied }: Finding): boolean =>
    isImplied ?? (kind === 'run-unfinished' && (state.givesUp || isRunSuperseded(state, evidence)));
  const left = inOrder(state.open).filter(finding => !isMoot(finding));
  const all = [...steps, ...left.map(finding => unresolved(finding, state, evidence))];
  return state.cluster.linearizable
    ? all
    : all.toSorted((a, b) => Number(canWaitForQuorum(a.finding)) - Number(canWaitForQuorum(b.finding)));
}

/** Announces that the step interrupts a cluster that serves. */
function aboutRestart({ action, restartsVoters }: Proposal, { site, cluster }: ClusterEvidence): string | undefined {
  const { traits, starter } = platformOf(site.cluster);
  if (!restartsVoters || !traits.writes_settings || !cluster.linearizable) return undefined;
  return `${action}. ${starter} may then restart the other voters, so writes pause for some seconds`;
}

function cheapest(state: PlanState, evidence: ClusterEvidence): { finding: Finding; proposal: Proposal } | undefined {
  // A single control plane is often a deliberate choice, so everything else comes before adding to it.
  const isSingle = platformOf(evidence.site.cluster).traits.local_api_servers && evidence.cluster.members.length === 1;
  const waits = (finding: Finding): number =>
    Number((isSingle && finding.kind === 'voters-few') || (!state.cluster.linearizable && canWaitForQuorum(finding)));
  const urgent = state.open.filter(finding => isLastOpenCopy(finding, state, evidence));
  for (const finding of [...urgent, ...inOrder(state.open).toSorted((a, b) => waits(a) - waits(b))]) {
    const proposal = proposalsFor(finding, state, evidence).find(one => whyRefused(one, state, evidence) === undefined);
    if (proposal)
      return {
        finding,
        proposal: installationBefore(proposal, state, evidence) ?? withRestoreAtStake(proposal, state, evidence),
      };
  }
  return undefined;
}

function proposalsFor(finding: Finding, state: PlanState, evidence: ClusterEvidence): readonly Proposal[] {
  if (finding.kind === 'run-unfinished') return proposeResume(finding, state, evidence);
  const run = state.open.find(({ kind }) => kind === 'run-unfinished');
  const resume = run && isAwaitedByResume(finding, evidence) ? proposeResume(run, state, evidence) : [];
  if (resume.length > 0) return resume;
  const member = memberOf(state, finding);
  if (!member && isAbsentNode(finding, evidence)) return [bringBack(finding, state)];
  const isUnwanted = blockersOf(state, member?.id).some(({ kind }) => kind === 'voter-never-started');
  // Its node is not needed for its removal.
  if (isUnwanted && effectOf(finding) === 'away') return [];
  const isGivenUp = state.givesUp && (member ? isLost(state, member) : finding.kind === 'former-member-away');
  const remedies = REMEDIES.filter(one => one.cures.includes(finding.kind) && one.isAvailable?.(evidence) !== false);
  const isByHand = remedies.length === 0 || finding.command !== undefined || effectOf(finding) === 'away';
  // Once its fault is removed, a new voter can join, so the plan must not go on to remove it.
  if (isByHand && isUnwanted) return [{ ...byHand(finding, state), isLast: true }];
  if (isByHand && !isGivenUp) return [byHand(finding, state)];
  return remedies.flatMap(remedy => remedy.propose(finding, state, evidence) ?? []);
}

function proposeResume(run: Finding, state: PlanState, evidence: ClusterEvidence): readonly Proposal[] {
  if (run.command === undefined || isRunSuperseded(state, evidence)) return [];
  const step = byHand(run, state);
  const cures = [...step.cures, ...state.open.filter(finding => isAwaitedByResume(finding, evidence))];
  return [{ ...step, cures, continuesRun: true, effect: now => afterResume(now, evidence) }];
}

/** A node that an unfinished run has chosen is the first spare once it is back. */
function bringBack(finding: Finding, state: PlanState): Proposal {
  const step = byHand(finding, state);
  return { ...step, effect: now => ({ ...now, spares: [...new Set([...nodesOf(step.cures), ...now.spares])] }) };
}

function byHand(finding: Finding, { open }: PlanState): Proposal {
  const [whole = finding, cures = [finding]] =
    [...mergeFindings(inOrder(open))].find(([, parts]) => parts.includes(finding)) ?? [];
  const { command, note, choices, isLast } = whole;
  return { action: actionFor(finding.kind, subjectsOf(cures)), command, note, choices, cures, isLast };
}

function unresolved(finding: Finding, state: PlanState, evidence: ClusterEvidence): RepairStep {
  const [why] = proposalsFor(finding, state, evidence).flatMap(one => whyRefused(one, state, evidence) ?? []);
  const step = { action: actionFor(finding.kind, subjectsOf([finding])), finding, cures: [finding] };
  if (why === undefined) return { ...step, ...joinAdvice(finding) };
  const { note, choices } = joinAdvice(why);
  const refusal = { note: `No playbook can fix this now: ${note}`, choices };
  if (finding.kind !== 'run-unfinished') return { ...step, ...refusal };
  const onward = finding.command ? [offer('To finish it after that', finding.command)] : [];
  return { ...step, ...joinAdvice(refusal, { choices: onward }, finding) };
}
