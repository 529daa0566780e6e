import { isShippedStep } from '../../../core/event.ts';
import type { Task } from '../../../core/plan.ts';
import { isCompleted, type RecordedResult, type RecordedRun } from '../../../core/recorded-run.ts';

const hasStarted = ({ changes }: RecordedResult): boolean => changes.some(({ after }) => after === 'started');

/**
 * True for a shipped step that starts etcd, if the run has ended before its next change. The process may have failed
 * since, so a resume checks the step again. Otherwise it would wait for a member that nothing starts.
 */
export function isUnverifiedStart(
  record: RecordedResult,
  { module, args }: Task,
  run: RecordedRun | undefined,
): boolean {
  if (!isShippedStep(record.where) || module.kind !== 'converge' || !isCompleted(record)) return false;
  const isStart = hasStarted(record) || args.entries?.some(([name]) => name === 'started');
  if (!isStart || run?.history?.at(-1)?.type !== 'run-ended' || run.interrupted.length > 0) return false;
  const later = run.ended.slice(run.ended.indexOf(record)).filter(({ where }) => where.task !== record.where.task);
  return later.every(one => one.status !== 'changed' || hasStarted(one));
}
