import type { ErrorReport, FalseCondition, RunEvent } from '../../../core/event.ts';
import type { Change } from '../../../core/module.ts';
import { outputOf } from '../output.ts';
import type { ShownVerdict } from '../text/format.ts';
import { type ShownStatus, shownStatus } from '../text/format.ts';

/** A task on its hosts, as it is drawn. */
export interface TaskState {
  readonly title: string;
  readonly depth: number;
  /** True if the play has only this host, so that its name can be left out. */
  readonly alone: boolean;
  readonly rows: readonly RowState[];
}

/** A step on one host. */
export interface RowState {
  readonly host: string;
  /** The host on which the step has run, which differs from `host` after `delegate_to`. */
  readonly on: string;
  readonly step: string;
  /** A description of what the step is waiting for. */
  readonly output: string | undefined;
  readonly isRunning: boolean;
  /** The number of the current or next attempt, once one has failed. */
  readonly attempt?: number | undefined;
  /** The number of attempts that the step may make, once one has failed. */
  readonly attempts?: number | undefined;
  readonly startedMs: number;
  /** The progress and timing of the current wait. */
  readonly wait: Wait | undefined;
  /** Completed items of the task's loop. */
  readonly items: Ended[];
  readonly verdicts: ShownVerdict[];
  readonly ended: Ended | undefined;
}

export interface Wait {
  readonly fraction?: number | undefined;
  readonly limitMs?: number | undefined;
  /** Start of the wait, if it differs from the start of the task. */
  readonly sinceMs?: number;
  /** Start of the next attempt. */
  readonly untilMs?: number;
}

export interface Ended {
  readonly status: ShownStatus;
  /** True if the task was completed before the run was resumed. */
  readonly earlier?: true | undefined;
  readonly item?: string | undefined;
  readonly durationMs: number;
  readonly changes: readonly Change[];
  readonly text?: string | undefined;
  readonly error?: ErrorReport | undefined;
  /** The lines of the command's output to show. */
  readonly output: readonly string[];
  /** The false condition that skipped the task. */
  readonly condition?: FalseCondition | undefined;
}

export function newRow(host: string, step: string, startedMs: number): RowState {
  return {
    host,
    on: host,
    step,
    output: undefined,
    isRunning: true,
    attempt: undefined,
    startedMs,
    wait: undefined,
    items: [],
    verdicts: [],
    ended: undefined,
  };
}

export function stoppedEnd({ startedMs }: RowState, nowMs: number): Ended {
  return { status: 'stopped', durationMs: nowMs - startedMs, changes: [], output: [] };
}

export function recalledEnd({ status, changes, where }: RunEvent & { readonly type: 'recalled' }): Ended {
  return {
    status,
    earlier: true,
    durationMs: 0,
    changes,
    output: [],
    item: where.item,
  };
}

export function endOf(event: RunEvent & { readonly type: 'ended' }, verbose: number): Ended {
  const { durationMs, changes, text, error, where, condition } = event;
  return {
    status: shownStatus(where.name, event),
    durationMs,
    changes,
    item: where.item,
    text,
    error,
    condition,
    output: outputOf(event, verbose),
  };
}
