/** Returns the result of `read`, or undefined after any error. Use it only if the reason does not matter. */
export function orUndefined<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
