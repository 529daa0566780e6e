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
  /** Holds the timer until the returned function is called. */
  hold(): () => void;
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
  if (limitMs === undefined) return { signal, explain: error => error, hold: () => () => {}, end: async () => {} };
  const expiry = new AbortController();
  const startTimer = (ms: number) => {
    const ended = new AbortController();
    const alarm = clock.sleep(ms, ended.signal).then(
      () => expiry.abort(),
      () => {},
    );
    return { ended, alarm, dueMs: clock.now() + ms };
  };
  let timer = startTimer(limitMs);
  let leftMs = limitMs;
  const holds = new Set<symbol>();
  const hold = () => {
    if (holds.size === 0) leftMs = Math.max(0, timer.dueMs - clock.now());
    timer.ended.abort(NOT_NEEDED);
    const token = Symbol();
    holds.add(token);
    return (): void => {
      if (holds.delete(token) && holds.size === 0) timer = startTimer(leftMs);
    };
  };
  return {
    signal: AbortSignal.any([signal, expiry.signal]),
    explain: error =>
      expiry.signal.aborted && !signal.aborted && error instanceof Cancelled
        ? new TimedOut('timed-out', `it did not finish within the task's timeout of ${limitMs / 1000} s`, {
            cause: error,
            result,
          })
        : error,
    hold,
    end: async () => {
      hold();
      await timer.alarm;
    },
  };
}
