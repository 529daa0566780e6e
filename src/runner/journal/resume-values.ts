// Registered results, facts and digests may hold or betray any secret, and only a resume needs them. So they go to a
// second file, which is deleted once the run has finished. The journal's line says where in that file its part is.

import { isShippedStep, type StampedEnd } from '../../core/event.ts';
import { isMap, isRecord, type Json, type JsonMap, parseJson } from '../../core/value.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import type { Header } from './format.ts';
import type { JournalLine } from './growing-facts.ts';
import { withShortOutput } from './long-output.ts';

/** A line of the journal, and the fields that are stored apart from it. */
export interface SplitLine {
  readonly line: object;
  readonly values: object;
}

export const STATUS_FIELDS: ReadonlySet<string> = new Set(['changed', 'failed', 'skipped', 'unreachable', 'rc']);

export const statusFieldsOf = <T>(result: Readonly<Record<string, T>>): Record<string, T> =>
  Object.fromEntries(Object.entries(result).filter(([name]) => STATUS_FIELDS.has(name)));

export function splitHeader({ about: { variables, ...about }, ...header }: Header): SplitLine {
  return { line: { ...header, about }, values: withoutUndefined({ variables }) };
}

export function splitEvent(event: JournalLine): SplitLine {
  switch (event.type) {
    case 'ended': {
      const { resultForm, facts, factsForm, patches, digest, environmentDigests, outputDigest, ...ended } = event;
      const lasting = lastingResult(event);
      const result = lasting === event.result ? undefined : event.result;
      return {
        line: { ...ended, result: lasting },
        values: withoutUndefined({
          result,
          resultForm,
          facts,
          factsForm,
          patches,
          digest,
          environmentDigests,
          outputDigest,
        }),
      };
    }
    case 'changing': {
      const { state, digest, ...line } = event;
      return { line, values: withoutUndefined({ state, digest }) };
    }
    case 'edits-accepted': {
      const { variables, tasks, ...line } = event;
      return { line, values: withoutUndefined({ variables, tasks }) };
    }
    case 'run-ended': {
      const { localFiles, ...line } = event;
      return { line, values: withoutUndefined({ localFiles }) };
    }
    default:
      return { line: event, values: {} };
  }
}

/** The report lists the snapshots that a run has taken or checked, and `quorate snapshots` their last checks. */
export const isAboutSnapshots = (module: string): boolean =>
  module.startsWith('etcd_snapshot') || module === 'etcd_test_restore';

/** Returns the part of a result that outlasts the run. The output of a failure does, because it was shown. */
function lastingResult(event: StampedEnd): Json {
  const { where, result, facts, error } = event;
  if (!isMap(result) || Object.keys(result).every(name => STATUS_FIELDS.has(name))) return result;
  if (facts) return statusFieldsOf(result);
  if (isShippedStep(where) || isAboutSnapshots(where.module)) return result;
  const isWholeLoop = Array.isArray(result.results) && where.item === undefined;
  return error && !isWholeLoop ? withShortOutput(event).result : statusFieldsOf(result);
}

/** Reads a range of the file with the values. It returns less if the file is gone or shorter. */
export type ReadRange = (offset: number, length: number) => string;

/**
 * Completes a line of the journal with its values. A task whose values are missing, as after a power failure, counts
 * like one whose result was hidden.
 */
export function withValues({ valuesAt, ...line }: JsonMap, read: ReadRange): JsonMap {
  if (!Array.isArray(valuesAt)) return line;
  const stored = parseJson(read(Number(valuesAt[0]), Number(valuesAt[1])));
  // After a power failure, a later process may have written to the same place.
  if (!isRecord(stored) || stored.sequence !== line.sequence)
    return line.type === 'ended' ? { ...line, withheld: true } : line;
  return isRecord(line.about) ? { ...line, about: { ...line.about, ...stored } } : { ...line, ...stored };
}
