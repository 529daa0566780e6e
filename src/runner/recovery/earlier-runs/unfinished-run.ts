import { withPlaceholder } from '../../../core/commands/placeholder.ts';
import type { StampedEvent } from '../../../core/event.ts';
import { describeLosses } from '../../../core/events/losses.ts';
import { PlanTracker } from '../../../core/events/plan-tracker.ts';
import type { Guard, MembershipRisk, MembershipView } from '../../../core/guard.ts';
import type { UnfinishedRun } from '../../../core/survey/unfinished-run.ts';
import { canContinue, lastReleaseFor } from '../../journal/can-continue.ts';
import { undoableBlocks } from '../../journal/undo-state.ts';
import { recordedWayBack } from '../way-back.ts';
import { advisedInputs, type EarlierRun, type EarlierRuns, givenInputs, nodesOf } from './earlier-run.ts';
import { hasReplacedData, isDeclined, stateOfRun } from './run-state.ts';

/** The number of earlier runs to search for one that changed members. */
const MAX_RUNS_SEARCHED = 10;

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
    const { events } = earlier;
    if ((await stateOfRun(earlier, later, now)) === 'halfway')
      return lacksOnlyApiServer(events.at(-1)) || isOutdated(events, now, drift)
        ? undefined
        : describeRun(earlier, now);
    if (later.push(earlier) === MAX_RUNS_SEARCHED) break;
  }
  return undefined;
}

function describeRun(earlier: EarlierRun, now: MembershipView | undefined): UnfinishedRun {
  const { run, header, events } = earlier;
  const { playbook, options } = header.about;
  const canUndo = canContinue(header) && undoableBlocks(events).length > 0;
  const given = givenInputs(earlier);
  const inputs = advisedInputs(given);
  const selections = [options.allow, options.limit, options.tags, options.skipTags].flatMap(words => words ?? []);
  const { secrets = [] } = events.findLast(event => event.type === 'edits-accepted') ?? header.about;
  const plan = new PlanTracker();
  for (const event of events) plan.update(event);
  return {
    run,
    playbook,
    nodes: nodesOf(earlier),
    canUndo: canUndo || undefined,
    needsVersion: canContinue(header) ? undefined : lastReleaseFor(header),
    inputs,
    placeholders: secrets.length > 0 ? secrets.map(withPlaceholder) : undefined,
    hasOtherOptions: inputs.size < Object.keys(given).length || selections.length > 0,
    setback: setbackOf(events, canUndo),
    wayBack: recordedWayBack(events, now),
    losses: describeLosses(plan.remaining) || undefined,
    hasReplacedData: hasReplacedData(events),
  };
}

/** True if the run has done all its tasks, and has lost an API server, which a resume would not bring back. */
const lacksOnlyApiServer = (end: StampedEvent | undefined): boolean =>
  end?.type === 'run-ended' && end.error?.code === 'api-server-lost';

function setbackOf(events: readonly StampedEvent[], canUndo: boolean): UnfinishedRun['setback'] {
  const sinceChange = events.slice(events.findLastIndex(({ type }) => type === 'changing') + 1);
  if (isDeclined(events)) return 'declined';
  const end = events.at(-1);
  if (canUndo || end?.type !== 'run-ended') return undefined;
  const before = events.filter(event => event.type === 'run-ended').at(-2);
  const hasFailedAlike = before !== undefined && before.error?.message === end.error?.message;
  if (!hasFailedAlike && !sinceChange.some(({ type }) => type === 'resumed')) return undefined;
  // Such a resume has not tried anything.
  if (end.outcome === 'interrupted' || end.outcome === 'locked' || end.error?.code === 'not-confirmed')
    return undefined;
  // A node that has not come up from its installation is as absent as one that is off.
  const failed = events.findLast(event => event.type === 'ended' && event.status === 'failed');
  const awaitsNode = failed?.type === 'ended' && failed.where.module === 'cmsh_device';
  return end.outcome === 'unreachable' || awaitsNode ? 'unreachable' : 'failed';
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
