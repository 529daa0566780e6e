import type { ErrorReport, ManualTask, RunResult, StampedEvent, View } from '../../core/event.ts';
import { type MembershipView, type PlanNote, type PlannedChange, refusalsOf, type Verdict } from '../../core/guard.ts';
import type { SimulationReport } from '../../core/simulation.ts';
import type { Json } from '../../core/value.ts';
import { endedExecutions } from './history.ts';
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
  const events: StampedEvent[] = [];
  return { event: event => void events.push(event), report: () => reportOf(events) };
}

function reportOf(events: readonly StampedEvent[]): PlanReport {
  const start = events.find(event => event.type === 'run-started');
  const planned = events.findLast(event => event.type === 'planned-changes');
  const end = events.findLast(event => event.type === 'run-ended');
  const steps = endedExecutions(events).map((ended): PlannedStep => {
    const { where, status, changes, durationMs, answer, text, error, verdicts, byHand = [] } = ended;
    return { where, status, changes, durationMs, answer, text, error, verdicts: verdicts.map(withCosts), byHand };
  });
  const verdicts = steps.flatMap(step => step.verdicts);
  const allow = verdicts.flatMap(refusalsOf).map(({ name }) => name);
  return {
    playbook: start?.playbook ?? '',
    inputs: start?.inputs ?? {},
    home: start?.hosts[0] ?? '',
    outcome: end?.outcome ?? 'defect',
    members: events.find(event => event.type === 'membership')?.view,
    steps,
    plannedChanges: planned?.steps ?? [],
    notes: planned?.notes,
    yes: { changes: verdicts.length > 0, allow: [...new Set(allow)] },
    warnings: events.flatMap(warningsIn),
    error: end?.error,
  };
}

/** Programs look for the notes of steps among the warnings. */
function warningsIn(event: StampedEvent): readonly string[] {
  if (event.type === 'warning') return [event.message];
  const notes = event.type === 'planned-changes' ? (event.notes ?? []) : [];
  return notes.filter(({ step }) => step !== undefined).map(({ text }) => text);
}

const withCosts = (verdict: Verdict): PlannedVerdict => ({
  ...verdict,
  noReturn: whyIrreversible(verdict),
  interruption: expectedInterruption(verdict),
});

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
