import {
  type ErrorReport,
  executionKey,
  type FalseCondition,
  type LeftFile,
  type ManualTask,
  type RunResult,
  type StampedEvent,
  type Status,
  type Where,
} from '../../core/event.ts';
import type { MembershipView, Verdict } from '../../core/guard.ts';
import type { Change } from '../../core/module.ts';
import { outputOf } from './output.ts';

/** One execution of a task on a host, from the journal. */
export interface HistoryStep {
  readonly where: Where;
  /** `unseen`: the task started, but its end is not in the journal. */
  readonly status: Status | 'unseen';
  readonly begunAtMs: number;
  readonly durationMs: number;
  /** The task's changes, with their old and new values. */
  readonly changes: readonly Change[];
  /** The answer, if the task is a check. */
  readonly answer?: 'yes' | 'no' | undefined;
  readonly verdicts: readonly Verdict[];
  readonly error?: ErrorReport | undefined;
  /** The false condition that skipped the task. */
  readonly condition?: FalseCondition | undefined;
  /** The output of the command, if it has failed or all output is wanted. */
  readonly output?: readonly string[] | undefined;
}

/** The history of a run, read from its journal. */
export interface History {
  /** Start times of the processes of the run, in ms; there are several if it was resumed. */
  readonly processes: readonly number[];
  readonly steps: readonly HistoryStep[];
  /** The confirmations, and how each was given. */
  readonly confirmations: readonly { readonly atMs: number; readonly how: string; readonly to: readonly string[] }[];
  readonly before?: MembershipView;
  readonly after?: MembershipView;
  readonly warnings: readonly string[];
  /** Absent if the last process was killed or is still running. */
  readonly outcome?: RunResult | undefined;
  readonly error?: ErrorReport | undefined;
  /** The remaining tasks of an unfinished run, as shell commands. */
  readonly remaining: readonly ManualTask[];
  /** Files that the run left on disks. */
  readonly left: readonly LeftFile[];
  /** The first host of the plan, on which manual work starts. */
  readonly home: string;
}

/** Builds the history of a run from its events. A result that a resume restored appears once, as it was recorded. */
export function historyOf(events: readonly StampedEvent[], withAllOutput = false): History {
  const open = new Map<string, { readonly where: Where; readonly atMs: number; readonly changes: readonly Change[] }>();
  const confirmations: { atMs: number; how: string; to: readonly string[] }[] = [];
  const views: Partial<Record<'before' | 'after', MembershipView>> = {};
  let end: (StampedEvent & { type: 'run-ended' }) | undefined;

  for (const event of events) {
    switch (event.type) {
      case 'resumed':
        end = undefined;
        break;
      case 'changing':
        open.set(executionKey(event.where), event);
        break;
      case 'ended':
        open.delete(executionKey(event.where));
        break;
      case 'confirmed':
        confirmations.push({ atMs: event.atMs, how: event.how, to: event.to });
        break;
      case 'membership':
        if (event.moment !== 'between') views[event.moment] ??= event.view;
        if (event.moment === 'after') views.after = event.view;
        break;
      case 'run-ended':
        end = event;
        break;
      default:
        break;
    }
  }
  const steps = endedExecutions(events).map((ended): HistoryStep => {
    const { where, status, durationMs, changes, answer, verdicts, error, condition, atMs } = ended;
    const lines = withAllOutput || error ? outputOf(ended, 1) : [];
    const output = lines.length === 0 ? undefined : lines;
    return {
      where,
      status,
      begunAtMs: atMs - durationMs,
      durationMs,
      changes,
      answer,
      verdicts,
      error,
      condition,
      output,
    };
  });
  const unseen = [...open.values()].map(({ where, atMs, changes }): HistoryStep => {
    return { where, status: 'unseen', begunAtMs: atMs, durationMs: 0, changes, verdicts: [] };
  });
  return {
    processes: events.flatMap(({ type, atMs }) => (type === 'run-started' || type === 'resumed' ? [atMs] : [])),
    steps: [...steps, ...unseen],
    confirmations,
    ...views,
    warnings: events.flatMap(event => (event.type === 'warning' ? [event.message] : [])),
    remaining: end?.remaining ?? [],
    left: end?.left ?? [],
    home: events.flatMap(event => (event.type === 'run-started' ? event.hosts : []))[0] ?? '',
    outcome: end?.outcome,
    error: end?.error,
  };
}

type EndedExecution = StampedEvent & { readonly type: 'ended'; readonly verdicts: readonly Verdict[] };

/** Returns the executions that have ended, each with the verdicts on its changes. */
export function endedExecutions(events: readonly StampedEvent[]): readonly EndedExecution[] {
  const verdicts = new Map<string, readonly Verdict[]>();
  const ended: EndedExecution[] = [];
  for (const event of events) {
    if (event.type !== 'judged' && event.type !== 'ended') continue;
    const key = executionKey(event.where);
    const earlier = verdicts.get(key) ?? [];
    verdicts.set(key, event.type === 'judged' ? [...earlier, event.verdict] : []);
    if (event.type === 'ended') ended.push({ ...event, verdicts: earlier });
  }
  // The result of a loop repeats those of its items, so only the items are listed.
  const loops = new Set(ended.filter(({ where }) => where.item !== undefined).map(({ where }) => wholeOf(where)));
  return ended.filter(({ where }) => where.item !== undefined || !loops.has(wholeOf(where)));
}

function wholeOf({ item: _item, ...whole }: Where): string {
  return executionKey(whole);
}
