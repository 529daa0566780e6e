// Decides how far a recorded run is finished. `resume`, `undo`, `status`, `runs prune` and the boot ID all use this.
import { resolve } from 'node:path';
import { executionKey, type StampedEvent } from '../../../core/event.ts';
import type { MembershipView } from '../../../core/guard.ts';
import type { JournalContents } from '../../journal/read.ts';
import { endsUndone, undoableBlocks } from '../../journal/undo-state.ts';
import { recordedWayBack } from '../way-back.ts';
import { type EarlierRun, type EarlierRuns, nodesOf } from './earlier-run.ts';
import { correctsRun, repeatsRun } from './repeated-run.ts';

/** The states, in their order of precedence. */
const RUN_STATES = [
  'running',
  // It has succeeded, or `quorate undo` has taken it back.
  'finished',
  // It has failed, and has taken its changes back by itself.
  'taken back',
  // A later run has done the same work, perhaps with a corrected input.
  'completed later',
  // Nobody has confirmed it and it has changed nothing, but a later run has changed its cluster.
  'obsolete',
  // It has stopped halfway, and a later run has made a voter of one of its nodes.
  'taken over',
  // It has stopped halfway, and a later run has changed the members in another way.
  'superseded',
  // It has changed members, or has changes in effect that it can take back.
  'halfway',
  // It has stopped before any such change.
  'pending',
] as const;

export type RunState = (typeof RUN_STATES)[number];

/** Returns the state if the outcome alone decides it, so that a list of runs need not read their journals. */
export function stateByOutcome(outcome: EarlierRun['outcome'] | 'unreadable'): RunState | undefined {
  if (outcome === 'running') return 'running';
  return outcome === 'done' || outcome === 'undone' ? 'finished' : undefined;
}

/** `runs` has the newest run first. `now` has the present members, if the caller has read them. */
export async function stateOfRun(run: EarlierRun, runs: EarlierRuns, now?: MembershipView): Promise<RunState> {
  const decided = stateByOutcome(run.outcome);
  if (decided) return decided;
  if (endsUndone(run.events.at(-1))) return 'taken back';
  const baseState = hasLeftChanges(run) ? 'halfway' : 'pending';
  const states = new Set<RunState | undefined>();
  for await (const later of runs) {
    if (later.run === run.run) break;
    if (completesRun(later, run)) return 'completed later';
    if (baseState === 'halfway') states.add(stateAfter(later, run, now));
    else if (makesObsolete(later, run)) states.add('obsolete');
  }
  return RUN_STATES.find(state => states.has(state)) ?? baseState;
}

/**
 * True if the later run has left nothing of this one to resume. Other inputs may have been another job, so they settle
 * no run that has changed members or can be taken back.
 */
export const completesRun = (later: JournalContents, run: JournalContents): boolean =>
  repeatsRun(later, run) || (correctsRun(later, run) && !hasLeftChanges(run));

/**
 * True if the last answer was no, or if the run was interrupted before its plan was confirmed, which also counts as
 * declining.
 */
export function isDeclined(events: readonly StampedEvent[]): boolean {
  const decision = events.findLast(({ type }) => type === 'declined' || type === 'confirmed' || type === 'changing');
  if (decision) return decision.type === 'declined';
  const wasInterrupted = events.some(event => event.type === 'run-ended' && event.outcome === 'interrupted');
  return wasInterrupted && !events.some(({ type }) => type === 'play-started');
}

/**
 * True if the run began a change that endangers a member. Only such changes have a `judged` event, and a `changing`
 * event follows only if they are made.
 */
export function changedMembers(events: readonly StampedEvent[]): boolean {
  const judged = new Set(events.flatMap(event => (event.type === 'judged' ? [executionKey(event.where)] : [])));
  return events.some(event => event.type === 'changing' && judged.has(executionKey(event.where)));
}

export const hasReplacedData = (events: readonly StampedEvent[]): boolean =>
  events.some(event => event.type === 'changing' && event.where.module === 'etcd_restore');

const hasLeftChanges = ({ events }: JournalContents): boolean =>
  changedMembers(events) || undoableBlocks(events).length > 0;

/** Returns the state in which a later run leaves one that has stopped halfway, if it has any effect on that. */
function stateAfter(later: EarlierRun, run: EarlierRun, now: MembershipView | undefined): RunState | undefined {
  if (later.outcome === 'running') return undefined;
  if (later.outcome === 'done') {
    const { playbook } = later.header.about;
    // A restore is given up by starting the old cluster, or its API servers, again.
    const canGiveUp = run.header.about.playbook === 'restore-cluster' && !hasReplacedData(run.events);
    if (canGiveUp && ['start-member', 'start-cluster', 'start-api-servers'].includes(playbook)) return 'superseded';
    if (playbook === 'start-member') return outlastsStart(run, now) ? undefined : 'superseded';
    if (later.events.some(makesVoter) && nodesOf(later).some(node => nodesOf(run).includes(node))) return 'taken over';
  }
  return hasLeftChanges(later) ? 'superseded' : undefined;
}

/** True if the run has left an addition half done, which `start-member` neither finishes nor cancels. */
const outlastsStart = ({ events }: EarlierRun, now: MembershipView | undefined): boolean =>
  now?.members.some(({ role }) => role === 'learner') || recordedWayBack(events, now)[0]?.playbook === 'remove-member';

function makesVoter(event: StampedEvent): boolean {
  const risk = event.type === 'judged' ? event.verdict.risk : undefined;
  return risk?.kind === 'membership' && (risk.change === 'promote' || risk.change === 'add-voter');
}

function makesObsolete(later: EarlierRun, run: EarlierRun): boolean {
  if (run.events.some(({ type }) => type === 'confirmed' || type === 'changing')) return false;
  const hasStartedMember = later.events.some(event => event.type === 'changing' && event.starts && !event.mayStop);
  return (hasStartedMember || changedMembers(later.events)) && !clustersOf(later).isDisjointFrom(clustersOf(run));
}

/** Identifies a run's cluster by its IDs, and also by how it was selected, because a restore gives it another ID. */
function clustersOf({ header: { about }, events }: EarlierRun): ReadonlySet<string> {
  const ids = events.flatMap(event => (event.type === 'membership' ? event.view.clusterId : []));
  if (ids.length === 0 && !events.some(({ type }) => type === 'dry-run')) return new Set();
  const inventory = about.options.inventory && resolve(about.cwd, String(about.options.inventory));
  return new Set([...ids, JSON.stringify([inventory, about.inputs.etcd_cluster ?? ''])]);
}
