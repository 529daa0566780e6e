// The one rule that decides whether a member is starting, for `status`, the waits, the guards and the proof.
import { LIMITS } from '../limits/site-limits.ts';
import type { Store } from '../survey/cluster-cache.ts';

/** The startup progress of a member's current process. */
export interface ProcessStart {
  /** The time since the process was launched. */
  readonly ageMs: number;
  /** True once etcd has reported that it serves clients: to systemd if the unit asks for that, and else in its log. */
  readonly isReady: boolean;
  /** How long the process took to become ready, if its supervisor has recorded that. */
  readonly tookMs?: number | undefined;
}

/** etcd logs these words at the end of its start. */
export const READY_LINE = 'ready to serve client';

/**
 * When the member on each host was last seen to serve. A process that was launched before then has finished starting.
 */
export const lastServed: Store<Map<string, number>> = () => new Map();

/** `start` is undefined if the member has no process. */
export function isStarting(start: ProcessStart | undefined, limitMs: number = LIMITS.start.ms): boolean {
  return start !== undefined && !start.isReady && start.ageMs < limitMs;
}

/** The input that sets `startLimit`, even if no task uses it. */
export const START_TIMEOUT = 'start_timeout';

/** The time that a run allows for a start. */
export const startLimit: Store<{ ms: number }> = () => ({ ms: LIMITS.start.ms });
