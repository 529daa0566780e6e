import { Failure, Refused } from '../../core/failure.ts';
import type { MembershipView } from '../../core/guard.ts';
import type { Plan } from '../../core/plan.ts';
import { hostOfMember } from '../../core/survey/placement.ts';
import { stepThatStops } from '../dry-run/interruptions.ts';
import { REVERTED_STOP } from '../dry-run/refusal.ts';
import { leftStopped, possibleStarts } from '../dry-run/stopped-hosts.ts';
import { votersOf } from './life-cycle/cluster-record.ts';
import type { ListedMember } from './life-cycle/member.ts';
import { memberOn, readMembership } from './membership.ts';
import type { SafetyState } from './safety-state.ts';

/**
 * Before the first change: throws Failure `fault-tolerance-lost` if the planned changes would lower the fault tolerance
 * although no play declares this. `safety` is that of the dry run.
 */
export async function checkPlannedFaultTolerance(
  plan: Plan,
  safety: SafetyState,
  before?: MembershipView,
): Promise<void> {
  if (!before || !safety.dryRun.hasJudgedChanges || safety.halted(false) || safety.failedHosts.size > 0) return;
  // The guard's refusal is more precise: it names the rule and how to accept the risk.
  if (safety.dryRun.plannedChanges.some(({ verdict }) => verdict.kind === 'refused')) return;
  if (mayLowerFaultTolerance(plan)) return await refuseRevertedStop(safety);
  const after = await readMembership(safety, safety.dryRun.assumed);
  if (!after || !hasLowerFaultTolerance(after, before)) return;
  const starts = possibleStarts(safety.dryRun.effects);
  if (starts.length > 0) {
    safety.dryRun.assumeReturns(starts);
    return await checkPlannedFaultTolerance(plan, safety, before);
  }
  await refuseRevertedStop(safety);
  const predict = ({ id, peerUrl }: ListedMember, isVoter: boolean): string => {
    if (!isVoter) return 'would no longer be a voter';
    if (before.members.some(member => member.id === id && member.health !== 'healthy')) return 'is down';
    const step = stepThatStops(hostOfMember(safety.connections, id, [peerUrl]) ?? '', safety.dryRun.plannedChanges);
    return step === undefined ? 'would not be running' : `would stay stopped after step ${step}`;
  };
  throw new Failure('fault-tolerance-lost', `the run would lower ${describeLoss(before, after, predict)}`, {
    note: 'the playbook remove-member takes a member out; a playbook that is meant to lower the fault tolerance declares `lowers_fault_tolerance: true`',
  });
}

/** Refuses a plan that is meant to leave a member stopped, if the platform would start that member again. */
async function refuseRevertedStop(safety: SafetyState): Promise<void> {
  const { dryRun, revertedStops } = safety;
  const hosts = leftStopped(dryRun.effects).filter(host => revertedStops.open.has(host));
  if (hosts.length === 0 || safety.consent.allows(REVERTED_STOP)) return;
  const after = await readMembership(safety, dryRun.assumed);
  const stop = revertedStops.open.get(hosts.find(host => after && memberOn(host, after, safety)) ?? '');
  if (stop) throw new Refused(`${stop.reason} (${REVERTED_STOP})`, { note: stop.advice }, [REVERTED_STOP]);
}

export const mayLowerFaultTolerance = ({ plays }: Plan): boolean =>
  plays.some(play => play.lowersFaultTolerance === true);

export const hasLowerFaultTolerance = (after: MembershipView, before: MembershipView): boolean =>
  after.quorumStatus.spareVoters < before.quorumStatus.spareVoters;

/**
 * Describes the loss, for example "the fault tolerance from 1 to 0: node001 is no longer a voter, node002 does not
 * answer".
 */
export function describeLoss(before: MembershipView, after: MembershipView, describe = describeMissing): string {
  const tolerance = ({ quorumStatus: { spareVoters } }: MembershipView) =>
    spareVoters < 0 ? 'none (no quorum)' : `${spareVoters}`;
  const joined = votersOf(after).filter(voter => !votersOf(before).some(old => isSameVoter(old, voter)));
  const missing = [...votersOf(before), ...joined].flatMap(voter => {
    const now = votersOf(after).find(other => isSameVoter(voter, other));
    if (now?.health === 'healthy') return [];
    return [`${voter.name || voter.id} ${describe(voter, now !== undefined)}`];
  });
  const why = missing.length === 0 ? '' : `: ${missing.join(', ')}`;
  return `the fault tolerance from ${tolerance(before)} to ${tolerance(after)}${why}`;
}

const describeMissing = (_: ListedMember, isVoter: boolean): string =>
  isVoter ? 'does not answer' : 'is no longer a voter';

const isSameVoter = (a: ListedMember, b: ListedMember): boolean =>
  a.id === b.id || (a.name !== '' && a.name === b.name);
