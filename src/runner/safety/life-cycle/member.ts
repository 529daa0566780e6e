// The life cycle of one member during a run.
//
//   proven ── touch ──▶ touched ── proof ──▶ proven
//      any ── stop ───▶ stopped ── start ──▶ touched
//  running ── found down after a command ──▶ harmed ── serves again ──▶ as before
//      any ── no longer listed ──▶ removed
import { unreachable } from '../../../core/event.ts';
import type { MembershipView } from '../../../core/guard.ts';

export type ListedMember = MembershipView['members'][number];

/**
 * - `proven`: it was not touched, or has passed its proof since.
 * - `touched`: a change may have harmed it, and its proof is still to come.
 * - `stopped`: the run has stopped it on purpose, in a change that a guard has judged.
 * - `harmed`: a command of unknown effect has stopped it.
 * - `removed`: the cluster no longer lists it.
 */
export type MemberState = 'proven' | 'touched' | 'stopped' | 'harmed' | 'removed';

export interface MemberRow {
  /** The member's host, or its name if the inventory has no host for it. */
  readonly host: string;
  /** Undefined if the run has changed a host on which it has not seen a member yet. */
  readonly id?: string | undefined;
  readonly role?: ListedMember['role'] | undefined;
  readonly state: MemberState;
  /** The keys of the checks that it has passed, and must pass again after a change. They outlast a stop. */
  readonly passed: readonly string[];
  /** The name of the last task that has touched it since its last proof. */
  readonly touchedBy?: string | undefined;
  /** True if it was healthy at the last reading. */
  readonly serves: boolean;
  /** True for a voter that served before the run or because of it, unless the run has stopped it since. */
  readonly mustServe: boolean;
  /** True if it had to serve until the run stopped it. */
  readonly wasServing?: boolean;
  /** True if the run has started it, and has not seen it serve yet. */
  readonly isStarting: boolean;
  /**
   * True if a change of the run can explain that it goes down or comes up. The effect is uncertain, because BCM applies
   * changes with a delay, and the run can be killed at any moment. A restart sets both.
   */
  readonly mayStop: boolean;
  readonly mayStart: boolean;
}

export const newRow = (host: string): MemberRow => ({
  host,
  state: 'proven',
  passed: [],
  serves: false,
  mustServe: false,
  isStarting: false,
  mayStop: false,
  mayStart: false,
});

/** Something that happens to a member. */
export type Transition =
  | { readonly kind: 'stop'; readonly task: string }
  | { readonly kind: 'start' }
  /** A restart, or a command of unknown effect: etcd may go down, come up, or both. */
  | { readonly kind: 'disturb'; readonly task: string; readonly isRestart?: boolean }
  /** The run has measured the cluster. `touchedBy` is absent if the member needs no further proof. */
  | { readonly kind: 'examined'; readonly passed: readonly string[]; readonly touchedBy: string | undefined }
  | Reading
  /** The run takes the last reading as its starting point, and measures everything anew. */
  | { readonly kind: 'begin'; readonly hasQuorum: boolean };

interface Reading {
  readonly kind: 'read';
  readonly found: ListedMember | 'unlisted' | 'unreadable';
  /** True if commands of unknown effect have run since the member last served. */
  readonly isWatched: boolean;
}

export function nextRow(row: MemberRow, transition: Transition): MemberRow {
  switch (transition.kind) {
    case 'stop': {
      const state = row.state === 'removed' ? 'removed' : 'stopped';
      const touchedBy = row.touchedBy ?? transition.task;
      const wasServing = row.wasServing === true || row.mustServe;
      return { ...row, state, touchedBy, wasServing, mustServe: false, isStarting: false, mayStop: true };
    }
    case 'start':
      if (row.state === 'stopped') return asRunning({ ...row, isStarting: true, mayStart: true });
      return { ...row, isStarting: !row.serves, mayStart: true };
    case 'disturb': {
      const touchedBy = row.state === 'stopped' ? transition.task : row.touchedBy;
      // A restart completes a stop that has not taken effect yet.
      const serves = row.serves && !(row.state === 'stopped' && transition.isRestart);
      return { ...row, touchedBy, serves, mayStop: true, mayStart: true };
    }
    case 'examined':
      if (!isOutOfService(row)) return withTouch({ ...row, passed: transition.passed }, transition.touchedBy);
      // The files are first measured just before they are written, when a deletion already counts as a stop.
      return row.serves ? { ...row, passed: [...new Set([...row.passed, ...transition.passed])] } : row;
    case 'read':
      return afterReading(row, transition);
    case 'begin': {
      const mustServe = transition.hasQuorum && row.role === 'voter' && row.serves && !isOutOfService(row);
      return withTouch({ ...row, passed: [], mustServe }, undefined);
    }
    default:
      return unreachable(transition);
  }
}

function afterReading(row: MemberRow, { found, isWatched }: Reading): MemberRow {
  const isHarm = isWatched && !isOutOfService(row);
  const down: MemberRow = { ...row, serves: false, state: isHarm ? 'harmed' : row.state };
  if (found === 'unreadable') return down;
  if (found === 'unlisted') return isHarm || row.id === undefined ? down : { ...down, state: 'removed', passed: [] };
  const { id, role, health } = found;
  const isPromoted = role === 'voter' && row.role === 'learner' && !isOutOfService(row);
  if (health !== 'healthy') return { ...down, id, role, mustServe: row.mustServe || isPromoted };

  const up = { ...row, id, role, serves: true, isStarting: false };
  // A stop can take a while. Only a member that was down has been started again: by a script, a reboot or the platform.
  if (row.state === 'stopped' && row.serves) return up;
  const isOwnDoing = row.mayStart || row.role !== 'voter';
  return asRunning({ ...up, mustServe: row.mustServe || (role === 'voter' && isOwnDoing) });
}

const asRunning = (row: MemberRow): MemberRow => ({
  ...row,
  state: row.touchedBy === undefined ? 'proven' : 'touched',
});

function withTouch(row: MemberRow, touchedBy: string | undefined): MemberRow {
  const keepsState = row.state === 'harmed' || isOutOfService(row);
  return keepsState ? { ...row, touchedBy } : asRunning({ ...row, touchedBy });
}

/** True if nothing is expected of the member at present. */
export const isOutOfService = ({ state }: MemberRow): boolean => state === 'stopped' || state === 'removed';

/** True if the member must be proven before another one is touched, whether it still runs or not. */
export const awaitsProof = (row: MemberRow): boolean => row.touchedBy !== undefined && !isOutOfService(row);
