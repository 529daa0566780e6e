// Helpers for reads that are allowed to fail. A cancellation or a defect of quorate is never swallowed.
import { Cancelled, Failure } from '../failure.ts';

/** Rethrows the error unless it is an ordinary failure, such as an unreachable host. */
export function rethrowUnlessFailure(error: unknown): asserts error is Failure {
  if (error instanceof Cancelled || !(error instanceof Failure)) throw error;
}

/** Returns the result of `read`, or undefined after an ordinary failure. */
export async function orNothing<T>(read: () => Promise<T>): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    rethrowUnlessFailure(error);
    return undefined;
  }
}

/** Like `orNothing`, for work that does not wait, such as the evaluation of an expression. */
export function unlessFailure<T>(compute: () => T): T | undefined {
  try {
    return compute();
  } catch (error) {
    rethrowUnlessFailure(error);
    return undefined;
  }
}
