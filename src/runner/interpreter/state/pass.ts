import { isLoginVariable } from '../../../core/ansible/connection-vars.ts';
import {
  executionKey,
  type LeftFile,
  type ManualTask,
  type RunEvent,
  type Status,
  type Where,
} from '../../../core/event.ts';
import { Executions, RECENT } from '../../../core/events/executions.ts';
import { Cancelled } from '../../../core/failure.ts';
import type { Evidence, PlannedChange, Risk } from '../../../core/guard.ts';
import type { ManualStep } from '../../../core/manual-steps.ts';
import type { RoleScope } from '../../../core/plan.ts';
import { isFinal, type RecordedResult } from '../../../core/recorded-run.ts';
import type { Template } from '../../../core/template.ts';
import { isMap, type Json, type Value } from '../../../core/value.ts';
import { Confirmations } from '../../dry-run/confirmations.ts';
import { type DryRunRecorder, type SkippedChange, withStartedLearners } from '../../dry-run/dry-run-recorder.ts';
import { ExpectedOverlays } from '../../dry-run/expected-overlays.ts';
import { KeptFiles } from '../../dry-run/kept-files.ts';
import { maskWhere } from '../../journal/masking/mask-event.ts';
import { type Decision, ResumeState } from '../../recovery/resume/resume-state.ts';
import { UndoLog } from '../../recovery/undo/undo-log.ts';
import type { RunDeps } from '../../run-deps.ts';
import { ClusterHistory } from '../../safety/cluster-history.ts';
import { Locks } from '../../safety/locks.ts';
import { hostOfViewMember } from '../../safety/membership.ts';
import { CommandWatch } from '../../safety/proof/command-watch.ts';
import { ProofLog } from '../../safety/proof/proof-log.ts';
import { type Fault, faultOf, haltsRun } from '../fault.ts';
import type { Connections } from '../hosts/connections.ts';
import { Semaphore } from '../parallel.ts';
import type { ExecutionResult } from '../tasks/result.ts';
import { RoleExports } from '../variables/role-exports.ts';
import { secretsOfRole } from '../variables/role-secrets.ts';
import { RunInventory } from '../variables/run-inventory.ts';
import type { Names } from '../variables/scope.ts';
import type { Batch } from './batch.ts';
import { DetachedJobs } from './detached-jobs.ts';
import { withoutDetails, withoutDiff } from './no-log.ts';
import { NotifiedHandlers } from './notified-handlers.ts';
import { ReadAhead } from './read-ahead-state.ts';
import type { RunContext } from './run-context.ts';
import { Totals } from './totals.ts';

const DEFAULT_FORKS = 50;

/**
 * The state of one pass over a plan: the real run, a check mode run, or the dry run before a real one. Everything that
 * outlives a task is stored here; the rest of the runner is functions.
 */
export class RunState implements RunContext {
  readonly deps: RunDeps;
  readonly connections: Connections;
  /** The inventory, including the hosts and groups that tasks have added. */
  readonly inventory: RunInventory;
  readonly check: boolean;
  readonly totals: Totals;
  /** Registers and facts by host; they outlive a play. */
  readonly hostVars = new Map<string, Map<string, Value>>();
  /** Hosts that failed or were unreachable; later plays skip them. */
  readonly failedHosts = new Map<string, Fault>();
  /** Each change that could harm a cluster is checked, made and settled before the next one is checked. */
  readonly changeTurns = new Semaphore(1);
  readonly promptTurns = new Semaphore(1);
  readonly jobs = new DetachedJobs();
  readonly readAhead = new ReadAhead();
  /** One semaphore per task, which enforces `throttle` under the strategy `free`. */
  readonly throttleTurns = new Map<string, Semaphore>();
  readonly evidence: Evidence[] = [];
  /** Check mode: the risks of the skipped changes, in order. */
  readonly assumed: Risk[] = [];
  /** Only in a simulation: changes that BCM will make by itself before the next change. */
  readonly pendingEffects: Risk[] = [];
  /**
   * Check mode: the number of skipped changes. After the first one, the real state of the hosts may differ from the
   * assumed one.
   */
  skippedChanges = 0;
  /** True once an expression has read `check_mode`: then a real pass may differ from this one. */
  readCheckMode = false;
  /** IDs of tasks that restart members on several hosts one after the other. */
  readonly rollingRestarts = new Set<string>();
  /** All assessed risks with their verdicts, in order. */
  readonly plannedChanges: PlannedChange[] = [];
  readonly confirmations = new Confirmations();
  /** The risks that `--allow` accepts in the cluster's current state. */
  allowed: readonly string[];
  /** The IDs of the clusters that the run has restored, or whose restore it completes. */
  readonly restoredClusters = new Set<string>();
  /** The hosts whose members the run is going to remove. */
  readonly leavingHosts = new Set<string>();
  readonly history: ClusterHistory;
  /** The results of earlier processes, keyed by execution. It is set only while a resumed run repeats its checks. */
  readonly completed: ReadonlyMap<string, RecordedResult> | undefined;
  /** Check mode: the executions whose changes were skipped. */
  readonly assumedAt: Where[] = [];
  readonly expectedOverlays = new ExpectedOverlays();
  readonly keptFiles = new KeptFiles();
  readonly locks: Locks;
  /** Completed changes, for the summary of a run that stops early. */
  readonly changed = new Executions(RECENT);
  readonly #underWay = new Map<string, Where>();
  /** Tasks that failed after they had started to change something. */
  readonly partialChanges: Where[] = [];
  /** The manual commands for the remaining tasks. A real run takes them over from its dry run. */
  readonly #byHand = new Map<string, ManualTask>();
  /** The user's answers to prompts, keyed by task and loop items. All hosts share them. */
  readonly promptAnswers = new Map<string, Promise<string>>();
  /** Recorded results of earlier processes that this pass has not used yet. */
  readonly resumeState: ResumeState;
  /** Files that the run has left on disks, including those of earlier processes. */
  readonly leftFiles = new Map<string, LeftFile>();
  /** The user's answers about interrupted tasks that must run only once, by execution. */
  readonly decisions = new Map<string, Decision>();
  readonly notifiedHandlers = new NotifiedHandlers();
  /** Results of tasks with `run_once`, by task and items, and the batch in which each ran. */
  readonly runOnceResults = new Map<string, { readonly result: ExecutionResult; readonly batch: Batch }>();
  /** Roles that run only once and are completed, by role, play and host. */
  readonly rolesDone = new Set<string>();
  /** The gathered facts of each host. They outlive a play. */
  readonly #facts = new Map<string, Map<string, Value>>();
  /** Hosts whose facts were gathered, and on which nothing has changed since. */
  readonly #haveCurrentFacts = new Set<string>();
  readonly #included = new Map<string, Map<string, Template>>();
  /** Variables that public roles have added to a play, by play. */
  readonly #exposed = new Map<string, RoleExports>();
  readonly commandWatch: CommandWatch;
  readonly proofs: ProofLog;
  readonly undo: UndoLog;
  /** IDs of tasks with `no_log`. */
  readonly noLogTasks = new Set<string>();
  /** IDs of tasks with `diff: false`. */
  readonly noDiffTasks = new Set<string>();
  readonly #recorder: DryRunRecorder | undefined;
  readonly #emit: (event: RunEvent) => void;
  #halted: Fault | undefined;
  #hasAnnouncedStop = false;

  constructor(
    deps: RunDeps,
    pass: {
      check: boolean;
      hosts: Iterable<string>;
      connections: Connections;
      emit: (event: RunEvent) => void;
      recorder?: DryRunRecorder;
      completed?: readonly RecordedResult[];
      allowed?: readonly string[];
    },
  ) {
    this.deps = deps;
    this.check = pass.check;
    this.connections = pass.connections;
    this.inventory = new RunInventory(deps.inventory);
    this.totals = new Totals(pass.hosts);
    this.#emit = pass.emit;
    this.#recorder = pass.recorder;
    this.allowed = pass.allowed ?? [...(deps.options.allow ?? []), ...(deps.recordedRun?.allowed ?? [])];
    this.completed = pass.completed && new Map(pass.completed.map(record => [executionKey(record.where), record]));
    this.history = new ClusterHistory(deps.clusters[0].access, {
      drift: (known, now) => deps.guard.drift(known, now),
      // A resume replays the journal before it has learned the addresses that the inventory lacks.
      hostOf: member => hostOfViewMember(pass.connections, member) ?? member.name,
    });
    for (const event of pass.check ? [] : (deps.recordedRun?.history ?? [])) this.history.add(event);
    this.commandWatch = new CommandWatch(this, pass.check ? [] : deps.recordedRun?.watchedVoters);
    this.proofs = new ProofLog(pass.check ? [] : deps.recordedRun?.history);
    this.undo = new UndoLog(pass.check ? undefined : deps.recordedRun, {
      emit: event => this.emit(event),
      mask: block => ({ ...block, within: deps.mask(block.within) }),
    });
    this.locks = new Locks(deps, pass.connections);
    this.resumeState = new ResumeState(deps.recordedRun, where => maskWhere(where, deps.mask));
  }

  /**
   * The maximum number of hosts to work on in parallel. With gateways, the default is all hosts, because they need no
   * local ssh processes.
   */
  get forks(): number {
    return this.deps.options.forks ?? (this.connections.usesGateways ? this.inventory.hosts.size : DEFAULT_FORKS);
  }

  /** Emits an event. Throws only if the journal cannot record a `changing` event; other failures halt the run. */
  emit(event: RunEvent): void {
    if (this.undo.isReplaying) return;
    if (!this.check) this.history.add(event);
    const withoutSecrets = 'where' in event && this.noLogTasks.has(event.where.task) ? withoutDetails(event) : event;
    const visible =
      withoutSecrets && 'where' in withoutSecrets && this.noDiffTasks.has(withoutSecrets.where.task)
        ? withoutDiff(withoutSecrets)
        : withoutSecrets;
    if (!visible) return;
    try {
      this.#emit(visible);
    } catch (error) {
      this.halt(faultOf(error));
      if (event.type === 'changing') throw error;
    }
  }

  /**
   * Records a change before it is made, so that it is known even after a power failure. Throws Failure
   * `journal-failed`.
   */
  async recordChange(event: Extract<RunEvent, { type: 'changing' }>): Promise<void> {
    this.undo.arm(event.where.host);
    this.emit(event);
    await this.deps.persisted?.();
  }

  /** Marks a change as in progress until its outcome is known. */
  beginChange(where: Where): void {
    this.#underWay.set(executionKey(where), where);
  }

  endChange(where: Where): void {
    this.#underWay.delete(executionKey(where));
  }

  isChanging(where: Where): boolean {
    return this.#underWay.has(executionKey(where));
  }

  get unfinishedChanges(): readonly Where[] {
    return [...this.#underWay.values()];
  }

  /** Copies a dry run's manual steps, expected overlays and user decisions into the real run. */
  adoptDryRun(dryRunResult: RunState): void {
    for (const { where, steps } of dryRunResult.remaining) this.noteManualSteps(where, steps);
    this.expectedOverlays.merge(dryRunResult.expectedOverlays);
    for (const [key, decision] of dryRunResult.decisions) this.decisions.set(key, decision);
  }

  /** Check mode: skips a change. Later tasks see its risks as if it had been made. */
  assumeChange(change: SkippedChange): void {
    if (change.starts) this.#markStarted();
    this.assumed.push(...this.pendingEffects.splice(0), ...change.risks);
    this.skippedChanges += 1;
    this.assumedAt.push(change.where);
    this.#recorder?.changeSkipped(change);
  }

  /** Check mode: from now on, members that a simulation has added count as started. */
  assumeStarted(): void {
    this.#markStarted();
    this.#recorder?.membersStarted();
  }

  #markStarted(): void {
    this.assumed.splice(0, this.assumed.length, ...withStartedLearners(this.assumed));
  }

  /** Check mode: assumes the evidence that a task would provide. */
  assumeEvidence(where: Where, evidence: Evidence): void {
    this.evidence.push(evidence);
    this.#recorder?.evidenceAssumed(where, evidence);
  }

  /** Check mode: sets a fact of `host`, or assumes that it would be set. */
  assumeFact(host: string, where: Where, name: string, value: Value): void {
    this.hostVarsOf(host).set(name, value);
    this.#recorder?.factSet(where, name, value);
  }

  /** Records the commands for a task, unless it has `no_log`. */
  noteManualSteps(where: Where, steps: readonly ManualStep[]): void {
    if (steps.length > 0 && !this.noLogTasks.has(where.task)) this.#byHand.set(executionKey(where), { where, steps });
  }

  /** Returns the manual commands for the remaining tasks, in order. */
  get remaining(): readonly ManualTask[] {
    return [...this.#byHand.values()];
  }

  /**
   * Emits the end of a task and counts it. `register` is the registered value, if it has more than the event's result.
   */
  taskEnded(
    event: { where: Where; status: Status; durationMs: number; result: Json } & Partial<EndedDetails>,
    register: Value = event.result,
  ): void {
    if (event.where.item === undefined) this.totals.count(event.where.host, event.status);
    if (event.status === 'changed' && !event.notMade && !this.check) this.changed.add(event.where, event.where);
    if (event.status === 'changed' || event.halfWay) this.#haveCurrentFacts.delete(event.where.on);
    if (event.halfWay) this.partialChanges.push(event.where);
    const key = executionKey(event.where);
    const byHand = this.check ? this.#byHand.get(key)?.steps : undefined;
    if (!this.check && isDone(event.status)) this.#byHand.delete(key);
    this.#recorder?.taskEnded(event, register, this.noLogTasks.has(event.where.task));
    this.emit({ type: 'ended', changes: [], ...event, ...(byHand === undefined ? {} : { byHand }) });
  }

  /** Emits that an earlier process completed the task. It is counted unless it runs `again`. */
  taskRecalled(record: RecordedResult, place: Where, again: boolean): void {
    const { status, changes, endedAtMs } = record;
    const where = { ...place, on: record.where.on };
    if (!again && where.item === undefined) {
      this.totals.count(where.host, status);
    }
    if (!again && status === 'changed' && !this.check) this.changed.add(where, where);
    if (status === 'changed') this.#haveCurrentFacts.delete(where.on);
    this.#recorder?.taskRecalled(record, again);
    this.emit({ type: 'recalled', where, status, changes, endedAtMs, ...(again ? { again } : {}) });
  }

  /** Halts the run if the fault concerns all hosts. The first such fault remains the reason. */
  halt(fault: Fault): void {
    if (haltsRun(fault)) this.#halted ??= fault;
  }

  /**
   * Returns the fault that prevents new tasks from starting, if any. `cleaning` is true for `always` sections, which
   * still run after most faults.
   */
  halted(cleaning: boolean): Fault | undefined {
    if (this.deps.abort.aborted) this.halt(faultOf(new Cancelled('interrupted at once by the user')));
    else if (this.deps.stop.aborted) this.#stop();
    const fault = this.#halted;
    if (!fault || !cleaning) return fault;
    const final = this.deps.abort.aborted || fault.kind === 'defect' || fault.failure.code === 'journal-failed';
    return final ? fault : undefined;
  }

  /** Halts the run after the first Ctrl-C, unless a block with `undo` has to be finished first. */
  #stop(): void {
    const block = this.undo.inProgress;
    if (!block) this.halt(faultOf(new Cancelled('interrupted by the user')));
    if (!block || this.#hasAnnouncedStop) return;
    this.#hasAnnouncedStop = true;
    this.emit({ type: 'warning', message: `the run stops after “${block.name}”; a second signal ends it at once` });
  }

  /**
   * Returns the signal that cancels a wait. The second Ctrl-C always cancels it, and the first does so except in
   * `always` sections and in blocks that have to be finished.
   */
  waitSignal(cleaning: boolean): AbortSignal {
    const { abort, stop } = this.deps;
    return cleaning || this.undo.inProgress ? abort : AbortSignal.any([abort, stop]);
  }

  /** The variables of a host from `include_vars`. */
  includedVarsOf(host: string): Map<string, Template> {
    const existing = this.#included.get(host);
    if (existing) return existing;
    const created = new Map<string, Template>();
    this.#included.set(host, created);
    return created;
  }

  /** Returns the variables that are visible inside a role, and masks the role's secrets from now on. */
  enterRole(role: RoleScope, names: Names): Names {
    const inside = names.inRole(role);
    for (const secret of secretsOfRole(role, inside)) this.deps.hide(secret);
    return inside;
  }

  roleExportsOf(play: string): RoleExports {
    const existing = this.#exposed.get(play);
    if (existing) return existing;
    const created = new RoleExports();
    this.#exposed.set(play, created);
    return created;
  }

  /** The gathered facts of a host, each as `ansible_NAME`. */
  factsOf(host: string): Map<string, Value> {
    const existing = this.#facts.get(host);
    if (existing) return existing;
    const created = new Map<string, Value>();
    this.#facts.set(host, created);
    return created;
  }

  hasCurrentFacts(host: string): boolean {
    return this.#haveCurrentFacts.has(host);
  }

  /** Rereads the inventory, and reapplies the hosts and groups that tasks have added. Throws Failure. */
  async refreshInventory(): Promise<void> {
    const current = await this.deps.readInventory?.();
    if (!current) return;
    this.inventory.replace(current);
    for (const host of this.inventory.hosts.values()) this.connections.addHost(host);
  }

  clearFacts(host: string): void {
    this.factsOf(host).clear();
    this.#haveCurrentFacts.delete(host);
    this.hostVarsOf(host).delete('ansible_facts');
  }

  /**
   * Sets a fact. Each entry of `ansible_facts` also becomes `ansible_NAME`, except for login variables, which would let
   * a host choose its own login.
   */
  setFact(host: string, name: string, value: Value): void {
    this.hostVarsOf(host).set(name, value);
    if (isLoginVariable(name)) this.#haveCurrentFacts.delete(host);
    if (name !== 'ansible_facts' || !isMap(value)) return;
    this.#haveCurrentFacts.add(host);
    for (const [fact, of] of Object.entries(value))
      if (!isLoginVariable(`ansible_${fact}`)) this.factsOf(host).set(`ansible_${fact}`, of);
  }

  /** The registers and facts of a host. */
  hostVarsOf(host: string): Map<string, Value> {
    const existing = this.hostVars.get(host);
    if (existing) return existing;
    const created = new Map<string, Value>();
    this.hostVars.set(host, created);
    return created;
  }
}

/** True if nothing remains to be done by hand. */
function isDone(status: Status): boolean {
  return isFinal(status) && status !== 'ignored' && status !== 'rescued';
}

type EndedDetails = Omit<Extract<RunEvent, { type: 'ended' }>, 'type' | 'where' | 'status' | 'durationMs' | 'result'>;
