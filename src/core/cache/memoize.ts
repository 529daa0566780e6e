/** Memoizes a function of one string. */
export function memoize<T>(compute: (key: string) => T): (key: string) => T {
  const known = new Map<string, T>();
  return key => known.getOrInsertComputed(key, compute);
}

/**
 * Memoizes a function by its object key, which must be immutable. This helps because a file that many playbooks include
 * has one syntax tree, but is analyzed for each of them.
 */
export function memoizeByObject<K extends object, T extends object | string>(compute: (key: K) => T): (key: K) => T {
  const known = new WeakMap<K, T>();
  return key => known.getOrInsertComputed(key, compute);
}
