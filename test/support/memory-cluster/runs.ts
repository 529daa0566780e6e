// Runs playbooks on the in-memory cluster as `quorate run` and `quorate resume` do, with the real engine, modules and guard.

import type { Io } from '../../../src/cli/io.ts';
import { readOptions } from '../../../src/cli/load/playbook.ts';
import { runDeps } from '../../../src/cli/load/run-deps.ts';
import { hasErrors } from '../../../src/core/diagnostic.ts';
import type { ErrorReport, RunResult, StampedEvent } from '../../../src/core/event.ts';
import type { Inventory } from '../../../src/core/inventory.ts';
import type { Plan } from '../../../src/core/plan.ts';
import type { Json } from '../../../src/core/value.ts';
import { analyzePlaybook } from '../../../src/language/analysis/analyze-playbook.ts';
import { resolve } from '../../../src/language/plan/resolve.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { type AtMoment, RunProcess } from '../../../src/memory-cluster/process.ts';
import { clusterMemoryOf } from '../../../src/memory-cluster/status.ts';
import { createEventSink } from '../../../src/runner/event-sink.ts';
import { recordedRunOf } from '../../../src/runner/journal/recorded-run.ts';
import { run } from '../../../src/runner/run.ts';
import type { Prompts, RunDeps } from '../../../src/runner/run-deps.ts';
import { memoryStage } from '../../../src/stage/memory-stage.ts';
import type { Stage } from '../../../src/stage/stage.ts';
import { ioOf } from './io.ts';

export type Inputs = Readonly<Record<string, Json>>;

export interface ProcessOptions {
  readonly allow?: readonly string[];
  readonly check?: boolean;
  readonly repeated?: boolean | undefined;
  /** Without them there is no terminal, and `--yes` is given. */
  readonly prompts?: Prompts;
  readonly at?: AtMoment;
  /** For a resume: the events of the earlier processes, instead of those that they wrote. */
  readonly journal?: readonly StampedEvent[];
}

/** How a process of a run has ended. */
export interface MemoryRun {
  readonly outcome: RunResult | 'killed';
  readonly error: ErrorReport | undefined;
  /** What this process has written to the journal. */
  readonly events: readonly StampedEvent[];
  /** Each as `host: command`. */
  readonly commands: readonly string[];
  resume(options?: ProcessOptions): Promise<MemoryRun>;
}

/** What all processes of a run share. */
interface Begun {
  readonly id: string;
  readonly plan: Plan;
  readonly inventory: Inventory;
  readonly allow: readonly string[];
  readonly journal: readonly StampedEvent[];
}

/** `playbook` is the name of a shipped one, or a text. Throws if a host gets a command that the model does not know. */
export async function runOn(
  cluster: MemoryCluster,
  playbook: string,
  inputs: Inputs = {},
  options: ProcessOptions = {},
): Promise<MemoryRun> {
  return await runProcess(cluster, await begin(cluster, playbook, inputs, options), options);
}

export const stageOn = (cluster: MemoryCluster): Stage => memoryStage(cluster, runOn);

/** For tests that call the engine themselves, in check mode. */
export async function checkOn(
  cluster: MemoryCluster,
  playbook: string,
  inputs: Inputs = {},
): Promise<{ plan: Plan; deps: RunDeps; commands: readonly string[] }> {
  const begun = await begin(cluster, playbook, inputs, {});
  const process = new RunProcess(cluster);
  return { plan: begun.plan, deps: depsOf(process, begun, { check: true }), commands: process.commands };
}

async function begin(
  cluster: MemoryCluster,
  playbook: string,
  inputs: Inputs,
  { allow = [] }: ProcessOptions,
): Promise<Begun> {
  const inventory = cluster.platform.inventory(cluster);
  const plan = await planOf(ioOf(cluster.clock), playbook, inputs, inventory);
  // Two runs never begin in the same millisecond, so this tells them apart.
  await cluster.pass(1);
  return { id: `r${cluster.clock.now().toString(36)}`, plan, inventory, allow, journal: [] };
}

async function runProcess(cluster: MemoryCluster, begun: Begun, options: ProcessOptions): Promise<MemoryRun> {
  const process = new RunProcess(cluster, options.at);
  await process.until(run(begun.plan, depsOf(process, begun, options)));
  const { events, commands } = process;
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

function depsOf(process: RunProcess, { id, plan, inventory, allow, journal }: Begun, given: ProcessOptions): RunDeps {
  const isResumed = journal.length > 0;
  const deps = runDeps(ioOf(process.clock, process.interrupts), {
    ...{ id, plan, inventory, interrupts: process.interrupts, prompts: given.prompts ?? {} },
    eventSink: createEventSink(process.clock, process, [], journal.length),
    options: {
      forks: 10,
      check: given.check === true,
      yes: given.prompts === undefined,
      allow: isResumed ? (given.allow ?? []) : allow,
    },
    suggestions: { again: 'quorate run', status: 'quorate status', details: `quorate runs show ${id}` },
    resume: `quorate resume ${id}`,
    repeated: given.repeated === true,
    ...(isResumed && { recordedRun: recordedRunOf(journal, undefined, allow) }),
  });
  return {
    ...deps,
    connect: ({ name }) => process.connect(name),
    ownTrouble: async () => undefined,
    memory: clusterMemoryOf(process.cluster),
  };
}

/** Reading a playbook takes longer than running it. */
const analyzed = new Map<string, ReturnType<typeof analyzePlaybook>>();

async function planOf(io: Io, playbook: string, values: Inputs, inventory: Inventory): Promise<Plan> {
  const isText = playbook.includes('\n');
  const path = isText ? 'site.yml' : `playbooks/${playbook}.yml`;
  const reading = readOptions(io);
  const readFile = (name: string): string | undefined => (isText && name === path ? playbook : reading.readFile(name));
  const key = `${inventory.clusters?.[0]?.platform} ${[...inventory.groups.keys()]} ${playbook}`;
  const analysis = analyzed.get(key) ?? analyzePlaybook(path, { ...reading, readFile, inventory });
  analyzed.set(key, analysis);
  const found = await analysis;
  const inputs = { source: { name: '-e', text: '' }, values };
  const plan = found.value && resolve(found.value, { inventory, inputs, limit: [], selection: { tags: [], skip: [] } });
  const diagnostics = [...found.diagnostics, ...(plan?.diagnostics ?? [])];
  if (!plan?.value || hasErrors(diagnostics)) throw new Error(diagnostics.map(({ message }) => message).join('\n'));
  return plan.value;
}
