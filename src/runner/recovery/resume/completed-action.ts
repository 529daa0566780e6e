import { executionKey } from '../../../core/event.ts';
import { isCompleted, type RecordedResult } from '../../../core/recorded-run.ts';
import type { Attempt } from '../../interpreter/parts.ts';

/** Returns the record of a completed action whose effect cannot be observed, such as a command or a restart. */
export function findCompletedAction(
  completed: ReadonlyMap<string, RecordedResult>,
  { task: { module }, where, params }: Attempt,
): RecordedResult | undefined {
  const record = completed.get(executionKey(where));
  if (!record || !isCompleted(record) || record.withheld) return undefined;
  const isAction =
    module.kind === 'act' ? !module.proves : module.kind === 'converge' && module.remembersState?.(params);
  return isAction ? record : undefined;
}
