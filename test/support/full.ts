// `npm run sweeps` runs each `*.slow.test.ts` that imports `full`, `sweepSize` or `shareOf` itself.

/** True for `QUORATE_SWEEPS=all`, with which a sweep leaves out no combination. */
export const exhaustive = process.env.QUORATE_SWEEPS === 'all';

/** True in `npm run sweeps`, which runs the combinations that take too long for `npm test` and `.ci/run`. */
export const full = process.env.QUORATE_SWEEPS !== undefined;

/** Chooses the size of a sweep for this run. */
export function sweepSize<T>(sizes: { readonly ci: T; readonly full: T; readonly exhaustive: T }): T {
  if (exhaustive) return sizes.exhaustive;
  return full ? sizes.full : sizes.ci;
}

/**
 * Divides a sweep: `.ci/run` takes one case in `every`, and `npm run sweeps` the others. Sweeps over the same cases take
 * different ones if they have consecutive values of `turn`.
 */
export function shareOf<T>(
  cases: readonly T[],
  { every, turn }: { readonly every: number; readonly turn: number },
): readonly T[] {
  const sample = cases.filter((_, at) => (at + turn) % every === 0);
  return sweepSize({ ci: sample, full: cases.filter(one => !sample.includes(one)), exhaustive: cases });
}
