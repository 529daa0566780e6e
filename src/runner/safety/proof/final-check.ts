// Compares each cluster that a run has changed with how the run found it. Exit code 0 rests on this.

import { type ClusterHosts, clusterKey } from '../../../core/cluster.ts';
import { Failure, Refused } from '../../../core/failure.ts';
import type { MembershipView } from '../../../core/guard.ts';
import type { Plan } from '../../../core/plan.ts';
import { AGAIN, pause, poll } from '../../../host/retry.ts';
import { CLUSTER_CHANGED } from '../../dry-run/confirm.ts';
import { needsConfirmation } from '../../dry-run/guarded-tasks.ts';
import { waiterOf } from '../../interpreter/run-context.ts';
import { describeLoss, isLower, mayLower, votersOf } from '../fault-tolerance.ts';
import type { MemberState } from '../member-record.ts';
import { clusterAt, hostOfViewMember, ownCluster, watchMembership } from '../membership.ts';
import type { SafetyState } from '../safety-state.ts';
import { healthyVoters } from './command-watch.ts';
import type { ClusterProof } from './proof-log.ts';
import { allowsVotersDown, examine, MEMBER_HARMED } from './prove-members.ts';

/** How long a cluster may take to recover after the last task, as from a restart by BCM. */
const SETTLE_MS = 15_000;
const POLL_MS = 1_000;
const QUORUM_LOST = 'quorum-lost';
const HINT = 'to see the cause and the next command: quorate status';

/**
 * Throws Failure `fault-tolerance-lost` if a cluster tolerates fewer failures or can no longer be read, and
 * `cluster-harmed` if it has a new alarm, refuses writes, or has lost connections. Throws `Refused` if it is another
 * cluster, or has membership changes that the run did not make.
 */
export async function checkFinalState(plan: Plan, safety: SafetyState): Promise<void> {
  if (safety.halted(false) || safety.failedHosts.size > 0) return;
  const { proofs, members } = safety;
  const own = ownCluster(safety);
  const isPlanned = needsConfirmation(plan);
  const changed = proofs.clusters.map(({ access }) => clusterAt(access, safety));
  const isOwnChanged = changed.some(({ access }) => clusterKey(access) === clusterKey(own.access));
  const isOwnAffected = isPlanned || members.harmedVoters.length > 0;
  for (const cluster of isOwnAffected && !isOwnChanged ? [own, ...changed] : changed)
    await compareVoters(plan, cluster, isPlanned && clusterKey(cluster.access) === clusterKey(own.access), safety);
  for (const proof of proofs.clusters) await compareChecks(proof, safety);
  if (isPlanned) refuseDrift(own, safety);
}

/** `isJustRead` is true if the run has read the members for its summary. */
async function compareVoters(
  plan: Plan,
  cluster: ClusterHosts,
  isJustRead: boolean,
  safety: SafetyState,
): Promise<void> {
  const { clock } = safety.deps;
  const expected = safety.history.at(cluster.access);
  const before = expected?.first;
  if (!before && !isJustRead) {
    const message = 'etcd could not be read before the changes on its hosts, so their effect on it was not checked';
    safety.emit({ type: 'warning', message });
  }
  if (!before) return;
  const isWorse = (view: MembershipView | undefined): boolean => {
    if (hasQuorum(before) && !hasQuorum(view) && !isAcceptedOutage(before, safety)) return true;
    const isLoss = view ? isLower(view, before) : hasQuorum(before);
    return isLoss && !mayLower(plan) && !isAcceptedLoss(before, view, safety);
  };
  const deadlineMs = clock.now() + SETTLE_MS;
  let after = isJustRead ? expected.latest : await watchMembership(safety, cluster);
  while (isWorse(after) && clock.now() < deadlineMs) {
    await pause(waiterOf(safety), POLL_MS);
    after = await watchMembership(safety, cluster);
  }
  if (!isWorse(after)) return;
  const loss = after
    ? `the run has lowered ${describeLoss(before, after)}`
    : 'the cluster has no quorum, or cannot be read';
  const lacksAllow = hasQuorum(before) && !hasQuorum(after) && !isAcceptedOutage(before, safety);
  const hint = lacksAllow ? `${HINT}. A run that is meant to stop the cluster needs --allow ${QUORUM_LOST}` : HINT;
  throw new Failure('fault-tolerance-lost', `all tasks are done, but ${loss}`, { hint });
}

const hasQuorum = (view: MembershipView | undefined): boolean =>
  view !== undefined && view.quorumStatus.spareVoters >= 0;

/** Returns the healthy voters that the run has not left in one of these states. */
function votersExcept(states: readonly MemberState[], view: MembershipView, { members, connections }: SafetyState) {
  const healthy = votersOf(view).filter(({ health }) => health === 'healthy');
  return healthy.filter(
    voter => !states.includes(members.stateOf(voter.id, hostOfViewMember(connections, voter) ?? voter.name)),
  );
}

/**
 * True if the user has accepted that the cluster ends without a quorum. Only `--allow quorum-lost` does that, in this
 * process or in the one whose guard let the majority be stopped.
 */
function isAcceptedOutage(before: MembershipView, safety: SafetyState): boolean {
  return (
    safety.consent.allows(QUORUM_LOST) || votersExcept(['stopped'], before, safety).length < before.quorumStatus.quorum
  );
}

/** True if the user has confirmed or allowed the loss of each voter that is missing. */
function isAcceptedLoss(before: MembershipView, after: MembershipView | undefined, safety: SafetyState): boolean {
  if (safety.consent.allows(MEMBER_HARMED)) return true;
  const expected = votersExcept(allowsVotersDown(safety) ? ['stopped', 'harmed'] : ['stopped'], before, safety);
  if (!after) return expected.length < before.quorumStatus.quorum;
  return expected.length < healthyVoters(before).size && expected.every(({ id }) => healthyVoters(after).has(id));
}

/** Compares the alarms and the writes, and the connections if a member is still unproven. */
async function compareChecks(proof: ClusterProof, safety: SafetyState): Promise<void> {
  if (proof.isEmpty || safety.consent.allows(MEMBER_HARMED)) return;
  const { clock } = safety.deps;
  const deadlineMs = clock.now() + SETTLE_MS;
  const [worse] = await poll(waiterOf(safety), POLL_MS, async () => {
    // The voters were compared already, so a cluster without quorum is one whose loss was accepted.
    const checks =
      (await examine(proof, { connections: safety.members.touchedIn(proof.access).size > 0 }, safety)) ?? [];
    const found = proof.worseAmong(checks).filter(({ kind }) => kind !== 'serves');
    return found.some(({ kind }) => kind !== 'alarm') && clock.now() < deadlineMs ? AGAIN : found;
  });
  if (worse)
    throw new Failure('cluster-harmed', `all tasks are done, but ${worse.why}, unlike before the run`, { hint: HINT });
}

function refuseDrift({ access }: ClusterHosts, { history, consent, deps }: SafetyState): void {
  const drift = history.at(access)?.first ? (history.at(access)?.memberDifferences ?? []) : [];
  if (drift.length === 0 || consent.allows(CLUSTER_CHANGED)) return;
  const message = `all tasks are done, but the cluster has changed since the run's last change: ${drift.join('; ')}`;
  throw new Refused(message, HINT, [], [deps.suggestions.status]);
}
