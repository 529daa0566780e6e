import { executionKey, type StampedEvent } from '../../../core/event.ts';
import type { Guard, MembershipRisk, MembershipView } from '../../../core/guard.ts';
import type { UnfinishedRun } from '../../../core/survey/unfinished-run.ts';
import { endsUndone, undoableBlocks } from '../../journal/undo-state.ts';
import { recordedWayBack } from '../way-back.ts';
import { advisedInputs, type EarlierRun, type EarlierRuns, givenInputs, nodesOf } from './earlier-run.ts';
import { findCompletingRun } from './repeated-run.ts';

/** The number of earlier runs to search for one that changed members. */
const RECENT = 10;

/**
 * Returns the latest run that changed etcd members, if it is unfinished and nobody has changed the members since (`now`,
 * if they can be read).
 */
export async function unfinishedRun(
  runs: EarlierRuns,
  now: MembershipView | undefined,
  drift: Guard['drift'],
): Promise<UnfinishedRun | undefined> {
  const later: EarlierRun[] = [];
  for await (const earlier of runs) {
    const { outcome, events } = earlier;
    const canUndo = undoableBlocks(events).length > 0;
    if (outcome !== 'running' && !hasStartedMember(earlier) && (canUndo || changedMembers(events))) {
      const isOver =
        outcome === 'done' ||
        isGivenUpRestore(earlier, later) ||
        (later.some(hasStartedMember) && !outlastsStart(events, now)) ||
        lacksOnlyApiServer(events.at(-1)) ||
        endsUndone(events.at(-1)) ||
        (await findCompletingRun(earlier, later));
      return isOver || isOutdated(events, now, drift) ? undefined : describeRun(earlier, canUndo, now);
    }
    if (later.push(earlier) === RECENT) break;
  }
  return undefined;
}

const hasStartedMember = ({ outcome, header }: EarlierRun): boolean =>
  outcome === 'done' && header.about.playbook === 'start-member';

/** To start a member neither finishes an addition nor gives it up. */
const outlastsStart = (events: readonly StampedEvent[], now: MembershipView | undefined): boolean =>
  now?.members.some(({ role }) => role === 'learner') || recordedWayBack(events, now)[0]?.playbook === 'remove-member';

const hasReplacedData = (events: readonly StampedEvent[]): boolean =>
  events.some(event => event.type === 'changing' && event.where.module === 'etcd_restore');

/** A restore is given up by starting the old cluster, or its API servers, again. */
function isGivenUpRestore({ header, events }: EarlierRun, later: readonly EarlierRun[]): boolean {
  if (header.about.playbook !== 'restore-cluster' || hasReplacedData(events)) return false;
  const starts = ['start-member', 'start-cluster', 'start-api-servers'];
  return later.some(run => run.outcome === 'done' && starts.includes(run.header.about.playbook));
}

function describeRun(earlier: EarlierRun, canUndo: boolean, now: MembershipView | undefined): UnfinishedRun {
  const { run, header, events } = earlier;
  const { playbook, options } = header.about;
  const given = givenInputs(earlier);
  const inputs = advisedInputs(given);
  const selections = [options.allow, options.limit, options.tags, options.skipTags].flatMap(words => words ?? []);
  return {
    run,
    playbook,
    nodes: nodesOf(earlier),
    canUndo: canUndo || undefined,
    inputs,
    hasOtherOptions: inputs.size < Object.keys(given).length || selections.length > 0,
    setback: setbackOf(events, canUndo),
    wayBack: recordedWayBack(events, now),
    hasReplacedData: hasReplacedData(events),
  };
}

/**
 * True if the run began a change that endangers a member. Only such changes have a `judged` event, and a `changing`
 * event follows only if they are made.
 */
export function changedMembers(events: readonly StampedEvent[]): boolean {
  const judged = new Set(events.flatMap(event => (event.type === 'judged' ? [executionKey(event.where)] : [])));
  return events.some(event => event.type === 'changing' && judged.has(executionKey(event.where)));
}

/** True if the run has done all its tasks, and has lost an API server, which a resume would not bring back. */
const lacksOnlyApiServer = (end: StampedEvent | undefined): boolean =>
  end?.type === 'run-ended' && end.error?.code === 'api-server-lost';

function setbackOf(events: readonly StampedEvent[], canUndo: boolean): UnfinishedRun['setback'] {
  const sinceChange = events.slice(events.findLastIndex(({ type }) => type === 'changing') + 1);
  const answer = sinceChange.findLast(({ type }) => type === 'declined' || type === 'confirmed');
  if (answer?.type === 'declined') return 'declined';
  const end = events.at(-1);
  if (canUndo || end?.type !== 'run-ended') return undefined;
  const before = events.filter(event => event.type === 'run-ended').at(-2);
  const hasFailedAlike = before !== undefined && before.error?.message === end.error?.message;
  if (!hasFailedAlike && !sinceChange.some(({ type }) => type === 'resumed')) return undefined;
  // Such a resume has not tried anything.
  if (end.outcome === 'interrupted' || end.outcome === 'locked' || end.error?.code === 'not-confirmed')
    return undefined;
  return end.outcome === 'unreachable' ? 'unreachable' : 'failed';
}

function isOutdated(events: readonly StampedEvent[], now: MembershipView | undefined, drift: Guard['drift']): boolean {
  const at = events.findLastIndex(event => event.type === 'membership');
  const seen = events[at];
  if (!now || seen?.type !== 'membership') return false;
  const since = events.slice(at).flatMap((event): MembershipRisk[] => {
    return event.type === 'judged' && event.verdict.risk.kind === 'membership' ? [event.verdict.risk] : [];
  });
  return drift({ view: seen.view, since }, now).length > 0;
}
