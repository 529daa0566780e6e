// Fits an unfinished run into a plan.

import { votersOf } from '../../etcd/model/cluster.ts';
import { type ClusterEvidence, labelOf } from '../checks/check.ts';
import { effectOf, type Finding } from '../finding.ts';
import {
  addsMember,
  canResumeWithout,
  futureMembers,
  isReinstalling,
  isRestore,
  leavingMembers,
} from '../unfinished-run.ts';
import type { Proposal } from './remedy.ts';
import { offerRestore } from './restore.ts';
import { memberOf, type PlanState, withVoters } from './state.ts';

/** Explains why the unfinished run could not be continued in this state. */
export function whyNotContinued(state: PlanState, evidence: ClusterEvidence): string | undefined {
  const { unfinishedRun: run, unfitSpares } = evidence;
  if (!run || run.canUndo) return undefined;
  const isInTheWay = (finding: Finding): boolean => {
    if (finding.kind === 'api-server-missing') return true;
    const effect = effectOf(finding);
    if (effect === undefined || memberOf(state, finding)?.health === 'healthy') return false;
    if (effect === 'away') return !canResumeWithout(run, finding.node);
    // The member was started on the wiped disk, so the run has passed over its copy.
    if (effect === 'lost' && isReinstalling(run, finding.node)) return true;
    // An addition puts its own nodes in order, but needs all other voters.
    return addsMember(run) && !run.nodes.includes(finding.node ?? '');
  };
  // A node that the run reinstalls is not checked before that.
  const joining = futureMembers(run).filter(node => !isReinstalling(run, node));
  return state.open.find(isInTheWay)?.text ?? joining.map(node => unfitSpares?.get(node)).find(Boolean);
}

/** Simulates the end of an addition, so that the plan does not add other nodes in the place of those that it adds. */
export function afterResume(state: PlanState, { unfinishedRun: run }: ClusterEvidence): PlanState {
  if (!run || !addsMember(run)) return state;
  const hasYetToRemove = state.cluster.members.some(({ node = '' }) => leavingMembers(run).includes(node));
  const isVoter = (node: string): boolean => votersOf(state.cluster.members).some(voter => labelOf(voter) === node);
  const joining = futureMembers(run).filter(node => !isVoter(node));
  return hasYetToRemove ? state : withVoters(state, joining);
}

/**
 * True if the finding is about an installation that the unfinished run has begun. Its resume waits for the node, and
 * the installer may need its confirmation, so nobody must wait before that.
 */
export const isAwaitedByResume = ({ kind, node }: Finding, { unfinishedRun: run }: ClusterEvidence): boolean =>
  (kind === 'node-starting' || kind === 'installer-waits') && isReinstalling(run, node);

/** True if the plan has changed the members, which ends an unfinished run. */
export function isRunSuperseded({ cluster }: PlanState, evidence: ClusterEvidence): boolean {
  const [planned, found] = [cluster, evidence.cluster].map(({ members }) =>
    members.map(({ id, role }) => `${id} ${role}`).toSorted(),
  );
  return String(planned) !== String(found);
}

/** Adds to a start of the members that it gives up a half-done restore, and how to finish that instead. */
export function withRestoreAtStake(proposal: Proposal, state: PlanState, evidence: ClusterEvidence): Proposal {
  const { unfinishedRun: run, cluster } = evidence;
  const startsCluster = proposal.run?.playbook === 'start-member' && !cluster.linearizable;
  if (!run || !isRestore(run) || run.hasReplacedData || !startsCluster) return proposal;
  const snapshot = run.inputs?.get('snapshot') ?? 'FILE';
  const finish = offerRestore('You can finish the restore instead', snapshot, state, evidence);
  const advice = { note: 'A start brings the old data back', choices: [finish] };
  const cures = state.open.filter(({ kind }) => kind === 'run-unfinished');
  if (state.givesUp && cures.length > 0) return { action: 'decide whether to finish the restore', ...advice, cures };
  const action = `${proposal.action} with the old data, which gives up the restore`;
  return { ...proposal, action, ...advice, cures: [...proposal.cures, ...cures] };
}
