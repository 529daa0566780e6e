// Plays the trials of one test case on the in-memory cluster.

import { dirname, resolve } from 'node:path';
import { isShippedName } from '../core/commands/next-command.ts';
import type { StampedEvent } from '../core/event.ts';
import { Cancelled } from '../core/failure.ts';
import type { Io } from '../io/io.ts';
import { type ClusterOptions, type MemoryCluster, memoryCluster, NODES } from '../memory-cluster/cluster.ts';
import type { AtMoment } from '../memory-cluster/process.ts';
import type { Assumption } from '../playbook-tests/assumptions.ts';
import { faultsOf, releaseOf, type TestCase } from '../playbook-tests/cases.ts';
import { emptyPlays } from '../playbook-tests/empty-plays.ts';
import { type ProjectFile, populateHosts } from '../playbook-tests/memory/host-files.ts';
import { TestHosts } from '../playbook-tests/memory/hosts.ts';
import { type Repetition, repetitionsOf, type SeenMoment } from '../playbook-tests/memory/repetitions.ts';
import { missingStubs, Stubs, withHintOnEffects } from '../playbook-tests/memory/stubs.ts';
import { watchUnits } from '../playbook-tests/memory/unit-assumptions.ts';
import { MemoryWatch } from '../playbook-tests/memory/watch.ts';
import { TestFailure, type UnstubbedCall } from '../playbook-tests/problem.ts';
import { revertedStops } from '../playbook-tests/reverted-stops.ts';
import { type JudgedTrial, playTrial } from '../playbook-tests/trial.ts';
import { memoryStage, type RunOn } from '../stage/memory-stage.ts';
import type { Stage } from '../stage/stage.ts';
import { beginRun, type MemoryRun, type ProcessOptions, runProcess } from './memory-run.ts';
import { NotStarted, type Planner, plannerFor, type TestPlan } from './planner.ts';
import { readProjectFiles } from './project-files.ts';
import { type Sandboxed, sandboxed } from './sandbox.ts';

/**
 * A run with more events and commands than this is assumed to be stuck. The longest shipped playbook has about 2,000.
 */
const MAX_MOMENTS = 50_000;
/** The same goes for a task with more attempts than this. */
const MAX_ATTEMPTS = 5000;
/** Each missing answer costs another trial, so no more than these are searched. */
const MAX_QUESTIONS = 30;
const REBOOT_S = 30;

export interface MemoryOptions {
  /** Additional folders with custom modules. */
  readonly modules?: readonly string[] | undefined;
  readonly stop?: AbortSignal | undefined;
  /** Settings of the cluster that a test file cannot give. */
  readonly cluster?: Partial<ClusterOptions> | undefined;
}

export interface MemoryTrial extends JudgedTrial {
  /**
   * The repetitions with injected faults that the test requires. They can be derived only from the trial without such a
   * fault.
   */
  readonly repetitions: readonly Repetition[];
}

export function whyNotInMemory({ nodes }: TestCase): string | undefined {
  return nodes.length > NODES.length ? `the in-memory cluster has ${NODES.length} nodes; --lab has more` : undefined;
}

/** Returns a healthy cluster for the case, with a few keys. */
export async function clusterFor(testCase: TestCase, options: Partial<ClusterOptions> = {}): Promise<MemoryCluster> {
  const { test, members: voters, platform } = testCase;
  const apiServer = faultsOf(test).some(({ fault }) => fault.needsApiServer);
  const { etcd: version, site } = test.given ?? {};
  const cluster = await memoryCluster({ voters, platform, version, apiServer, bcm: releaseOf(test), site, ...options });
  for (let i = 0; i < 3; i += 1) cluster.write();
  return cluster;
}

/** What the runs of one trial share. */
interface TrialParts {
  readonly hosts: TestHosts;
  readonly watch: MemoryWatch;
  readonly disturb: AtMoment;
  /** Is called with the plan, just before each run. */
  begin(planned: TestPlan): void;
}

export class MemoryTrials {
  readonly #testCase: TestCase;
  readonly #options: MemoryOptions;
  readonly #answers: Stubs;
  readonly #sandbox: Sandboxed;
  readonly #project: Promise<readonly ProjectFile[]>;
  #planner: Planner;

  constructor(io: Io, testCase: TestCase, options: MemoryOptions = {}) {
    const { test, playbook } = testCase;
    this.#testCase = testCase;
    this.#options = options;
    this.#answers = new Stubs(test.answers ?? []);
    this.#sandbox = sandboxed(io, this.#answers);
    this.#project = isShippedName(playbook)
      ? Promise.resolve([])
      : readProjectFiles(dirname(resolve(io.cwd, playbook)));
    this.#planner = this.#newPlanner();
  }

  /** Lists the test's answers, each as used or unused by the trials so far. */
  answerAssumptions(): readonly Assumption[] {
    return this.#answers.assumptions();
  }

  /** Runs one trial on a fresh cluster. Throws `Cancelled` once `stop` has fired. */
  async play(repetition?: Repetition): Promise<MemoryTrial> {
    const trial = await this.#playOnce(repetition);
    const first = this.#questionOf(trial);
    if (!first) {
      const hasAnswered = this.answerAssumptions().some(({ kind }) => kind === 'answered');
      return hasAnswered ? { ...trial, problems: withHintOnEffects(trial.problems, trial.events) } : trial;
    }
    const others = trial.problems.filter(({ question }) => !question);
    return { ...trial, problems: [...others, missingStubs(await this.#allQuestions(first, repetition))] };
  }

  /** Repeats the trial with a neutral answer to each question so far, until it raises no new one. */
  async #allQuestions(
    first: UnstubbedCall,
    repetition?: Repetition,
  ): Promise<readonly [UnstubbedCall, ...UnstubbedCall[]]> {
    const questions: [UnstubbedCall, ...UnstubbedCall[]] = [first];
    while (questions.length < MAX_QUESTIONS) {
      this.#assume(questions);
      const next = this.#questionOf(await this.#playOnce(repetition));
      if (!next || questions.some(({ text }) => text === next.text)) break;
      questions.push(next);
    }
    this.#assume([]);
    return questions;
  }

  #assume(questions: readonly UnstubbedCall[]): void {
    this.#answers.provisional = questions.map(({ example }) => example);
    // A plan can depend on the answer of a lookup.
    this.#planner = this.#newPlanner();
  }

  #newPlanner(): Planner {
    return plannerFor(this.#sandbox.io, this.#testCase, this.#options.modules ?? []);
  }

  #questionOf({ problems }: MemoryTrial): UnstubbedCall | undefined {
    if (problems.length === 0) return undefined;
    return problems.find(({ question }) => question)?.question ?? this.#answers.doubt;
  }

  async #playOnce(repetition?: Repetition): Promise<MemoryTrial> {
    const project = await this.#project;
    const cluster = await clusterFor(this.#testCase, this.#options.cluster);
    populateHosts(cluster, project);
    this.#sandbox.reset(cluster.clock);
    const watch = new MemoryWatch(cluster, repetition?.failingVoter);
    const seen: SeenMoment[] = [];
    let isFirstRun = true;
    const disturb: AtMoment = moment => {
      if (!watch.isStarted) return undefined;
      watch.see(moment);
      if (!isFirstRun) return undefined;
      isFirstRun = !('event' in moment && moment.event.type === 'run-ended');
      seen.push({ moment, step: watch.step, voters: cluster.healthyVoters.map(({ host }) => host.name) });
      if (seen.length - 1 !== repetition?.at) return undefined;
      watch.failVoter();
      return repetition.failingVoter === undefined ? 'kill' : undefined;
    };
    let assumed: ((events: readonly StampedEvent[]) => readonly Assumption[]) | undefined;
    const begin = (planned: TestPlan): void => {
      if (!watch.isStarted || assumed) return;
      const ofUnits = watchUnits(cluster);
      assumed = events => [
        ...ofUnits(),
        ...revertedStops(cluster.platform.name, events),
        ...(isShippedName(this.#testCase.playbook) ? [] : emptyPlays(planned, events)),
      ];
    };
    const plain = memoryStage(
      cluster,
      this.#runner({ hosts: new TestHosts(cluster, this.#answers), watch, disturb, begin }),
    );
    const stage: Stage = { ...plain, run: (...given) => plain.run(...given).catch(asRunWithoutEvents) };
    const trial = await playTrial(stage, watch, this.#testCase);
    return {
      ...trial,
      assumptions: assumed?.(trial.events) ?? [],
      repetitions: repetitionsOf(this.#testCase.test, seen),
    };
  }

  #runner({ hosts, watch, disturb, begin }: TrialParts): RunOn {
    const { stop } = this.#options;
    const runOn: RunOn = async (cluster, playbook, inputs, options) => {
      const planned = await this.#planner(cluster, playbook, inputs);
      begin(planned);
      let moments = 0;
      let isStuck = false;
      const isOver = (): boolean => isStuck || stop?.aborted === true || !!this.#answers.missing;
      const at: AtMoment = moment => {
        const event = 'event' in moment ? moment.event : undefined;
        moments += 1;
        isStuck ||= moments > MAX_MOMENTS || (event?.type === 'retry' && event.attempt > MAX_ATTEMPTS);
        if (event?.type === 'changing') hosts.announce(event.where);
        options.at(moment);
        return isOver() ? 'kill' : disturb(moment);
      };
      const ports = { readInventory: () => planned.readInventory(cluster), connect: hosts.connect.bind(hosts) };
      const begun = await beginRun(cluster, { ...planned, ...ports }, options.allow);
      const first = await runProcess(cluster, begun, { ...options, at });
      const last =
        first.outcome === 'killed' && !isOver() ? await resumed(first, cluster, hosts, { ...options, at }) : first;
      if (stop?.aborted) throw new Cancelled('the tests were interrupted');
      if (isStuck) throw new TestFailure({ message: `the run does not get past ${watch.step}` });
      return last === first ? first : { ...last, events: [...first.events, ...last.events] };
    };
    // If the test lacks a stubbed answer, report that, because it is the cause of any other failure.
    return (...given) =>
      runOn(...given).finally(() => {
        if (this.#answers.missing) throw this.#answers.missing;
      });
  }
}

/**
 * Resumes a killed run. If that asks whether a task that must run only once was completed, it gets the true answer. The
 * run is killed both before and after the command of such a task, so both outcomes are tried.
 */
async function resumed(
  killed: MemoryRun,
  cluster: MemoryCluster,
  hosts: TestHosts,
  options: ProcessOptions,
): Promise<MemoryRun> {
  // A host that the run has rebooted must be back before anybody can check it.
  if (cluster.machines.some(({ isOn }) => !isOn)) await cluster.pass(REBOOT_S);
  return await killed.resume({ ...options, decide: async (_, where) => (hosts.wasMade(where) ? 'done' : 'again') });
}

function asRunWithoutEvents(error: unknown) {
  if (!(error instanceof NotStarted)) throw error;
  return { exitCode: error.exitCode, said: error.message, changes: [], events: [] };
}
