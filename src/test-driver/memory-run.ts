// Runs a plan on the in-memory cluster as `quorate run` and `quorate resume` do, with the real engine, modules and
// guard.
import type { ErrorReport, RunResult, StampedEvent } from '../core/event.ts';
import type { Inventory, InventoryHost } from '../core/inventory.ts';
import type { Plan } from '../core/plan.ts';
import type { Connection } from '../core/transport.ts';
import { withoutUndefined } from '../core/without-undefined.ts';
import type { Io } from '../io/io.ts';
import type { MemoryCluster } from '../memory-cluster/cluster.ts';
import { type AtMoment, RunProcess } from '../memory-cluster/process.ts';
import { clusterMemoryOf } from '../memory-cluster/record.ts';
import { runDeps } from '../project/run/run-deps.ts';
import { createEventSink } from '../runner/journal/event-sink.ts';
import { recordedRunOf } from '../runner/journal/recorded-run.ts';
import { run } from '../runner/run.ts';
import type { Prompts, RunDeps } from '../runner/run-deps.ts';

export interface ProcessOptions {
  readonly allow?: readonly string[];
  readonly check?: boolean;
  readonly repeated?: boolean | undefined;
  /** If absent, the run behaves as if it had no terminal and `--yes` were given. */
  readonly prompts?: Prompts;
  /** Says whether an interrupted task that must run only once was completed, as `--assume-done` and `--repeat` do. */
  readonly decide?: Prompts['decide'];
  readonly at?: AtMoment;
  /** True for `quorate undo`. */
  readonly undoes?: boolean;
  /** For a resume: events to use in place of the journal that the earlier processes wrote. */
  readonly journal?: readonly StampedEvent[];
}

/** The result of one process of a run, which is either the original process or a resume. */
export interface MemoryRun {
  readonly outcome: RunResult | 'killed';
  readonly error: ErrorReport | undefined;
  /** The events that this process has written to the journal. */
  readonly events: readonly StampedEvent[];
  /** The executed commands, each as `host: command`. */
  readonly commands: readonly string[];
  resume(options?: ProcessOptions): Promise<MemoryRun>;
}

export interface PlannedRun {
  readonly io: Io;
  readonly plan: Plan;
  readonly inventory: Inventory;
  /** Returns the inventory as it is now, for `meta: refresh_inventory`. */
  readInventory(): Inventory;
  /**
   * Overrides how hosts are connected. By default, a host has only the programs that the in-memory cluster simulates.
   */
  readonly connect?: (host: InventoryHost) => Promise<Connection>;
}

/** The state that all processes of a run share. */
export interface BegunRun extends PlannedRun {
  readonly id: string;
  readonly allow: readonly string[];
  readonly journal: readonly StampedEvent[];
}

export async function beginRun(
  cluster: MemoryCluster,
  planned: PlannedRun,
  allow: readonly string[] = [],
): Promise<BegunRun> {
  // Two runs never begin in the same millisecond, so the time distinguishes them.
  await cluster.pass(1);
  return { ...planned, id: `r${cluster.clock.now().toString(36)}`, allow, journal: [] };
}

export async function runProcess(cluster: MemoryCluster, begun: BegunRun, options: ProcessOptions): Promise<MemoryRun> {
  const running = new RunProcess(cluster, options.at);
  await running.until(run(begun.plan, depsOf(running, begun, options)));
  const { events, commands } = running;
  const end = events.findLast(event => event.type === 'run-ended');
  const journal = [...begun.journal, ...events];
  if (!options.check) cluster.journals.set(begun.id, journal);
  return {
    outcome: end?.outcome ?? 'killed',
    error: end?.error,
    events,
    commands,
    resume: (again = {}) => runProcess(cluster, { ...begun, journal: again.journal ?? journal }, again),
  };
}

export function depsOf(running: RunProcess, begun: BegunRun, given: ProcessOptions): RunDeps {
  const { id, plan, inventory, allow, journal, connect } = begun;
  const { cluster, clock, interrupts } = running;
  const isResumed = journal.length > 0;
  const real = runDeps(
    { ...begun.io, clock },
    {
      id,
      plan,
      inventory,
      interrupts,
      prompts: given.prompts ?? withoutUndefined({ decide: given.decide }),
      eventSink: createEventSink(clock, running, [], journal.length),
      options: {
        forks: 10,
        check: given.check === true,
        yes: given.prompts === undefined,
        allow: isResumed ? (given.allow ?? []) : allow,
      },
      suggestions: { again: 'quorate run', details: `quorate runs show ${id}` },
      resume: `quorate resume ${id}`,
      undoCommand: `quorate undo ${id}`,
      repeated: given.repeated === true,
    },
  );
  const deps: RunDeps = {
    ...real,
    connect: host => running.connect(host.name, connect && (() => connect(host))),
    readInventory: async () => begun.readInventory(),
    localFile: (...file) => cluster.clock.standStill(real.localFile(...file)),
    findLocalProblem: async () => undefined,
    memory: clusterMemoryOf(cluster),
  };
  return isResumed
    ? { ...deps, recordedRun: recordedRunOf(journal, undefined, allow, given.undoes ? 'undo' : 'resume') }
    : deps;
}
