import type { AttemptContext } from '../attempt-context.ts';

interface WarningModule<Result> {
  readonly warning?: (result: Result, on: string) => string | undefined;
}

/** Emits the module's warning about its result, if it has one. */
export function warnOfResult<Result>(module: WarningModule<Result>, result: Result, attempt: AttemptContext): void {
  const message = attempt.task.noLog ? undefined : module.warning?.(result, attempt.where.on);
  if (message !== undefined) attempt.pass.emit({ type: 'warning', message });
}
