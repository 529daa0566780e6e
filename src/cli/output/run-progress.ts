import { isDeepStrictEqual } from 'node:util';
import type { Code } from '../../core/codes.ts';
import {
  type ErrorReport,
  IDENTITY_ANNOUNCEMENT,
  type StampedEvent,
  unreachable,
  type Where,
} from '../../core/event.ts';
import { Executions, MAX_KEPT_EXECUTIONS } from '../../core/events/executions.ts';
import { PlanTracker } from '../../core/events/plan-tracker.ts';
import type { ClusterAccess, MembershipView } from '../../core/guard.ts';

export type RunEnded = StampedEvent & { readonly type: 'run-ended' };

/** Error codes that leave it unknown whether a task has made its change. */
const inconclusive: ReadonlySet<Code> = new Set(['interrupted', 'answer-lost', 'unknown-state'] as const);

/** Collects the data for the summary at the end of a run, in constant time per event. */
export class RunProgress {
  /** The run's ID, which is empty until the run has started. */
  run = '';
  check = false;
  /** True if an earlier process of the run may have changed something. */
  resumed = false;
  /** True if the user answered no at the confirmation prompt. */
  isDeclined = false;
  writesIdentity = false;
  /** The risks that were accepted when the plan was shown. A resume need not name them again. */
  allowed: readonly string[] | undefined;
  readonly plan: PlanTracker;
  before?: MembershipView;
  after?: MembershipView;
  /** The members at the last reading. They are unknown if that has failed, or if a change has followed it. */
  now?: MembershipView | 'unknown';
  readonly changed = new Executions(MAX_KEPT_EXECUTIONS);
  /** Tasks that failed after they had started to change something. */
  readonly partialChanges: Where[] = [];
  /** In check mode: tasks that were not run, or depend on one that was not run. */
  readonly unknown = new Executions(MAX_KEPT_EXECUTIONS);
  /** Changes that were started and whose outcome is unknown. */
  readonly interrupted = new Executions();
  /** Unhandled failures, which ended the run on a host. */
  readonly failures = new Executions<{ readonly where: Where; readonly error: ErrorReport }>();
  #unplannedCount = 0;
  #access: ClusterAccess | undefined;

  constructor(plan = new PlanTracker()) {
    this.plan = plan;
  }

  /** Counts the changes as the plan does: its steps that were made, and each other execution that has changed something. */
  get changeCount(): number {
    return this.check ? this.changed.size : this.plan.made + this.#unplannedCount;
  }

  get changedNothing(): boolean {
    return this.changed.size === 0 && this.partialChanges.length === 0 && this.interrupted.size === 0;
  }

  update(event: StampedEvent): void {
    this.plan.update(event);
    switch (event.type) {
      case 'run-started':
        this.run = event.run;
        this.check = event.check;
        return;
      case 'resumed':
        this.run = event.run;
        this.resumed = true;
        for (const where of event.underWay) this.interrupted.add(where, where);
        return;
      case 'recalled':
        if (event.status === 'changed') this.#addChange(event.where);
        return;
      case 'membership':
        if (event.moment === 'between') return;
        this[event.moment] = event.view;
        this.now = event.view;
        return;
      case 'seen':
        this.#see(event);
        return;
      case 'changing':
        this.now &&= 'unknown';
        // A retry announces its change again.
        this.interrupted.delete(event.where);
        this.interrupted.add(event.where, event.where);
        return;
      case 'ended':
        this.#end(event);
        return;
      case 'warning':
        this.writesIdentity ||= event.message === IDENTITY_ANNOUNCEMENT;
        return;
      case 'declined':
        this.isDeclined = true;
        return;
      case 'planned-changes':
        this.allowed = event.allowed;
        return;
      case 'dry-run':
      case 'confirmed':
      case 'decided':
      case 'rewound':
      case 'edits-accepted':
      case 'play-started':
      case 'task-started':
      case 'include-entered':
      case 'progress':
      case 'retry':
      case 'judged':
      case 'cluster-changed':
      case 'rechecked':
      case 'watching':
      case 'examined':
      case 'service-log':
      case 'waiting':
      case 'block-unfinished':
      case 'hidden-loop':
      case 'configuring':
      case 'configured':
      case 'api-servers':
      case 'undo':
      case 'settling':
      case 'run-ended':
        return;
      default:
        unreachable(event);
    }
  }

  /** Follows the readings of the run's own cluster, which is the first that it reads. */
  #see({ access, view }: StampedEvent & { type: 'seen' }): void {
    this.#access ??= access;
    if (!isDeepStrictEqual(access, this.#access)) return;
    // A run that cannot affect the members does not show them, although it may read them.
    if (view === undefined || this.now !== undefined) this.now = view ?? 'unknown';
  }

  #addChange(where: Where): void {
    const before = this.changed.size;
    this.changed.add(where, where);
    if (!this.plan.covers(where)) this.#unplannedCount += this.changed.size - before;
  }

  #end({ where, status, error, halfWay, notMade }: StampedEvent & { type: 'ended' }): void {
    if (error === undefined || !inconclusive.has(error.code)) this.interrupted.delete(where);
    const counts = status === 'changed' && (this.check || !notMade);
    if (counts && !this.check) this.now &&= 'unknown';
    if (counts) this.#addChange(where);
    if (status === 'unknown') this.unknown.add(where, where);
    if ((status === 'failed' || status === 'unreachable') && error) this.failures.add(where, { where, error });
    if (halfWay) this.partialChanges.push(where);
  }
}
