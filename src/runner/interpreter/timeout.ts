import { Cancelled, Failure } from '../../core/failure.ts';
import type { Clock } from '../../core/host.ts';
import { NOT_NEEDED } from '../../core/timer.ts';
import type { Json } from '../../core/value.ts';

/** The work was ended at its time limit. A module that gives up waiting by itself throws a plain `Failure`. */
export class TimedOut extends Failure {}

/** Limits the time of some work, which must stop when `signal` fires. */
export interface Timeout {
  readonly signal: AbortSignal;
  /** Converts an error thrown by the work to Failure `timed-out` if the time limit has expired. */
  explain(error: unknown): unknown;
  /** Stops the timer. Call it in a `finally`. */
  end(): Promise<void>;
}

/**
 * Starts a timeout, or just forwards `signal` if `limitMs` is undefined. `result` is attached to the timeout failure.
 */
export function startTimeout(
  limitMs: number | undefined,
  clock: Clock,
  signal: AbortSignal,
  result: { readonly [key: string]: Json } = {},
): Timeout {
  if (limitMs === undefined) return { signal, explain: error => error, end: async () => {} };
  const over = new AbortController();
  const ended = new AbortController();
  const alarm = clock.sleep(limitMs, ended.signal).then(
    () => over.abort(),
    () => {},
  );
  return {
    signal: AbortSignal.any([signal, over.signal]),
    explain: error =>
      over.signal.aborted && !signal.aborted && error instanceof Cancelled
        ? new TimedOut('timed-out', `it did not finish within the task's timeout of ${limitMs / 1000} s`, {
            cause: error,
            result,
          })
        : error,
    end: async () => {
      ended.abort(NOT_NEEDED);
      await alarm;
    },
  };
}
