// Plans the way to health. Of all steps that would not be refused, it always takes the one that costs least, and imagines its effect. No step
// takes away what a cheaper one needs, so a destructive step is reached only when nothing else is left.

import type { NextRun } from '../../core/commands/next-command.ts';
import type { ClusterEvidence } from '../checks/check.ts';
import { commandText } from '../commands.ts';
import { actionFor, effectOf, type Finding, inOrder, merged, nodesOf } from '../finding.ts';
import { sentence } from '../words.ts';
import { MEMBERSHIP_CHANGES } from './membership.ts';
import { whyRefused } from './needs.ts';
import type { Proposal, Remedy } from './remedy.ts';
import { REPAIRS } from './repairs.ts';
import { RESTORES } from './restore.ts';
import { isLost, memberOf, type PlanState, settled, without } from './state.ts';

export interface RepairStep {
  readonly action: string;
  /** Absent if there is nothing to type, or if it depends on the result of an earlier step. */
  readonly command?: string | undefined;
  /** The command as data, if it runs a shipped playbook. */
  readonly run?: NextRun | undefined;
  readonly hint?: string | undefined;
  /** The finding that it was chosen for. */
  readonly finding: Finding;
  readonly cures: readonly Finding[];
  /** A person has to decide how to go on. */
  readonly isLast?: true | undefined;
}

const REMEDIES: readonly Remedy[] = [...REPAIRS, ...MEMBERSHIP_CHANGES, ...RESTORES];

/** Ends with a step for a person for each finding that no remedy can cure. */
export function plan(start: PlanState, evidence: ClusterEvidence): readonly RepairStep[] {
  const steps: RepairStep[] = [];
  let state = settled(start);
  for (let next = cheapest(state, evidence); next; next = cheapest(state, evidence)) {
    const { finding, proposal } = next;
    const { action, hint, run, command, cures, effect, isLast } = proposal;
    const typed = run ?? command;
    const asData = typeof typed === 'object' ? typed : undefined;
    steps.push({ action, command: commandText(typed, evidence.site), run: asData, hint, finding, cures, isLast });
    if (isLast) return steps;
    const cured = without(state, cures);
    state = settled(effect?.(cured) ?? cured);
  }
  const left = inOrder(state.open).filter(({ isImplied }) => !isImplied);
  return [...steps, ...left.map(finding => unresolved(finding, state, evidence))];
}

function cheapest(state: PlanState, evidence: ClusterEvidence): { finding: Finding; proposal: Proposal } | undefined {
  for (const finding of inOrder(state.open)) {
    const proposal = proposalsFor(finding, state, evidence).find(one => whyRefused(one, state, evidence) === undefined);
    if (proposal) return { finding, proposal };
  }
  return undefined;
}

function proposalsFor(finding: Finding, state: PlanState, evidence: ClusterEvidence): readonly Proposal[] {
  const member = memberOf(state, finding);
  const isGivenUp = member !== undefined && state.givesUp && isLost(state, member);
  const remedies = REMEDIES.filter(one => one.cures.includes(finding.kind) && one.isAvailable?.(evidence) !== false);
  const isByHand = remedies.length === 0 || finding.command !== undefined || effectOf(finding) === 'away';
  if (isByHand && !isGivenUp) return [byHand(finding, state)];
  return remedies.flatMap(remedy => remedy.propose(finding, state, evidence) ?? []);
}

function byHand(finding: Finding, { open }: PlanState): Proposal {
  const [whole = finding, cures = [finding]] =
    [...merged(inOrder(open))].find(([, parts]) => parts.includes(finding)) ?? [];
  return { action: actionFor(finding.kind, nodesOf(cures)), command: whole.command, hint: whole.hint, cures };
}

function unresolved(finding: Finding, state: PlanState, evidence: ClusterEvidence): RepairStep {
  const [why] = proposalsFor(finding, state, evidence).flatMap(one => whyRefused(one, state, evidence) ?? []);
  const down = state.cluster.members.some(({ health }) => health !== 'healthy');
  const unmet =
    why ?? (down ? 'all members must serve first' : 'it needs a free node, and all members in the inventory');
  const hint = (why === undefined && finding.hint) || sentence(`no playbook can fix this now: ${unmet}`);
  return { action: actionFor(finding.kind, nodesOf([finding])), hint, finding, cures: [finding] };
}
