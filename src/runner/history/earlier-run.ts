import type { RunResult } from '../../core/event.ts';
import type { JournalContents } from '../journal/read.ts';

/** A recorded run with a readable journal. `unfinished`: it was killed. */
export interface EarlierRun extends JournalContents {
  readonly run: string;
  readonly outcome: RunResult | 'running' | 'unfinished';
}

/** Newest first. A journal can be large, so each is read only when it is asked for. */
export type EarlierRuns = AsyncIterable<EarlierRun>;

/** The names of nodes that the inputs of a run may contain: individually, in lists, or separated by commas. */
export function nodesOf({ header }: EarlierRun): readonly string[] {
  return namesIn(Object.values(header.about.inputs));
}

function namesIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return value.split(',').map(name => name.trim());
  return Array.isArray(value) ? value.flatMap(one => namesIn(one)) : [];
}
