interface Cache<K, T> {
  get(key: K): T | undefined;
  set(key: K, value: T): unknown;
}

/** Returns the value that the map has for the key. If it has none, computes and stores it first. */
export function getOrInsert<K, T>(map: Cache<K, T>, key: K, compute: () => NoInfer<T>): T {
  const value = map.get(key) ?? compute();
  map.set(key, value);
  return value;
}

/** Memoizes a function of one string. */
export function memoize<T>(compute: (key: string) => T): (key: string) => T {
  const known = new Map<string, T>();
  return key => getOrInsert(known, key, () => compute(key));
}

/**
 * Memoizes a function by its object key, which must be immutable. This helps because a file that many playbooks include
 * has one syntax tree, but is analyzed for each of them.
 */
export function memoizeByObject<K extends object, T extends object | string>(compute: (key: K) => T): (key: K) => T {
  const known = new WeakMap<K, T>();
  return key => getOrInsert(known, key, () => compute(key));
}
