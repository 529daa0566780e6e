/** True for `QUORATE_SWEEPS=all`, with which a sweep leaves out no combination. */
export const exhaustive = process.env.QUORATE_SWEEPS === 'all';

/** True in `npm run e2e:full`, which runs the combinations that take too long for `npm test` and `.ci/run`. */
export const full = exhaustive || process.env.QUORATE_E2E !== undefined;

/** Chooses the size of a sweep for this run. */
export function sweepSize<T>(sizes: { readonly ci: T; readonly full: T; readonly exhaustive: T }): T {
  if (exhaustive) return sizes.exhaustive;
  return full ? sizes.full : sizes.ci;
}
