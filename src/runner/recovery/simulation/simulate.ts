import { hostsOf, tasksOfPlan } from '../../../core/plan.ts';
import type { KillPoint, SimulationFinding, SimulationReport } from '../../../core/simulation.ts';
import { Connections } from '../../interpreter/hosts/connections.ts';
import { loginOfRun } from '../../interpreter/hosts/login.ts';
import { compareOutcomes } from './compare-outcomes.ts';
import { type CrashState, crashStateKey, crashStatesOf, freshState } from './crash-state.ts';
import { randomFrom } from './random.ts';
import { type SimulatedPass, type SimulationContext, simulatedPass } from './simulated-pass.ts';
import { runDueWork } from './virtual-clock.ts';

export interface SimulateOptions {
  /**
   * If set, the simulation also tries chains of random kills that interrupt resumes too, besides one kill at each
   * journal line.
   */
  readonly chains?: { readonly kills: number; readonly seed: number };
  /** Measures real time, in ms. */
  readonly stopwatch: () => number;
}

/** The maximum number of random kills of one run. */
const MAX_KILLS_PER_RUN = 15;
/** The maximum number of runs for which a finding lists the kill points. */
const MAX_LISTED_RUNS = 20;
/** The simulated delay before some resumes, long enough for guards to reject snapshots as too old. */
const RESUME_DELAY_MS = 60 * 60_000;

/**
 * Simulates that the run is killed after each line of its journal, and then resumed or run again. It uses the real
 * engine in check mode, on the cluster as it would be by then, and contacts hosts only for what the plan has not read
 * yet. Returns undefined if the user stops it.
 */
export async function simulateKills(
  { plan, deps, cache, assemble }: Pick<SimulationContext, 'plan' | 'deps' | 'cache' | 'assemble'>,
  { chains, stopwatch }: SimulateOptions,
): Promise<SimulationReport | undefined> {
  const hosts = hostsOf(plan);
  const connections = new Connections(deps, 'simulation', (host, signal) => cache.connect(host, signal), true);
  connections.defaultLogin = loginOfRun(tasksOfPlan(plan));
  const context: SimulationContext = { plan, hosts, deps, connections, cache, assemble };
  cache.freeze();
  const start = freshState(deps.clock.now());
  const undisturbed = await simulatedPass(context, start, true);
  const beganMs = stopwatch();
  const killedRuns = new KilledRuns(context, undisturbed);
  if (undisturbed.outcome !== 'done') {
    await killedRuns.resume([start]);
    return { boundaries: 0, states: 0, ...killedRuns.report(), durationMs: stopwatch() - beganMs };
  }
  const crashStates = crashStatesOf(undisturbed.log, start);
  for (const crashState of crashStates) {
    if (deps.stop.aborted) return undefined;
    await killedRuns.resume([crashState]);
    await killedRuns.runAgain(crashState);
  }
  const durationMs = stopwatch() - beganMs;
  const states = killedRuns.states;
  const random = chains && (await simulateRandomKills(killedRuns, crashStates, chains, deps.stop));
  if (deps.stop.aborted) return undefined;
  return {
    boundaries: crashStates.reduce((sum, { lines }) => sum + lines, 0),
    states,
    chains: random && { ...random, states: killedRuns.states },
    ...killedRuns.report(),
    durationMs,
  };
}

/** A simulated resume. It is computed once and reused for all crash states with the same key. */
interface ResumedRun {
  readonly from: CrashState;
  readonly pass: SimulatedPass;
}

/** Continues killed runs, and collects how they end. */
class KilledRuns {
  readonly #context: SimulationContext;
  readonly #undisturbed: SimulatedPass;
  readonly #passes = new Map<string, ResumedRun>();
  readonly #asks = new Map<string, KillPoint>();
  readonly #findings = new Map<string, SimulationFinding>();
  readonly #anew = new Map<string, SimulationFinding>();
  readonly #runAgainFrom = new Set<string>();
  #failed = 0;
  #undecided = 0;
  #undecidedAnew = 0;

  constructor(context: SimulationContext, undisturbed: SimulatedPass) {
    this.#context = context;
    this.#undisturbed = undisturbed;
  }

  /** The number of crash states that a resume can distinguish. */
  get states(): number {
    return this.#passes.size;
  }

  /** Resumes a run from its last crash state, and compares the outcome with the undisturbed run's. */
  async resume(chain: readonly CrashState[], laterMs = 0): Promise<void> {
    const last = chain.at(-1);
    if (!last) return;
    const { pass } = await this.resumedRun(last, laterMs);
    if (pass.asked) this.#asks.set(JSON.stringify(last.killed), last.killed);
    this.#compare(pass, chain, false);
  }

  /** Returns the run that continues from a crash state. */
  async resumedRun(from: CrashState, laterMs: number): Promise<ResumedRun> {
    const key = crashStateKey({ ...from, atMs: from.atMs + laterMs });
    const known = this.#passes.get(key);
    if (known) return known;
    const made = { from, pass: await simulatedPass(this.#context, from, false, laterMs) };
    this.#passes.set(key, made);
    return made;
  }

  /** Runs the playbook from the start instead of resuming, and compares the outcome with the undisturbed run's. */
  async runAgain(from: CrashState): Promise<void> {
    const key = JSON.stringify([from.made, from.changes > 0, from.pendingEffects]);
    if (this.#runAgainFrom.has(key)) return;
    this.#runAgainFrom.add(key);
    this.#compare(await simulatedPass(this.#context, from, true), [from], true);
  }

  report(): Pick<SimulationReport, 'asks' | 'failed' | 'findings' | 'anew' | 'undecided' | 'undecidedAnew'> {
    const [findings, anew] = [[...this.#findings.values()], [...this.#anew.values()]];
    const [failed, undecided, undecidedAnew] = [this.#failed, this.#undecided, this.#undecidedAnew];
    return { asks: [...this.#asks.values()], failed, findings, anew, undecided, undecidedAnew };
  }

  #compare(pass: SimulatedPass, chain: readonly CrashState[], anew: boolean): void {
    const { found, undecided } = compareOutcomes(this.#undisturbed, pass, anew);
    if (undecided && anew) this.#undecidedAnew += 1;
    else if (undecided) this.#undecided += 1;
    const all = anew ? this.#anew : this.#findings;
    const killed = chain.map(one => one.killed);
    if (found.length > 0 && !anew) this.#failed += 1;
    for (const one of found) {
      const key = `${one.kind} ${one.message}`;
      const { times = 0, killed: before = [] } = all.get(key) ?? {};
      all.set(key, { ...one, times: times + 1, killed: times < MAX_LISTED_RUNS ? [...before, killed] : before });
    }
  }
}

/** Kills runs at random points, resumes them and kills them again, until the number of kills is reached. */
async function simulateRandomKills(
  runs: KilledRuns,
  first: readonly CrashState[],
  { kills, seed }: { readonly kills: number; readonly seed: number },
  stop: AbortSignal,
) {
  const random = randomFrom(seed);
  let [done, count, longest] = [0, 0, 0];
  while (done < kills && !stop.aborted) {
    const length = Math.min(1 + Math.floor(random() * MAX_KILLS_PER_RUN), kills - done);
    const chain: CrashState[] = [];
    let crashStates = first;
    let laterMs = 0;
    while (chain.length < length) {
      const next = randomState(crashStates, random);
      chain.push(next);
      laterMs = random() < 0.2 ? RESUME_DELAY_MS : 0;
      if (chain.length < length) {
        const { from, pass } = await runs.resumedRun(next, laterMs);
        if (pass.outcome !== 'done') break;
        crashStates = crashStatesOf(pass.log, from);
      }
    }
    await runs.resume(chain, laterMs);
    done += chain.length;
    count += 1;
    longest = Math.max(longest, chain.length);
    // Yield to the event loop so that Ctrl-C can be handled.
    await runDueWork();
  }
  return { seed, kills: done, runs: count, longest };
}

/** Chooses a crash state at random, weighted by the lines of the journal that lead to it. */
function randomState(crashStates: readonly CrashState[], random: () => number): CrashState {
  let left = random() * crashStates.reduce((sum, { lines }) => sum + lines, 0);
  const found = crashStates.find(({ lines }) => {
    left -= lines;
    return left < 0;
  });
  const last = found ?? crashStates.at(-1);
  if (!last) throw new Error('a run has at least one crash state');
  return last;
}
