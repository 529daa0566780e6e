import { NOT_KEPT } from '../../../core/commands/placeholder.ts';
import type { RunResult } from '../../../core/event.ts';
import type { Json } from '../../../core/value.ts';
import { INPUT_FILES } from '../../journal/format.ts';
import { MASK } from '../../journal/masking/mask.ts';
import type { JournalContents } from '../../journal/read.ts';

/** A recorded run with a readable journal. The outcome `unfinished` means that the run was killed. */
export interface EarlierRun extends JournalContents {
  readonly run: string;
  readonly outcome: RunResult | 'running' | 'unfinished' | 'undone';
}

/**
 * The inputs that can occur in the advice of `status`. Other inputs may hold anything, so they stay out of the
 * evidence.
 */
const ADVISED_INPUT =
  /^(nodes?|id|from|to|replacement|boot|way|lost|snapshot|despite_\w+|extend|every|keep|\w+_dir|authority)$/;

/** Returns those of a run's inputs that `status` may show, as `-e` takes them. */
export function advisedInputs(inputs: Readonly<Record<string, unknown>>): ReadonlyMap<string, string> {
  const advised = Object.entries(inputs).filter(([name]) => ADVISED_INPUT.test(name));
  return new Map(advised.map(([name, value]) => [name, inputText(value)]));
}

/** Writes the value of an input in one line, with commas between the items of a list. */
export const inputText = (value: unknown): string =>
  [value]
    .flat()
    .map(item => (item && typeof item === 'object' ? JSON.stringify(item) : item))
    .join(',');

/** The earlier runs, newest first. A journal can be large, so each is read only on demand. */
export type EarlierRuns = AsyncIterable<EarlierRun> | Iterable<EarlierRun>;

/**
 * Returns the strings in a run's inputs that may be node names, whether given singly, in lists or separated by commas.
 */
export function nodesOf(run: EarlierRun): readonly string[] {
  return namesIn(Object.values(givenInputs(run)));
}

/** Returns the inputs that the user gave, as the run has understood them: a range of nodes is a list. */
export function givenInputs({ header, events }: JournalContents): Readonly<Record<string, unknown>> {
  const resolved = events.find(event => event.type === 'run-started')?.inputs;
  return Object.fromEntries(
    Object.entries(header.about.inputs).map(([name, value]) => [
      name,
      resolved?.[name] === MASK ? value : (resolved?.[name] ?? value),
    ]),
  );
}

/** Returns the inputs that the user gave, with no more values than the run has shown. */
export function listedInputs({ header, events }: JournalContents): Readonly<Record<string, Json>> {
  const shown = events.find(event => event.type === 'run-started')?.inputs ?? {};
  const hidden = Object.entries(shown).filter(
    ([name, value]) => name === INPUT_FILES || value === MASK || value === NOT_KEPT,
  );
  return { ...header.about.inputs, ...Object.fromEntries(hidden) };
}

/** Returns the names in an input, which may be a list or a string with commas. */
export function namesIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return value.split(',').map(name => name.trim());
  return Array.isArray(value) ? value.flatMap(one => namesIn(one)) : [];
}
