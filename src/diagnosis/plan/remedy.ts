import type { NextRun } from '../../core/commands/next-command.ts';
import type { MemberChange } from '../../etcd/model/quorum-impact.ts';
import type { ClusterEvidence } from '../checks/check.ts';
import type { Finding, FindingKind } from '../finding.ts';
import type { PlanState } from './state.ts';

/** One way to cure a finding in one state: what it needs, and what it achieves. */
export interface Proposal {
  /** For the list of steps: `start etcd on node003`. */
  readonly action: string;
  readonly hint?: string | undefined;
  /** A shipped playbook. Its own preconditions must hold. */
  readonly run?: NextRun | undefined;
  /** Any other command, or a playbook whose preconditions the planner cannot check. */
  readonly command?: NextRun | string | undefined;
  /** What it does to running members. The guard must not refuse that. */
  readonly change?: MemberChange;
  /** It may restart every voter, so nothing must keep one from coming back. */
  readonly restartsVoters?: true;
  readonly cures: readonly Finding[];
  /** Its effect besides the cure. */
  readonly effect?: (state: PlanState) => PlanState;
  /** Only a person can decide how to go on, so the plan ends here. */
  readonly isLast?: true;
}

export interface Remedy {
  readonly cures: readonly FindingKind[];
  /** If this is false, the findings are left to a person. Absent: true. */
  isAvailable?(evidence: ClusterEvidence): boolean;
  /** Undefined if it does not fit. */
  propose(finding: Finding, state: PlanState, evidence: ClusterEvidence): Proposal | undefined;
}
