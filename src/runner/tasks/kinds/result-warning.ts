import type { AttemptContext } from '../attempt-context.ts';

interface WarningModule<Result> {
  readonly warning?: (result: Result, on: string) => string | undefined;
}

/** Shows what a module has to say about the result of its change. */
export function warnOfResult<Result>(module: WarningModule<Result>, result: Result, attempt: AttemptContext): void {
  const message = attempt.task.noLog ? undefined : module.warning?.(result, attempt.where.on);
  if (message !== undefined) attempt.runState.emit({ type: 'warning', message });
}
