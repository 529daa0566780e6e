/** Why a wait is ended that is no longer needed. Without a reason, each `abort` creates an error with its stack. */
export const NOT_NEEDED = 'no longer needed';

/** The longest delay of `setTimeout`, 24.8 days. It treats a longer one as one millisecond. */
const LONGEST_MS = 2 ** 31 - 1;

/**
 * Calls `action` after `ms`, without an upper limit. Returns a function that cancels it. Use this instead of
 * `setTimeout`.
 */
export function after(ms: number, action: () => void): () => void {
  const wait = (restMs: number): NodeJS.Timeout =>
    restMs > LONGEST_MS
      ? setTimeout(() => {
          timer = wait(restMs - LONGEST_MS);
        }, LONGEST_MS)
      : setTimeout(action, restMs);
  let timer = wait(ms);
  return () => clearTimeout(timer);
}

/** The same for a short time, without keeping the process alive. */
export function afterInBackground(ms: number, action: () => void): () => void {
  const timer = setTimeout(action, ms).unref();
  return () => clearTimeout(timer);
}
