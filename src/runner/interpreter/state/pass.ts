import type { SnapshotEvidence } from '../../../core/guard.ts';
import type { Semaphore } from '../../../core/limits/parallel.ts';
import type { Value } from '../../../core/value.ts';
import type { TaskFault } from '../fault.ts';
import type { InterpreterHooks } from '../parts.ts';
import type { RunContext } from '../run-context.ts';
import { Variables } from '../variables/variables.ts';
import { DetachedJobs } from './detached-jobs.ts';
import { FormerResults } from './former-results.ts';
import type { HiddenTasks } from './no-log.ts';
import { NotifiedHandlers } from './notified-handlers.ts';
import { Progress } from './progress.ts';
import { ReadAhead } from './read-ahead-state.ts';
import { RecordedLoops } from './recorded-loops.ts';
import { ResultFlow } from './result-flow.ts';
import { RoleRuns } from './role-runs.ts';

const DEFAULT_FORKS = 50;

/** Coordinates the hosts of a pass in work that runs only once, or on a limited number of hosts at a time. */
interface SharedState {
  readonly roleRuns: RoleRuns;
  /** The user's answers to prompts, by task, items and batch. */
  readonly promptAnswers: Map<string, Promise<string>>;
  /** The answers that the user has given to earlier processes of the run, under the same keys. */
  readonly recordedAnswers: Map<string, Value>;
  /** One semaphore for each task, which enforces `throttle` under the strategy `free`. */
  readonly throttleSemaphores: Map<string, Semaphore>;
}

/** The interpreter's dependencies for one pass. */
export interface PassDeps extends RunContext, InterpreterHooks {
  readonly failedHosts: Map<string, TaskFault>;
  readonly hiddenTasks: HiddenTasks;
  /**
   * Returns the signal that cancels a wait. The second Ctrl-C always cancels it, and the first does so except in
   * `always` sections and in blocks that have to be finished.
   */
  waitSignal(cleaning: boolean): AbortSignal;
}

/** The interpreter's state in one pass over a plan: the real run, a run in check mode, or the dry run before a real one. */
export interface Pass extends PassDeps {
  readonly variables: Variables;
  readonly progress: Progress;
  readonly notifiedHandlers: NotifiedHandlers;
  readonly loops: RecordedLoops;
  readonly former: FormerResults;
  readonly resultFlow: ResultFlow;
  readonly jobs: DetachedJobs;
  readonly readAhead: ReadAhead;
  readonly shared: SharedState;
  /** The evidence that tasks have produced, such as that a snapshot exists. Probes get this list. */
  readonly evidence: SnapshotEvidence[];
}

export function newPass(passDeps: PassDeps, hosts: Iterable<string>): Pass {
  return {
    ...passDeps,
    variables: new Variables(),
    progress: new Progress(hosts),
    notifiedHandlers: new NotifiedHandlers(),
    loops: new RecordedLoops(passDeps),
    former: new FormerResults(passDeps.deps),
    resultFlow: new ResultFlow(),
    jobs: new DetachedJobs(),
    readAhead: new ReadAhead(),
    shared: {
      roleRuns: new RoleRuns(),
      promptAnswers: new Map(),
      recordedAnswers: new Map(),
      throttleSemaphores: new Map(),
    },
    evidence: [],
  };
}

/**
 * The maximum number of hosts to work on in parallel. With gateways, the default is all hosts, because they need no local
 * ssh processes.
 */
export function forksOf({ deps, connections, inventory }: Pass): number {
  return deps.options.forks ?? (connections.usesGateways ? inventory.hosts.size : DEFAULT_FORKS);
}
