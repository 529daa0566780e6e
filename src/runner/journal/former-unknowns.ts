// Up to format 11, a task with `check_mode: true` left its result unknown even in a real run, and the tasks that used
// that result were passed over. A resume runs both in their places, and keeps the completed tasks after them.

import type { RecordedResult } from '../../core/recorded-run.ts';
import { isMap, UNKNOWN_TEXT } from '../../core/value.ts';

/** Returns a record whose unknown values a resume cannot mistake for real ones. */
export function withoutUnknowns(record: RecordedResult): RecordedResult {
  const { status, result, notMade } = record;
  if (!isMap(result)) return record;
  if (notMade) return Object.values(result).includes(UNKNOWN_TEXT) ? { ...record, mustRunAgain: true } : record;
  // The result of a loop follows from those of its items.
  const hasRun = status !== 'unknown' || ('changed' in result && !('results' in result));
  if (!hasRun) return { ...record, mustRunAgain: true };
  if (status !== 'unknown' && result.changed !== UNKNOWN_TEXT && result.failed !== UNKNOWN_TEXT) return record;

  // The task has run, and only its `changed_when`, `failed_when` or `until` could not be evaluated.
  const changed = status === 'unknown' ? result.changed !== false : status === 'changed';
  return { ...record, status: changed ? 'changed' : 'ok', result: { ...result, changed, failed: false } };
}
