import { Cancelled, Failure } from '../../core/failure.ts';

/** Evidence that can't be had is a gap in the report, not its end. */
export async function orNothing<T>(read: () => Promise<T>): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    if (error instanceof Cancelled || !(error instanceof Failure)) throw error;
    return undefined;
  }
}

/** For work that begins early, and whose result may turn out not to be needed: it is cancelled when the command ends. */
export function inBackground<T>(work: Promise<T>): Promise<T> {
  work.catch(() => undefined);
  return work;
}
