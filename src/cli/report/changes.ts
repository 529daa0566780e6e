import {
  executionKey,
  isCommand,
  type StampedEnd,
  type StampedEvent,
  type Status,
  type Where,
} from '../../core/event.ts';
import type { Verdict } from '../../core/guard.ts';
import type { ManualStep } from '../../core/manual-steps.ts';
import type { Change } from '../../core/module.ts';
import { titleWithItem } from '../output/text/format.ts';

/** A change that a run has begun. */
export interface ReportedChange {
  readonly title: string;
  readonly module: string;
  readonly host: string;
  /** The hosts on which the change may start etcd. */
  readonly starts: readonly string[];
  readonly begunAtMs: number;
  /** The change's duration. Absent if the process that started the change did not see it finish. */
  readonly durationMs?: number | undefined;
  readonly outcome: 'made' | 'made, as the resume found' | 'failed' | 'interrupted, outcome unknown';
  readonly verdicts: readonly Verdict[];
  readonly commands: readonly ManualStep[];
  readonly diff: readonly Change[];
  /** The error message, if the change failed. */
  readonly message?: string | undefined;
}

type Changing = Extract<StampedEvent, { type: 'changing' }>;

interface Execution {
  readonly begun: Changing;
  readonly verdicts: readonly Verdict[];
  isInterrupted: boolean;
  ended?: StampedEnd;
}

const FAILED: ReadonlySet<Status> = new Set(['failed', 'ignored', 'rescued', 'unreachable']);

/**
 * Lists a run's changes in the order in which they started. A change that was repeated after a resume appears twice.
 */
export function changesOf(events: readonly StampedEvent[]): readonly ReportedChange[] {
  const executions: Execution[] = [];
  const open = new Map<string, Execution>();
  /** Verdicts keyed by execution and then by risk, because the guard judges the same risk again after a prompt. */
  const judged = new Map<string, Map<string, Verdict>>();
  for (const event of events) {
    if (event.type === 'resumed') {
      for (const execution of open.values()) execution.isInterrupted = true;
      judged.clear();
    }
    if (!('where' in event)) continue;
    const key = executionKey(event.where);
    const current = open.get(key);
    if (event.type === 'judged') {
      const verdicts = judged.get(key) ?? new Map<string, Verdict>();
      judged.set(key, verdicts.set(JSON.stringify(event.verdict.risk), event.verdict));
    } else if (event.type === 'changing' && (!current || current.isInterrupted)) {
      const execution = { begun: event, verdicts: [...(judged.get(key)?.values() ?? [])], isInterrupted: false };
      executions.push(execution);
      open.set(key, execution);
    } else if (event.type === 'ended' && event.status !== 'stopped') {
      if (current) current.ended = event;
      open.delete(key);
      judged.delete(key);
    }
  }
  // A command that ends as `ok` has only read something.
  return executions.filter(({ ended }) => ended?.status !== 'ok').map(reported);
}

export const stepTitle = ({ name, within, item }: Where): string => titleWithItem(name, within, item);

function reported(execution: Execution): ReportedChange {
  const { begun, ended, verdicts, isInterrupted } = execution;
  const { where, atMs } = begun;
  const changes = ended && ended.changes.length > 0 ? ended.changes : begun.changes;
  return {
    title: stepTitle(where),
    module: where.module,
    host: where.on,
    starts: begun.starts ?? [],
    begunAtMs: atMs,
    durationMs: ended && !isInterrupted ? ended.atMs - atMs : undefined,
    outcome: outcomeOf(execution),
    verdicts,
    commands: isCommand(where)
      ? changes.map(({ what }) => ({ host: where.on, command: what }))
      : (begun.commands ?? []),
    diff: isCommand(where) ? [] : changes,
    message: ended?.error?.message,
  };
}

function outcomeOf({ ended, isInterrupted }: Execution): ReportedChange['outcome'] {
  if (ended?.status === 'changed') return isInterrupted ? 'made, as the resume found' : 'made';
  return ended && !isInterrupted && FAILED.has(ended.status) ? 'failed' : 'interrupted, outcome unknown';
}
