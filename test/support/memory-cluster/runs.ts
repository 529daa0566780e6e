// Runs playbooks on the in-memory cluster as `quorate run` and `quorate resume` do, with the real engine, modules and guard.

import { hasErrors } from '../../../src/core/diagnostic.ts';
import type { Inventory } from '../../../src/core/inventory.ts';
import type { Plan } from '../../../src/core/plan.ts';
import type { Json } from '../../../src/core/value.ts';
import type { Io } from '../../../src/io/io.ts';
import { analyzePlaybook } from '../../../src/language/analysis/analyze-playbook.ts';
import { resolve } from '../../../src/language/plan/resolve.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { type Connect, RunProcess } from '../../../src/memory-cluster/process.ts';
import { readOptions } from '../../../src/project/playbook.ts';
import type { RunDeps } from '../../../src/runner/run-deps.ts';
import {
  type BegunRun,
  beginRun,
  depsOf,
  type MemoryRun,
  type ProcessOptions,
  runProcess,
} from '../../../src/test-driver/memory-run.ts';
import { memoryStage } from '../stage/memory-stage.ts';
import type { Stage } from '../stage/stage.ts';
import { withCompletePlans } from './complete-plans.ts';
import { ioOf } from './io.ts';
import { withLastingSuccess } from './lasting-success.ts';

export type { MemoryRun, ProcessOptions };

export class InvalidPlaybook extends Error {}

export type Inputs = Readonly<Record<string, Json>>;

export interface RunOptions extends ProcessOptions {
  /** In a sweep, replaces the delay that is drawn for CMDaemon. */
  readonly cmdaemonDelayS?: number;
  readonly connect?: Connect | undefined;
  /** Replaces the plan before it runs. */
  readonly editPlan?: (plan: Plan) => Plan;
}

/** `playbook` is a shipped one's name, a path or a text. Throws if a host gets a command that the model does not know. */
export async function runOn(
  cluster: MemoryCluster,
  playbook: string,
  inputs: Inputs = {},
  options: RunOptions = {},
): Promise<MemoryRun> {
  const begun = await begin(cluster, playbook, inputs, options);
  const run = await withLastingSuccess(cluster, options, () => runProcess(cluster, begun, options));
  const isShipped = /^[\w-]+$/.test(playbook);
  return isShipped ? withCompletePlans(playbook, run) : run;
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
  { allow = [], connect, editPlan = plan => plan }: RunOptions,
): Promise<BegunRun> {
  const inventory = cluster.platform.inventory(cluster);
  const io = ioOf(cluster.clock);
  const plan = editPlan(await planOf(io, playbook, inputs, inventory));
  return await beginRun(
    cluster,
    {
      io,
      plan,
      inventory,
      readInventory: () => cluster.platform.inventory(cluster),
      ...(connect && { connect: ({ name }) => connect(cluster, name) }),
    },
    allow,
  );
}

/** Reading a playbook takes longer than running it. */
const analyzed = new Map<string, ReturnType<typeof analyzePlaybook>>();

async function planOf(io: Io, playbook: string, values: Inputs, inventory: Inventory): Promise<Plan> {
  const isText = playbook.includes('\n');
  const file = playbook.endsWith('.yml') ? playbook : `playbooks/${playbook}.yml`;
  const path = isText ? 'site.yml' : file;
  const reading = readOptions(io);
  const readFile = (name: string): string | undefined => (isText && name === path ? playbook : reading.readFile(name));
  const key = `${inventory.clusters?.[0]?.platform} ${[...inventory.groups.keys()]} ${playbook}`;
  const analysis = analyzed.get(key) ?? analyzePlaybook(path, { ...reading, readFile, inventory });
  analyzed.set(key, analysis);
  const found = await analysis;
  const inputs = { source: { name: '-e', text: '' }, values };
  const plan = found.value && resolve(found.value, { inventory, inputs, limit: [], selection: { tags: [], skip: [] } });
  const diagnostics = [...found.diagnostics, ...(plan?.diagnostics ?? [])];
  if (!plan?.value || hasErrors(diagnostics))
    throw new InvalidPlaybook(diagnostics.map(({ message }) => message).join('\n'));
  return plan.value;
}
