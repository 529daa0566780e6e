// A recorded result shows what was done, but not that the next change is still right. If somebody else has changed the
// cluster, a resumed run continues only with changes that a fresh run would make too.

import { type Choice, ONLY_STATUS, runAgain } from '../../../core/commands/choice.ts';
import { type EndedEvent, executionKey, isPartOf, itemsOf, type RunEvent, type Where } from '../../../core/event.ts';
import { Refused } from '../../../core/failure.ts';
import { hostsOf, type Plan } from '../../../core/plan.ts';
import { isCompleted } from '../../../core/recorded-run.ts';
import { choicesToUndo, describeHalfDone, findHalfDone } from '../../../core/survey/half-done.ts';
import { CLUSTER_CHANGED } from '../../dry-run/confirm.ts';
import type { DryRunState } from '../../dry-run/dry-run-state.ts';
import { needsConfirmation } from '../../dry-run/guarded-tasks.ts';
import { runPlays } from '../../interpreter/steps/run-plays.ts';
import { clusterAt, readAndRecordMembership, targetCluster } from '../../safety/membership.ts';
import type { SafetyState } from '../../safety/safety-state.ts';
import type { Assemble } from '../pass-parts.ts';
import { compareData, isRestorePending } from './compare-data.ts';

/** The result of running the playbook from the beginning, in check mode, against the current cluster. */
interface NewRun {
  readonly dryRun: DryRunState;
  readonly ended: readonly EndedEvent[];
  /** The commands that only read, which this pass runs instead of assuming them. */
  readonly reads: readonly Where[];
}

/**
 * Compares each cluster's current state with what earlier processes saw. The run's own cluster has just been read, and
 * `wasSeen` is true if an earlier process read it too.
 */
export async function findDifferences(plan: Plan, safety: SafetyState, wasSeen: boolean): Promise<readonly string[]> {
  const { deps, history } = safety;
  if (!deps.recordedRun) return [];
  const unread = history.clusters.filter(({ access }) => !history.lastReading(access));
  for (const { access } of unread) await readAndRecordMembership(safety, clusterAt(access, safety));
  const lacksBaseline = !wasSeen && needsConfirmation(plan) && history.clusters.length > 0 && hasRecordedAllow(safety);
  const differences = lacksBaseline
    ? ['a change cannot be ruled out, because the run was interrupted before it had read the cluster']
    : history.differences;
  reportDifferences(differences, safety);
  return differences;
}

const hasRecordedAllow = ({ deps }: SafetyState): boolean => (deps.recordedRun?.allowed?.length ?? 0) > 0;

/** Reports outside changes and drops the run's original `--allow`, which was given for a different state. */
function reportDifferences(differences: readonly string[], safety: SafetyState): void {
  if (differences.length === 0) return;
  safety.consent.allowed = safety.deps.options.allow ?? [];
  safety.emit({ type: 'cluster-changed', differences });
}

/**
 * Makes the run's checks again if the cluster has changed, or if a restore is still to come and newer data may exist.
 * `remaining` is the dry run of the remaining tasks. Throws `Refused` if the checks no longer hold.
 */
export async function recheck(
  plan: Plan,
  safety: SafetyState,
  { remaining, differences: found }: { readonly remaining: DryRunState; readonly differences: readonly string[] },
  assemble: Assemble,
): Promise<void> {
  if (!safety.deps.recordedRun) return;
  const restores = isRestorePending(plan, remaining, safety);
  if (found.length === 0 && !restores) return;
  const liveRevision = restores ? await readLiveRevision(safety) : 0;
  const newRun = await dryRunFromStart(plan, safety, assemble);
  if (safety.halted(false)) return;
  const data = restores ? compareData(plan, newRun.ended, liveRevision, safety) : undefined;
  const further = [...(data?.differences ?? []), ...doubtsAboutCluster(newRun)];
  reportDifferences(further, safety);
  const differences = [...found, ...further];
  if (differences.length === 0) return;
  const objection = objectionOf(newRun, remaining, safety);
  if (objection && !safety.consent.allows(CLUSTER_CHANGED)) throw refusal(differences, objection, safety);
  safety.emit({ type: 'rechecked', holds: objection === undefined, ...(data && { revision: data.revision }) });
}

/**
 * Reports competing clusters as a difference. If the right one cannot be determined, none is read, which must not look
 * like "nothing has changed".
 */
function doubtsAboutCluster({ ended }: NewRun): readonly string[] {
  return ended.some(({ error }) => error?.code === 'wrong-cluster') ? ['the hosts have more than one cluster'] : [];
}

/**
 * Reads the cluster's current revision. It first releases the killed process's lock, because it would otherwise be
 * unknown whether the revision includes that lock's expiry.
 */
async function readLiveRevision(safety: SafetyState): Promise<number> {
  const cluster = targetCluster(safety);
  const view = safety.history.at(cluster.access)?.latest;
  if (!view || view.quorumStatus.spareVoters < 0) return view?.revision ?? 0;
  await safety.locks.freeEarlier();
  return (await readAndRecordMembership(safety, cluster))?.revision ?? 0;
}

async function dryRunFromStart(
  plan: Plan,
  { deps, connections, history }: SafetyState,
  assemble: Assemble,
): Promise<NewRun> {
  const { recordedRun, ...asNew } = deps;
  const ended: EndedEvent[] = [];
  const reads: Where[] = [];
  const emit = (event: RunEvent) => {
    if (event.type === 'task-started') deps.emit({ type: 'dry-run', at: [event.name, ...event.within].join(', ') });
    if (event.type === 'ended') ended.push(event);
    if (event.type === 'changing') reads.push(event.where);
  };
  const repeated = history.changes.some(({ risks }) => risks.length > 0);
  const kind = { name: 'recheck', predicts: true, completed: recordedRun?.ended ?? [] } as const;
  const { pass, dryRun } = assemble({ ...asNew, repeated }, { kind, hosts: hostsOf(plan), connections, emit });
  await runPlays(plan, pass);
  return { dryRun, ended, reads };
}

interface Objection {
  readonly reason: string;
  /** True if a fresh run of the playbook would succeed. */
  readonly canRunAgain: boolean;
}

/** Returns the reason why the remaining changes must not be made, or undefined if a fresh run would make them too. */
function objectionOf(
  { dryRun: newRun, ended, reads }: NewRun,
  remaining: DryRunState,
  { deps }: SafetyState,
): Objection | undefined {
  const completed = deps.recordedRun?.ended.filter(isCompleted) ?? [];
  const failed = ended.find(({ status }) => status === 'failed' || status === 'unreachable');
  const failure = failed && {
    reason: `“${failed.where.name}” fails now: ${failed.error?.message}`,
    canRunAgain: false,
  };
  // Object only if the failing task had completed before. A pending task does its own check when reached.
  if (failed && completed.some(({ where }) => where.task === failed.where.task)) return failure;
  const wanted = new Set([...newRun.assumedAt, ...reads].map(executionKey));
  const undecided = ended.filter(({ status }) => status === 'unknown').map(({ where }) => where);
  const isUndecided = ({ task, host }: Where) =>
    undecided.some(other => other.host === host && isPartOf(task, other.task));
  const unwanted = remaining.assumedAt.find(where => !wanted.has(executionKey(where)) && !isUndecided(where));
  if (unwanted) return failure ?? { reason: `a new run would leave out “${unwanted.name}”`, canRunAgain: true };
  const undone = newRun.plannedChanges.find(
    ({ task, within, verdict }) =>
      verdict.risk.kind === 'membership' &&
      completed.some(({ where }) => where.task === task && itemsOf(where).join() === within.join()),
  );
  return undone && { reason: `“${undone.name}” would have to be done again`, canRunAgain: true };
}

function refusal(differences: readonly string[], { reason, canRunAgain }: Objection, safety: SafetyState): Refused {
  const { deps, history } = safety;
  const halfDone = findHalfDone(history.changes, history.at(deps.clusters[0].access)?.latest, safety.connections)
    // After changes by others, the cluster may depend on a voter that the run has added.
    .filter(({ playbook }) => playbook !== 'remove-member');
  const anew = canRunAgain ? [{ ...runAgain(), purpose: 'To decide on the cluster as it is now' }] : [];
  const back = choicesToUndo(halfDone).map((choice): Choice => ({ ...choice, replacesRun: true }));
  return new Refused(
    `the cluster has changed since the run was interrupted: ${differences.join('; ')}. The run is not resumed, because ${reason}`,
    { note: describeHalfDone(halfDone), choices: [...anew, ...back, ONLY_STATUS] },
  );
}
