import { executionKey, isNamedIn, isShippedStep } from '../../../core/event.ts';
import { Failure } from '../../../core/failure.ts';
import type { RecordedResult, RecordedRun } from '../../../core/recorded-run.ts';
import { faultOf, isCatchable } from '../../interpreter/fault.ts';
import type { Answers } from '../../run-deps.ts';

const INCLUDES: ReadonlySet<string> = new Set(['include_tasks', 'include_role', 'include_procedure']);

/**
 * Returns the failed executions that `--assume-done` names. If a task was interrupted, is in doubt or is a reading
 * to keep, the option answers only that question. A shipped step is never taken on trust, because it finds out for itself
 * whether its work is done.
 */
export function executionsDoneByHand(run: RecordedRun | undefined, { assumeDone }: Answers): readonly RecordedResult[] {
  if (!run || !assumeDone?.length) return [];
  const { ended, interrupted, former = [], changes = [], readings = [] } = run;
  const latest = new Map([...former, ...ended].map(record => [executionKey(record.where), record]));
  const restored = new Set(ended);
  // A failure that was rescued comes up again only after `--from`.
  const isOpen = (record: RecordedResult): boolean =>
    hasFailedItself(record) && (record.status === 'failed' || (record.status === 'rescued' && !restored.has(record)));
  const failed = new Map(latest.entries().filter(([, record]) => isOpen(record)));
  const questions = [
    ...changes.filter(({ doubts }) => doubts),
    ...interrupted.filter(({ where, runsAgain }) => !runsAgain && !failed.has(executionKey(where))),
  ];
  const questioned = new Set([...questions.map(({ where }) => where), ...readings].map(({ task }) => task));
  return [...failed.values()]
    .filter(({ where }) => isNamedIn(assumeDone, where) && !questioned.has(where.task))
    .filter(({ where }) => !isShippedStep(where) && !INCLUDES.has(where.module));
}

/** False for a task that a guard has refused, or whose answer was lost. */
const hasFailedItself = ({ error }: RecordedResult): boolean =>
  error !== undefined && isCatchable(faultOf(new Failure(error.code, error.message)));
