/** Makes each property that may be undefined optional, and removes undefined from its type. */
type Defined<T> = { readonly [K in keyof T as undefined extends T[K] ? never : K]: T[K] } & {
  readonly [K in keyof T as undefined extends T[K] ? K : never]?: Exclude<T[K], undefined>;
};

/** The object without its undefined values. */
export function defined<T extends object>(object: T): Defined<T> {
  // Each task calls this several times, and `Object.entries` takes three times as long.
  const rest: { [key: string]: unknown } = {};
  for (const key in object) if (object[key] !== undefined) rest[key] = object[key];
  return rest as Defined<T>;
}
