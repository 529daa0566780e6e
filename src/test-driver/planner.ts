// Reads the playbook of a test as `quorate run` does, but in the sandbox and for the hosts of the in-memory cluster.

import { dirname } from 'node:path';
import { isShippedName } from '../core/commands/next-command.ts';
import type { Inventory } from '../core/inventory.ts';
import { exit, type Io } from '../io/io.ts';
import { playbookPath } from '../io/playbook-paths.ts';
import { printDiagnostics } from '../io/print-diagnostics.ts';
import type { MemoryCluster } from '../memory-cluster/cluster.ts';
import type { TestCase } from '../playbook-tests/cases.ts';
import { inventoryOf } from '../playbook-tests/memory/inventory.ts';
import { checkProcedure } from '../project/check-procedure.ts';
import { readInputs } from '../project/inputs/inputs.ts';
import { varsFolders } from '../project/inventory/vars-folders.ts';
import { machineOf } from '../project/machine.ts';
import { planFrom } from '../project/plan.ts';
import { configuredSettings } from '../project/read-conventions.ts';
import type { LoadedPlan } from '../project/run/loaded-plan.ts';
import type { Inputs } from '../stage/stage.ts';

/** Thrown if `quorate run` would have ended before the first task. Carries the exit code and the output. */
export class NotStarted extends Error {
  readonly exitCode: number;

  constructor(exitCode: number, output: string) {
    super(output);
    this.exitCode = exitCode;
  }
}

export interface TestPlan extends LoadedPlan {
  readonly io: Io;
  readInventory(cluster: MemoryCluster): Inventory;
}

/** Builds the plan of a playbook for a cluster. Throws `NotStarted`. */
export type Planner = (cluster: MemoryCluster, playbook: string, inputs: Inputs) => Promise<TestPlan>;

/** Returns a planner that caches its plans across trials, because reading a playbook takes longer than running it. */
export function plannerFor(io: Io, testCase: TestCase, modules: readonly string[]): Planner {
  const plans = new Map<string, Promise<TestPlan>>();
  return (cluster, playbook, inputs) => {
    const key = JSON.stringify([playbook, inputs, [...cluster.platform.inventory(cluster).groups]]);
    return plans.getOrInsertComputed(key, () => plan(io, cluster, { ...testCase, playbook }, inputs, modules));
  };
}

async function plan(
  outer: Io,
  cluster: MemoryCluster,
  testCase: TestCase,
  given: Inputs,
  modules: readonly string[],
): Promise<TestPlan> {
  const { playbook } = testCase;
  const output: string[] = [];
  const terminal = { isTTY: false, columns: 80, write: (text: string) => void output.push(text) };
  const io = await withSettings({ ...outer, out: terminal, err: terminal }, playbook);
  if (!io) throw new NotStarted(exit.invalid, output.join(''));
  const project = { folder: dirname(playbookPath(io, playbook)), folders: varsFolders(io), machine: machineOf(io) };
  const inputs = await readInputs(io, [JSON.stringify(given)]);
  const loaded = await planFrom(io, playbook, { json: true, modules }, inventoryOf(cluster, testCase, project), inputs);
  if (typeof loaded === 'number') throw new NotStarted(loaded, output.join(''));
  if (!(await checkProcedure(io, loaded, {}))) throw new NotStarted(exit.invalid, output.join(''));
  const readInventory = (now: MemoryCluster): Inventory => {
    const { value = loaded.inventory } = inventoryOf(now, testCase, project);
    return { ...value, hosts: new Map([...loaded.inventory.hosts, ...value.hosts]) };
  };
  return { ...loaded, io, readInventory };
}

/** Applies ansible.cfg. Unlike a run, it reads no password file, because that can be a program. */
async function withSettings(io: Io, playbook: string): Promise<Io | undefined> {
  if (isShippedName(playbook)) return { ...io, conventions: { settings: {} } };
  const { settings, diagnostics } = configuredSettings(io);
  const errors = diagnostics.filter(({ severity }) => severity === 'error');
  await printDiagnostics(io, errors);
  return errors.length > 0 ? undefined : { ...io, conventions: { settings } };
}
