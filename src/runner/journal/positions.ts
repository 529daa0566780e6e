// Reads the position of a task, such as `p0.t3.a0`, to find out in which part of the playbook it stands.

import type { Where } from '../../core/event.ts';

type Task = Pick<Where, 'task'>;

export const playNumber = ({ task }: Task): number => Number(/^p(\d+)/.exec(task)?.[1] ?? 0);

/** True for a position such as `p0.t3.a0`, but not for `p0.a0`, which is one of the `post_tasks`. */
export const isInAlways = ({ task }: Task): boolean => /^[^.]*\..+\.a\d/.test(task);

export const isInUndo = ({ task }: Task): boolean => /\.u\d/.test(task);

/** True for a handler of a play (`p0.h1`) or of a role (`p0.r2h1`), and for the tasks that it includes. */
export const isInHandler = ({ task }: Task): boolean => /\.(?:r\d+)?h\d/.test(task);
