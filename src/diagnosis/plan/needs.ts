import type { Advice } from '../../core/commands/advice.ts';
import { type Choice, runIn } from '../../core/commands/choice.ts';
import { isProcedure, refusalOf } from '../../etcd/model/preconditions/procedures.ts';
import { inputsOf, type UnmetPrecondition } from '../../etcd/model/preconditions/situation.ts';
import { nodesNeeding, workOf } from '../../etcd/model/preconditions/work.ts';
import { assessChange } from '../../etcd/model/quorum-impact.ts';
import { USUAL_PLATFORM, whyUnsupported } from '../../platforms/registry.ts';
import type { ClusterEvidence } from '../checks/check.ts';
import { describeUnread } from '../facts.ts';
import { effectOf } from '../finding.ts';
import type { ClusterFact, HostFact } from '../situation.ts';
import type { Proposal } from './remedy.ts';
import { whyNotContinued } from './resume.ts';
import { simulatedState } from './simulated-nodes.ts';
import { memberOf, type PlanState } from './state.ts';

/** Explains why the playbook or the guard would refuse a step in the given state, or why the step would do harm. */
export function whyRefused(
  proposal: Proposal,
  state: PlanState,
  evidence: ClusterEvidence,
): Advice | string | undefined {
  return (
    byMissingFacts(proposal, evidence) ??
    byPlaybook(proposal, state, evidence) ??
    (proposal.continuesRun && whyNotContinued(state, evidence)) ??
    byGuard(proposal, state) ??
    byRestart(proposal, state)
  );
}

const GIVING_UP = ['remove-member', 'replace-failed-member', 'cancel-add', 'restore-cluster'];

/** Any of these facts could show that a member or its data need not be given up. */
const DECISIVE: readonly (ClusterFact | HostFact)[] = [
  ...(['cluster', 'storedCluster', 'strangers', 'undecided', 'lastHosts', 'hashes', 'dispute', 'metrics'] as const),
  ...(['sightings', 'settledMs', 'loss', 'identity', 'backups', 'survivorSnapshots', 'unfinishedRun', 'lock'] as const),
  ...(['machine', 'settings', 'unit', 'data', 'role', 'status', 'revision', 'database', 'clockOffsetMs'] as const),
  ...(['isSlow', 'loginProblem', 'deviceStatus', 'silentHosts', 'stoppedForBackup', 'spares', 'cannotAsk'] as const),
];

function byMissingFacts({ run, runToCheck }: Proposal, evidence: ClusterEvidence): string | undefined {
  if (!GIVING_UP.includes((run ?? runToCheck)?.playbook ?? '')) return undefined;
  return describeUnread(DECISIVE, evidence);
}

/** Returns the reason why the playbook would refuse the step, using the playbook's own preconditions. */
function byPlaybook(proposal: Proposal, state: PlanState, evidence: ClusterEvidence): Advice | string | undefined {
  const run = proposal.run ?? proposal.runToCheck;
  if (!run || !isProcedure(run.playbook)) return undefined;
  const unsupported = whyUnsupported(run.playbook, evidence.site.cluster?.platform ?? USUAL_PLATFORM);
  if (unsupported !== undefined) return unsupported;
  const inputs = inputsOf(run);
  const situation = simulatedState(state, evidence);
  const refusal = refusalOf(run.playbook, inputs, situation);
  if (refusal) return withRemedy(refusal);
  const joining = nodesNeeding(workOf(run.playbook, inputs, situation), 'promote');
  return joining.map(node => evidence.unfitSpares?.get(node)).find(Boolean);
}

/** These remedies give up no voter, so they can be passed on without the planner's own checks. */
const HARMLESS = ['cancel-add', 'set-options', 'update-peer-url'];

function withRemedy({ reason, choices }: UnmetPrecondition): Advice {
  const isHarmless = ({ command }: Choice): boolean => HARMLESS.includes(runIn(command)?.playbook ?? '');
  return { note: reason, choices: choices.slice(0, 1).filter(isHarmless) };
}

function byGuard({ change, run }: Proposal, { cluster }: PlanState): string | undefined {
  if (!change) return undefined;
  // Every shipped playbook takes a snapshot first.
  const { kind, reason } = assessChange(cluster.members, change, { snapshotFresh: true });
  if (!cluster.linearizable) return 'there is no quorum';
  if (kind === 'refused') return `the guard would refuse it (${reason})`;
  const touchesHealthy = cluster.members.some(
    ({ id, health }) => 'ids' in change && change.ids.includes(id) && health === 'healthy',
  );
  const alarms = cluster.alarms.filter(
    alarm => change.kind === 'add-learner' || (touchesHealthy && alarm.kind !== 'NOSPACE'),
  );
  return alarms.length > 0 && !run?.allow?.includes('alarm') ? `the alarm ${alarms[0]?.kind} is active` : undefined;
}

/**
 * Refuses a step that restarts the voters if a running member would not start again. That member must be repaired
 * first.
 */
function byRestart({ restartsVoters, cures }: Proposal, state: PlanState): string | undefined {
  const threats = state.open.filter(finding => effectOf(finding) !== undefined || finding.kind === 'data-deleted');
  const threat = threats.find(finding => !cures.includes(finding) && memberOf(state, finding)?.health === 'healthy');
  return restartsVoters && threat ? `it restarts the voters, but ${threat.text}` : undefined;
}
