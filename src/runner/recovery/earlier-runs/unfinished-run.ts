import { executionKey, type StampedEvent } from '../../../core/event.ts';
import type { Guard, MembershipRisk, MembershipView } from '../../../core/guard.ts';
import { endsUndone, undoableBlocks } from '../../journal/undo-state.ts';
import { type EarlierRun, type EarlierRuns, nodesOf } from './earlier-run.ts';
import { findCompletingRun } from './repeated-run.ts';

/** The number of earlier runs to search for one that changed members. */
const RECENT = 10;

/**
 * Returns the latest run that changed etcd members, if it is unfinished and can be resumed or taken back. That
 * requires that nobody has changed the members since (`now`, if they can be read) and that no resume has failed without
 * any progress.
 */
export async function unfinishedRun(
  runs: EarlierRuns,
  now: MembershipView | undefined,
  drift: Guard['drift'],
): Promise<
  | { readonly run: string; readonly playbook: string; readonly nodes: readonly string[]; readonly canUndo?: true }
  | undefined
> {
  const later: EarlierRun[] = [];
  for await (const earlier of runs) {
    const { run, outcome, header, events } = earlier;
    const canUndo = undoableBlocks(events).length > 0;
    if (outcome !== 'running' && (canUndo || changedMembers(events))) {
      const isOver =
        outcome === 'done' ||
        lacksOnlyApiServer(events.at(-1)) ||
        endsUndone(events.at(-1)) ||
        (await findCompletingRun(earlier, later));
      if (isOver || (!canUndo && wasResumedInVain(events)) || isOutdated(events, now, drift)) return undefined;
      return { run, playbook: header.about.playbook, nodes: nodesOf(earlier), ...(canUndo && { canUndo }) };
    }
    if (later.push(earlier) === RECENT) break;
  }
  return undefined;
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

/** True if the last resume failed without changing anything, so that another one would fail too. */
function wasResumedInVain(events: readonly StampedEvent[]): boolean {
  const resumed = events.findLastIndex(event => event.type === 'resumed');
  const last = events.slice(resumed);
  const end = last.at(-1);
  const ended = end?.type === 'run-ended' && end.outcome !== 'interrupted';
  return resumed >= 0 && ended && !last.some(event => event.type === 'changing');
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
