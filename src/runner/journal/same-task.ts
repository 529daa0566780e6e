// After an edit, a position no longer identifies a task.

import { executionKey, type Where } from '../../core/event.ts';
import type { HasDigest, RecordedResult } from '../../core/recorded-run.ts';

type Recorded = Pick<RecordedResult, 'where' | 'digest'>;

/**
 * Returns the records that belong to an execution, wherever its task stands now: those with its name, or else those with
 * the digest of its parameters. A task without a name is called like its module.
 */
export function recordsOfTask<T extends Recorded>(
  records: readonly T[],
  where: Where,
  digestOf: () => HasDigest,
): readonly T[] {
  const key = executionKey(where);
  const alike = records.filter(record => executionKey({ ...record.where, task: where.task }) === key);
  const named = where.name === where.module ? [] : alike.filter(record => record.where.name === where.name);
  if (named.length > 0 || alike.length === 0) return named;
  const hasDigest = digestOf();
  return alike.filter(record => hasDigest(record.digest));
}
