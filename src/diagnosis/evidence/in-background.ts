/** For work that begins early, and whose result may turn out not to be needed: it is cancelled when the command ends. */
export function inBackground<T>(work: Promise<T>): Promise<T> {
  work.catch(() => undefined);
  return work;
}
