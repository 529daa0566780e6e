import {
  type ErrorReport,
  executionKey,
  type ManualTask,
  type RunResult,
  type StampedEvent,
  unreachable,
  type View,
} from '../../core/event.ts';
import { type MembershipView, type PlanNote, type PlannedChange, refusalsOf, type Verdict } from '../../core/guard.ts';
import type { SimulationReport } from '../../core/simulation.ts';
import type { Json } from '../../core/value.ts';
import { expectedInterruption, whyIrreversible } from './plan-costs.ts';
import type { PlannedStep, PlannedVerdict } from './planned-step.ts';
import type { RunTime } from './run-time.ts';

/** The result of `quorate plan`; `--json` prints it unchanged. */
export interface PlanReport {
  readonly playbook: string;
  readonly inputs: Readonly<Record<string, Json>>;
  /** The first host of the plan, on which manual work starts. */
  readonly home: string;
  readonly outcome: RunResult;
  /** Absent if the playbook can't change the membership, or the members can't be read. */
  readonly members?: MembershipView | undefined;
  readonly steps: readonly PlannedStep[];
  /** The changes that a run asks the user to confirm before it makes the first one. */
  readonly plannedChanges: readonly PlannedChange[];
  readonly notes?: readonly PlanNote[] | undefined;
  /** Estimated duration of the run; absent if nothing is known. */
  readonly runTime?: RunTime;
  /** The approvals that `run` will need: confirmation of the planned changes, and the risks to pass to `--allow`. */
  readonly yes: { readonly changes: boolean; readonly allow: readonly string[] };
  readonly warnings: readonly string[];
  readonly error?: ErrorReport | undefined;
  /** The result of `--simulate`; absent if the run would not succeed. */
  readonly simulation?: SimulationReport;
}

/** Collects the events of a dry run. Call `report` after the last event. */
export function planView(): View & { report(): PlanReport } {
  const judged = new Map<string, PlannedVerdict[]>();
  const loops = new Set<string>();
  const steps: PlannedStep[] = [];
  const warnings: string[] = [];
  let start = { playbook: '', inputs: {} as Readonly<Record<string, Json>>, home: '' };
  let plannedChanges: readonly PlannedChange[] = [];
  let notes: PlanReport['notes'];
  let members: MembershipView | undefined;
  let end: { readonly outcome: RunResult; readonly error?: ErrorReport } = { outcome: 'defect' };

  const ended = (event: StampedEvent & { type: 'ended' }) => {
    const { where, status, changes, durationMs, answer, text, error, byHand = [] } = event;
    // The result of a loop repeats those of its items, so only the items are listed.
    if (where.item === undefined && loops.has(executionKey(where))) return;
    if (where.item !== undefined) {
      const { item: _item, ...whole } = where;
      loops.add(executionKey(whole));
    }
    steps.push({
      where,
      status,
      changes,
      durationMs,
      answer,
      text,
      error,
      verdicts: judged.get(executionKey(where)) ?? [],
      byHand,
    });
  };

  return {
    event(event) {
      switch (event.type) {
        case 'run-started':
          start = { playbook: event.playbook, inputs: event.inputs, home: event.hosts[0] ?? '' };
          break;
        case 'membership':
          members ??= event.view;
          break;
        case 'judged': {
          const key = executionKey(event.where);
          judged.set(key, [...(judged.get(key) ?? []), withCosts(event.verdict)]);
          break;
        }
        case 'planned-changes':
          plannedChanges = event.steps;
          notes = event.notes;
          // Programs look for the notes of steps among the warnings.
          for (const { step, text } of notes ?? []) if (step !== undefined) warnings.push(text);
          break;
        case 'ended':
          ended(event);
          break;
        case 'warning':
          warnings.push(event.message);
          break;
        case 'run-ended':
          end = event.error === undefined ? { outcome: event.outcome } : { outcome: event.outcome, error: event.error };
          break;
        case 'resumed':
        case 'recalled':
        case 'decided':
        case 'rewound':
        case 'edits-accepted':
        case 'dry-run':
        case 'confirmed':
        case 'declined':
        case 'play-started':
        case 'task-started':
        case 'include-entered':
        case 'progress':
        case 'retry':
        case 'changing':
        case 'seen':
        case 'cluster-changed':
        case 'rechecked':
        case 'watching':
        case 'examined':
        case 'service-log':
        case 'waiting':
        case 'block-unfinished':
        case 'hidden-loop':
        case 'api-servers':
        case 'undo':
        case 'settling':
          break;
        default:
          unreachable(event);
      }
    },
    report() {
      const verdicts = steps.flatMap(step => step.verdicts);
      const allow = verdicts.flatMap(refusalsOf).map(({ name }) => name);
      return {
        ...start,
        outcome: end.outcome,
        members,
        steps,
        plannedChanges,
        notes,
        yes: { changes: verdicts.length > 0, allow: [...new Set(allow)] },
        warnings,
        error: end.error,
      };
    },
  };
}

function withCosts(verdict: Verdict): PlannedVerdict {
  const noReturn = whyIrreversible(verdict);
  const interruption = expectedInterruption(verdict);
  return {
    ...verdict,
    noReturn,
    interruption,
  };
}

/**
 * Returns the tasks that have commands, and those that have work to do although no command is known for them.
 * `controlModules` names the modules that contact no host, such as `assert`.
 */
export function manualTasksOf({ steps }: PlanReport, controlModules: readonly string[] = []): readonly ManualTask[] {
  const hasWork = ({ where, status, changes }: PlannedStep): boolean =>
    changes.length > 0 || (status === 'unknown' && !controlModules.includes(where.module));
  return steps
    .filter(step => step.byHand.length > 0 || hasWork(step))
    .map(({ where, byHand }) => ({ where, steps: byHand }));
}
