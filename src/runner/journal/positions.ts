// Reads the position of a task, such as `p0.t3.a0`, to find out in which part of the playbook it stands.

import type { Where } from '../../core/event.ts';

type Task = Pick<Where, 'task'>;

export const playNumber = ({ task }: Task): number => Number(/^p(\d+)/.exec(task)?.[1] ?? 0);

/** True for a position such as `p0.t3.a0`, but not for `p0.a0`, which is one of the `post_tasks`. */
export const isInAlways = ({ task }: Task): boolean => /^[^.]*\..+\.a\d/.test(task);

export const isInUndo = ({ task }: Task): boolean => /\.u\d/.test(task);

/** True for a handler of a play (`p0.h1`) or of a role (`p0.r2h1`), and for the tasks that it includes. */
export const isInHandler = ({ task }: Task): boolean => /\.(?:r\d+)?h\d/.test(task);

/** The letters of the sections of plays, roles, includes and blocks, in the order in which they run. */
const SECTIONS = 'dbrtiau';

/** Comparator for the positions of steps that are not handlers. A step comes before the steps inside it. */
export function byPosition(a: string, b: string): number {
  const [left, right] = [a.split('.'), b.split('.')];
  const depth = left.findIndex((part, index) => part !== right[index]);
  const [one, other] = [left[depth], right[depth]];
  if (one === undefined || other === undefined) return left.length - right.length;
  return sectionOf(one) - sectionOf(other) || Number(one.slice(1)) - Number(other.slice(1)) || 0;
}

/** A part without a number, such as the gathering of facts, comes first. */
const sectionOf = (part: string): number => (/^[a-z]\d+$/.test(part) ? SECTIONS.indexOf(part.charAt(0)) : -1);

/** Returns the positions of the blocks in whose `rescue` section a task stands, the innermost first. */
export function rescuingBlocks({ task }: Task): readonly string[] {
  const parts = task.split('.');
  // `p0.r1` is a role of the play.
  const depths = parts.flatMap((part, depth) => (depth > 1 && /^r\d+$/.test(part) ? [depth] : []));
  return depths.map(depth => parts.slice(0, depth).join('.')).toReversed();
}
