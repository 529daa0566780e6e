import type { RunResult } from '../../../core/event.ts';
import type { JournalContents } from '../../journal/read.ts';

/** A recorded run with a readable journal. The outcome `unfinished` means that the run was killed. */
export interface EarlierRun extends JournalContents {
  readonly run: string;
  readonly outcome: RunResult | 'running' | 'unfinished' | 'undone';
}

/** The earlier runs, newest first. A journal can be large, so each is read only on demand. */
export type EarlierRuns = AsyncIterable<EarlierRun>;

/**
 * Returns the strings in a run's inputs that may be node names, whether given singly, in lists or separated by commas.
 */
export function nodesOf({ header }: EarlierRun): readonly string[] {
  return namesIn(Object.values(header.about.inputs));
}

function namesIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return value.split(',').map(name => name.trim());
  return Array.isArray(value) ? value.flatMap(one => namesIn(one)) : [];
}
