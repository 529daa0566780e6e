// Narrows the list of runs to those that an administrator is looking for.
import { basename } from 'node:path';
import { readableJournal } from './recorded-runs.ts';
import { type RecordedRunSummary, runSummaries } from './run-summaries.ts';

export interface RunFilter {
  /** The name of a shipped playbook, or of a file with or without its folder and ending. */
  readonly playbook?: string;
  readonly node?: string;
  /** Words of the note, in any case. */
  readonly note?: string;
  /** The beginning of the first day, in ms. */
  readonly since?: number;
  /** The beginning of the last day, in ms. */
  readonly until?: number;
}

const DAY_MS = 24 * 60 * 60_000;

const nameOf = (playbook: string): string => basename(playbook).replace(/\.ya?ml$/, '');

/** Yields the runs that match all parts of the filter, newest first. */
export async function* findRuns(state: string, filter: RunFilter): AsyncGenerator<RecordedRunSummary> {
  const { playbook, node, note, since = 0, until = Number.POSITIVE_INFINITY } = filter;
  for await (const summary of runSummaries(state)) {
    if (summary.begunAtMs < since) return;
    if (summary.begunAtMs >= until + DAY_MS) continue;
    if (playbook !== undefined && nameOf(summary.playbook) !== nameOf(playbook)) continue;
    if (note !== undefined && !summary.note?.toLowerCase().includes(note.toLowerCase())) continue;
    if (node === undefined || (await concernsNode(state, summary, node))) yield summary;
  }
}

/** A run may change a node that its command does not name, as a rolling restart does. */
async function concernsNode(state: string, { run, nodes }: RecordedRunSummary, node: string): Promise<boolean> {
  if (nodes.includes(node)) return true;
  const { events = [] } = (await readableJournal(state, run)) ?? {};
  return events.some(event => {
    if (event.type === 'changing') return event.where.on === node;
    const risk = event.type === 'judged' && event.verdict.kind !== 'refused' ? event.verdict.risk : undefined;
    return risk?.kind === 'service' && risk.hosts.includes(node);
  });
}
