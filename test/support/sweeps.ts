// The sizes of a `*.sweep.test.ts`: the step `slow` runs a sample of its cases, and `npm run sweeps` many more.
import { test } from 'vitest';

/** True for `QUORATE_SWEEPS=all`, with which a sweep leaves out no combination. */
export const exhaustive = process.env.QUORATE_SWEEPS === 'all';

/** True in `npm run sweeps`, which runs the combinations that take too long for `npm test` and `.ci/run`. */
export const isWideSweep = process.env.QUORATE_SWEEPS !== undefined;

/** A test that is the same at every size of its sweep. `npm run sweeps` leaves it to the step `slow`. */
export const fixedTest = test.skipIf(isWideSweep);

/** Chooses the size of a sweep for this run. */
export function sweepSize<T>(sizes: { readonly ci: T; readonly wide: T; readonly exhaustive: T }): T {
  if (exhaustive) return sizes.exhaustive;
  return isWideSweep ? sizes.wide : sizes.ci;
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
  return sweepSize({ ci: sample, wide: cases.filter(one => !sample.includes(one)), exhaustive: cases });
}
