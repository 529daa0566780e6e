// Follows a run through its planned changes, by its events alone. The terminal, the log and `status` share it.
import { isShippedStep, type RunEvent, type Status, type Where } from '../event.ts';
import type { PlannedChange, Risk, Verdict } from '../guard.ts';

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
  /** The step that has begun last. */
  latest: PlanStep | undefined;
  readonly #onState: (step: PlanStep, state: StepState) => void;
  #byExecution = new Map<string, PlanStep[]>();
  /** The steps that no guard has judged. Each has all items of its loop. */
  #byTask = new Map<string, PlanStep>();
  #pending = new Set<PlanStep>();
  /** The steps that have begun, and have not ended well. */
  readonly #unfinished = new Set<PlanStep>();
  readonly #made = new Set<PlanStep>();
  /** In a shipped procedure, a step includes the waits that follow its change, up to the next change or phase. */
  #settling: Where | undefined;
  /** A step with a failed wait that was rescued or ignored. A later task may yet report it, and fail the run. */
  #rescued: Where | undefined;

  constructor(onState: (step: PlanStep, state: StepState) => void = () => {}) {
    this.#onState = onState;
  }

  /** The number of planned steps whose task has made its change. */
  get made(): number {
    return this.#made.size;
  }

  /** The planned steps that a resume would still make. */
  get remaining(): readonly PlanStep[] {
    return this.planned.filter(
      step => this.#pending.has(step) || (this.#unfinished.has(step) && !this.#made.has(step)),
    );
  }

  /** The planned step in which the run has stopped, if it was in one. */
  get stoppedAt(): PlanStep | undefined {
    return this.planned.findLast(step => this.#unfinished.has(step));
  }

  update(event: RunEvent): void {
    if (event.type === 'planned-changes') this.#adopt(event.steps);
    if (this.planned.length === 0) return;
    if (event.type === 'task-started' && event.phase !== this.#rescued?.phase) this.#rescued = undefined;
    if (event.type === 'ended') this.#endWait(event.where, event.status);
    if (event.type === 'run-ended' && event.outcome !== 'done') this.#stop(event.outcome === 'interrupted');
    if (this.#settling && endsSettling(event, this.#settling, this.latest)) this.#finishSettling();
    if (event.type === 'judged') this.#addIfUnplanned(event.where, event.verdict);
    if (event.type === 'judged' || event.type === 'changing') this.#begin(event.where);
    if (event.type === 'retry') this.#report(event.where, 'retrying');
    if (event.type === 'ended') this.#end(event.where, STATE_AT_END[event.status]);
  }

  /** True if the plan has a step for this execution. */
  covers(where: Where): boolean {
    return this.#stepsOf(where).some(({ number }) => number !== undefined);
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
    const judged = this.planned.filter(({ unjudged }) => !unjudged);
    this.#byExecution = Map.groupBy(judged, keyOf);
    this.#byTask = new Map(
      this.planned.flatMap(step => step.unjudged?.hosts.map(host => [keyOf({ ...step, host }), step] as const) ?? []),
    );
    this.#pending = new Set(this.planned);
  }

  #stepsOf(where: Where | PlanStep): readonly PlanStep[] {
    const { task, host, within } = where;
    const unjudged = this.#byTask.get(keyOf({ task, host, within }));
    return this.#byExecution.get(keyOf(where)) ?? (unjudged ? [unjudged] : []);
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
    if (step.number !== undefined) this.#rescued = undefined;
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
    if (state === 'done') for (const step of steps) if (step.number !== undefined) this.#made.add(step);
    if (state === 'done' && isShippedStep(where)) this.#settling = where;
    else this.#report(where, state);
  }

  /** Lets a step share the fate of a wait that belongs to it. */
  #endWait(where: Where, status: Status): void {
    if (!this.#settling || this.#stepsOf(where).length > 0) return;
    if (status === 'rescued' || status === 'ignored') this.#rescued = this.#settling;
    if (status === 'failed' || status === 'unreachable' || status === 'stopped') this.#stop(status === 'stopped');
  }

  /** Ends the step whose waits have not come to a good end. */
  #stop(isInterrupted: boolean): void {
    const step = this.#rescued ?? this.#settling;
    if (step === this.#settling) this.#settling = undefined;
    this.#rescued = undefined;
    if (step) this.#report(step, isInterrupted ? 'interrupted' : 'failed');
  }

  #finishSettling(): void {
    if (this.#settling) this.#report(this.#settling, 'done');
    this.#settling = undefined;
  }

  #report(where: Where | PlanStep, state: StepState): void {
    for (const step of this.#stepsOf(where)) {
      // Another host or item of the step has made its change.
      if (state === 'skipped' && this.#made.has(step)) continue;
      this.#pending.delete(step);
      if (state === 'done' || state === 'skipped') this.#unfinished.delete(step);
      else this.#unfinished.add(step);
      this.#onState(step, state);
    }
  }
}

const startsEtcd = (risk: Risk): boolean =>
  risk.kind === 'configuration' || (risk.kind === 'service' && risk.effect === 'restart');

function endsSettling(event: RunEvent, change: Where, step: PlanStep | undefined): boolean {
  // Another attempt to start etcd belongs to the step that was to start it.
  if (event.type === 'changing' && event.starts && step && startsEtcd(step.verdict.risk)) return false;
  if (event.type === 'task-started') return event.phase !== change.phase;
  return ['judged', 'changing', 'waiting', 'run-ended'].includes(event.type);
}
