// Follows a run through its planned changes, by its events alone. The terminal, the log and `status` share it.
import { isShippedStep, type RunEvent, type Status, type Where } from '../event.ts';
import type { PlannedChange, Verdict } from '../guard.ts';

export interface PlanStep extends PlannedChange {
  /** The number under which the step was confirmed. A change that the plan lacked has none. */
  readonly number?: number;
}

export type StepState = 'running' | 'retrying' | 'skipped' | 'failed' | 'interrupted' | 'done';

const STATE_AT_END: Readonly<Record<Status, StepState>> = {
  changed: 'done',
  ok: 'skipped',
  skipped: 'skipped',
  unknown: 'skipped',
  failed: 'failed',
  ignored: 'failed',
  rescued: 'failed',
  unreachable: 'failed',
  stopped: 'interrupted',
};

/** Matches an execution with its planned steps, which have the item of a loop at the end of `within`. */
const keyOf = ({ task, host, within, item }: Pick<Where, 'task' | 'host' | 'within' | 'item'>): string =>
  JSON.stringify([task, host, within.concat(item ?? [])]);

export class PlanTracker {
  planned: readonly PlanStep[] = [];
  /** The number of planned steps whose task has made its change. */
  made = 0;
  /** The step that has begun last. */
  latest: PlanStep | undefined;
  readonly #onState: (step: PlanStep, state: StepState) => void;
  #byExecution = new Map<string, PlanStep[]>();
  #pending = new Set<PlanStep>();
  /** In a shipped procedure, a step includes the waits that follow its change, up to the next change or phase. */
  #settling: Where | undefined;

  constructor(onState: (step: PlanStep, state: StepState) => void = () => {}) {
    this.#onState = onState;
  }

  update(event: RunEvent): void {
    if (event.type === 'planned-changes') this.#adopt(event.steps);
    if (this.planned.length === 0) return;
    if (this.#settling && endsSettling(event, this.#settling)) this.#finishSettling();
    if (event.type === 'judged') this.#addIfUnplanned(event.where, event.verdict);
    if (event.type === 'judged' || event.type === 'changing') this.#begin(event.where);
    if (event.type === 'retry') this.#report(event.where, 'retrying');
    if (event.type === 'ended') this.#end(event.where, STATE_AT_END[event.status]);
  }

  /** Returns `step 3 of 8` for the execution that makes this step. */
  labelOf(where: Where | PlanStep): string | undefined {
    const steps = this.#stepsOf(where);
    if (steps.length === 0) return undefined;
    const [first, ...others] = steps.flatMap(({ number }) => number ?? []);
    if (first === undefined) return 'a step that the plan lacked';
    const numbers = others.length === 0 ? `step ${first}` : `steps ${first} to ${others.at(-1)}`;
    return `${numbers} of ${this.planned.length}`;
  }

  /** Like `labelOf`, but also for the waits that follow a step's change. */
  labelOfWait(where: Where): string | undefined {
    return this.labelOf(where) ?? (this.#settling && this.labelOf(this.#settling));
  }

  #adopt(changes: readonly PlannedChange[]): void {
    this.planned = changes.map((change, index) => ({ ...change, number: index + 1 }));
    this.#byExecution = Map.groupBy(this.planned, keyOf);
    this.#pending = new Set(this.planned);
  }

  #stepsOf(where: Where | PlanStep): readonly PlanStep[] {
    return this.#byExecution.get(keyOf(where)) ?? [];
  }

  #addIfUnplanned(where: Where, verdict: Verdict): void {
    const known = this.#stepsOf(where);
    // The plan lists a change as one of files if its risks could not be known yet.
    const kinds = known.map(step => step.verdict.risk.kind);
    if (kinds.includes(verdict.risk.kind) || (verdict.risk.kind === 'service' && kinds.includes('file'))) return;
    const { task, host, within, item } = where;
    const name = verdict.risk.kind === 'leadership' ? 'Move the leadership' : where.name;
    this.#byExecution.set(keyOf(where), [{ task, name, host, within: within.concat(item ?? []), verdict }, ...known]);
  }

  #begin(where: Where): void {
    const step = this.#stepsOf(where).at(-1);
    if (!step) return;
    this.latest = step;
    this.#report(where, 'running');
    // The tasks of a skipped include have no events, so only a later step shows that they were skipped.
    for (const earlier of this.#pending) {
      if ((earlier.number ?? 0) > (step.number ?? 0)) break;
      if (earlier.host === step.host) this.#report(earlier, 'skipped');
    }
  }

  #end(where: Where, state: StepState): void {
    const steps = this.#stepsOf(where);
    if (steps.length === 0) return;
    this.#finishSettling();
    if (state === 'done') this.made += steps.filter(({ number }) => number !== undefined).length;
    if (state === 'done' && isShippedStep(where)) this.#settling = where;
    else this.#report(where, state);
  }

  #finishSettling(): void {
    if (this.#settling) this.#report(this.#settling, 'done');
    this.#settling = undefined;
  }

  #report(where: Where | PlanStep, state: StepState): void {
    for (const step of this.#stepsOf(where)) {
      this.#pending.delete(step);
      this.#onState(step, state);
    }
  }
}

function endsSettling(event: RunEvent, change: Where): boolean {
  if (event.type === 'task-started') return event.phase !== change.phase;
  return ['judged', 'changing', 'waiting', 'run-ended'].includes(event.type);
}
