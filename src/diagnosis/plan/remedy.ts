import type { Advice } from '../../core/commands/advice.ts';
import type { NextRun } from '../../core/commands/next-command.ts';
import type { MemberChange } from '../../etcd/model/quorum-impact.ts';
import type { ClusterEvidence } from '../checks/check.ts';
import type { Finding, FindingKind } from '../finding.ts';
import type { PlanState, Preparation } from './state.ts';

/** A proposed step that fixes a finding in a given state, with its preconditions and its effects. */
export interface Proposal extends Advice {
  /** The step's title in the plan, such as `start etcd on node003`. */
  readonly action: string;
  /** The shipped playbook that performs the step. The playbook's own preconditions must hold. */
  readonly run?: NextRun | undefined;
  /** The step's command, if it is a shell command or a playbook whose preconditions the planner cannot check. */
  readonly command?: NextRun | string | undefined;
  /** The playbook whose preconditions must hold, if `command` is absent or is not passed on as data. */
  readonly runToCheck?: NextRun | undefined;
  /** The step's effect on running members, which the guard must accept. */
  readonly change?: MemberChange | undefined;
  /** True if the step may restart every voter, so all of them must be able to start again. */
  readonly restartsVoters?: true;
  /** True if the step continues the unfinished run, so the nodes that it needs must be there. */
  readonly continuesRun?: true;
  readonly cures: readonly Finding[];
  /** Simulates the step's effects other than resolving its findings. */
  readonly effect?: (state: PlanState) => PlanState;
  /** True if the plan ends with this step, because a person has to decide how to continue. */
  readonly isLast?: true | undefined;
}

export interface Remedy {
  readonly cures: readonly FindingKind[];
  /**
   * Returns false if the remedy cannot be used, which leaves the findings to a person. By default, a remedy is
   * available.
   */
  isAvailable?(evidence: ClusterEvidence): boolean;
  /** Proposes a step that fixes the finding. Returns undefined if the remedy does not apply. */
  propose(finding: Finding, state: PlanState, evidence: ClusterEvidence): Proposal | undefined;
}

/** Proposes a step that cures nothing but makes a later one possible. Returns undefined if the plan has it already. */
export function prepare(
  what: Preparation,
  { prepared = [] }: PlanState,
  step: Omit<Proposal, 'cures'>,
): Proposal | undefined {
  if (prepared.includes(what)) return undefined;
  return { ...step, cures: [], effect: now => ({ ...now, prepared: [...prepared, what] }) };
}
