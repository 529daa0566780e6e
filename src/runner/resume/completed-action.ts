import { executionKey } from '../../core/event.ts';
import { isCompleted } from '../../core/recorded-run.ts';
import { isMap } from '../../core/value.ts';
import type { AttemptContext } from '../tasks/attempt-context.ts';
import type { Done } from '../tasks/result.ts';

/**
 * While a resume makes its checks again: the recorded result of an action that leaves no state to look at, such as a command
 * or a restart. Were it merely assumed, the checks after it could not be made.
 */
export function completedAction({ runState, task: { module }, where, params, mode }: AttemptContext): Done | undefined {
  const record = runState.completed?.get(executionKey(where));
  if (!record || !isCompleted(record) || record.withheld || !isMap(record.result) || mode !== 'check') return undefined;
  const isAction =
    module.kind === 'act' ? !module.proves : module.kind === 'converge' && module.remembersState?.(params);
  if (!isAction) return undefined;
  return { kind: 'done', changed: record.status === 'changed', changes: record.changes, result: record.result };
}
