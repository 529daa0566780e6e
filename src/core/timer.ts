/**
 * The abort reason for a wait that is no longer needed. Without a reason, each `abort` creates an error with a stack
 * trace.
 */
export const NOT_NEEDED = 'no longer needed';

/** The longest delay of `setTimeout`, 24.8 days. It treats a longer one as one millisecond. */
const MAX_DELAY_MS = 2 ** 31 - 1;

/**
 * Calls `action` after `ms`, without an upper limit. Returns a function that cancels it. Use this instead of
 * `setTimeout`.
 */
export function after(ms: number, action: () => void): () => void {
  const wait = (restMs: number): NodeJS.Timeout =>
    restMs > MAX_DELAY_MS
      ? setTimeout(() => {
          timer = wait(restMs - MAX_DELAY_MS);
        }, MAX_DELAY_MS)
      : setTimeout(action, restMs);
  let timer = wait(ms);
  return () => clearTimeout(timer);
}

/** Like `after`, but only for short delays, and the timer does not keep the process alive. */
export function afterInBackground(ms: number, action: () => void): () => void {
  const timer = setTimeout(action, ms).unref();
  return () => clearTimeout(timer);
}
