import { executionKey } from '../../../core/event.ts';
import { isCompleted } from '../../../core/recorded-run.ts';
import { isMap } from '../../../core/value.ts';
import type { AttemptContext } from '../../interpreter/tasks/attempt-context.ts';
import type { Done } from '../../interpreter/tasks/result.ts';

/**
 * During a resume's recheck, returns the recorded result of an action with no observable state, such as a command or
 * restart. Later checks need the real result.
 */
export function completedAction({ runState, task: { module }, where, params, mode }: AttemptContext): Done | undefined {
  const record = runState.completed?.get(executionKey(where));
  if (!record || !isCompleted(record) || record.withheld || !isMap(record.result) || mode !== 'check') return undefined;
  const isAction =
    module.kind === 'act' ? !module.proves : module.kind === 'converge' && module.remembersState?.(params);
  if (!isAction) return undefined;
  return { kind: 'done', changed: record.status === 'changed', changes: record.changes, result: record.result };
}
