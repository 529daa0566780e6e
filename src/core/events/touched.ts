import { isWithin } from '../units/paths.ts';

/**
 * The absolute paths, or the name of the unit, on which a task works. Undefined if it may read or change anything on its
 * host.
 */
export type Touched = readonly string[] | undefined;

/** False if both are known, and neither has a path or a unit that the other has or contains. */
export function mayOverlap(a: Touched, b: Touched): boolean {
  return !a || !b || a.some(one => b.some(other => isWithin(one, other) || isWithin(other, one)));
}
