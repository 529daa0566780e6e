import { executionKey, type StampedEvent } from '../../core/event.ts';
import type { MembershipRisk, MembershipView } from '../../core/guard.ts';
import type { UnfinishedRun } from '../../diagnosis/situation.ts';
import { drift } from '../../etcd/guards/drift.ts';
import { listRecordedRuns, readableJournal } from './recorded-runs.ts';

/** The number of earlier runs to search for one that changed members. */
const RECENT = 10;

/**
 * Returns the latest run that changed or stopped etcd members, if it is unfinished and a resume can complete it. That
 * requires that nobody has changed the members since (`now`, if they can be read) and that no resume has failed without
 * any progress.
 */
export async function unfinishedRun(
  state: string,
  now: MembershipView | undefined,
): Promise<UnfinishedRun | undefined> {
  for (const { run, outcome, playbook } of (await listRecordedRuns(state)).slice(0, RECENT)) {
    if (outcome === 'running' || outcome === 'unreadable') continue;
    const journal = await readableJournal(state, run);
    if (!journal || !changedMembers(journal.events)) continue;
    const { header, events } = journal;
    if (outcome === 'done' || wasResumedInVain(events) || isOutdated(events, now)) return undefined;
    return { run, playbook, nodes: Object.values(header.about.inputs).flatMap(value => namesIn(value)) };
  }
  return undefined;
}

/** Only changes that can cost a member are judged, and `changing` follows only if they are made. */
export function changedMembers(events: readonly StampedEvent[]): boolean {
  const judged = new Set(events.flatMap(event => (event.type === 'judged' ? [executionKey(event.where)] : [])));
  return events.some(event => event.type === 'changing' && judged.has(executionKey(event.where)));
}

/** The last resume failed without changing anything, so another one would fail too. */
function wasResumedInVain(events: readonly StampedEvent[]): boolean {
  const resumed = events.findLastIndex(event => event.type === 'resumed');
  const last = events.slice(resumed);
  const end = last.at(-1);
  const ended = end?.type === 'run-ended' && end.outcome !== 'interrupted';
  return resumed >= 0 && ended && !last.some(event => event.type === 'changing');
}

function isOutdated(events: readonly StampedEvent[], now: MembershipView | undefined): boolean {
  const at = events.findLastIndex(event => event.type === 'membership');
  const seen = events[at];
  if (!now || seen?.type !== 'membership') return false;
  const since = events.slice(at).flatMap((event): MembershipRisk[] => {
    return event.type === 'judged' && event.verdict.risk.kind === 'membership' ? [event.verdict.risk] : [];
  });
  return drift({ view: seen.view, since }, now).length > 0;
}

/** Inputs can name nodes individually, in lists, or separated by commas. */
export function namesIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return value.split(',').map(name => name.trim());
  return Array.isArray(value) ? value.flatMap(one => namesIn(one)) : [];
}
