/**
 * Suppresses the unhandled rejection of work that starts early and may never be awaited. Such work is cancelled when
 * the command ends.
 */
export function inBackground<T>(work: Promise<T>): Promise<T> {
  work.catch(() => undefined);
  return work;
}
