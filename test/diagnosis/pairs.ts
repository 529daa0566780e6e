// Two faults strike the in-memory cluster, and the advice of `quorate status` is followed with the real playbooks. It must end in health,
// without a refusal or a circle, and with the newest data that survived.
import { expect } from 'vitest';
import type { StatusReport } from '../../src/diagnosis/report.ts';
import { randomFrom, shuffled } from '../campaigns/random.ts';
import { type MemoryCluster, memoryCluster, NODES } from '../support/memory-cluster/cluster.ts';
import { type Database, EtcdError, withoutKeys } from '../support/memory-cluster/database.ts';
import type { Machine } from '../support/memory-cluster/machine.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { statusOn } from '../support/memory-cluster/status.ts';
import { type Fault, faults } from './memory-faults.ts';

const MOST_STEPS = 9;

export interface Trial {
  readonly title: string;
  readonly voters: number;
  readonly pair: readonly Fault[];
  /** The nodes that the faults strike. */
  readonly nodes: readonly string[];
}

/** Every pair of faults with 1, 3 and 5 voters. The seed decides their order, and which members they strike. */
export function trialsOf(seed: number): readonly Trial[] {
  const random = randomFrom(seed);
  const named = Object.entries(faults);
  const pairs = named.flatMap((first, i) => named.slice(i).map(second => [first, second]));
  const trials = [1, 3, 5].flatMap(voters =>
    // The same fault twice needs two members.
    pairs
      .filter(([first, second]) => voters > 1 || first !== second)
      .map((pair): Trial => {
        const members = shuffled(NODES.slice(0, voters), random);
        const nodes = pair.map((_, i) => members[i % voters] ?? '');
        const title = `${voters} voters: ${pair.map(([name], i) => `${nodes[i]} ${name}`).join(', ')}`;
        return { title, voters, pair: pair.map(([, fault]) => fault), nodes };
      }),
  );
  return shuffled(trials, random);
}

interface Strike {
  readonly fault: Fault;
  readonly machine: Machine;
}

export async function leadsToHealth({ title, voters, pair, nodes }: Trial): Promise<void> {
  const cluster = await memoryCluster({ voters });
  cluster.write();
  await runOn(cluster, 'snapshot');
  cluster.write();
  await statusOn(cluster);
  const strikes = pair.map((fault, i): Strike => ({ fault, machine: cluster.machine(nodes[i] ?? '') }));
  for (const { fault, machine } of strikes) {
    await strike(cluster, fault, machine);
    await cluster.pass(5);
    cluster.write();
  }
  const surviving = newestSurvivingKeys(cluster, strikes);
  await cluster.pass(60);

  const { steps, report } = await follow(cluster, strikes);
  const story = steps.join('\n');
  expect(report.causes, story).toEqual([]);
  expect(cluster.healthyVoters.length, story).toBeGreaterThanOrEqual(3);
  expect(cluster.write(), story).toBe(true);
  for (const { data } of cluster.healthyVoters)
    expect(keysOf(data.database), story).toEqual(expect.arrayContaining([...surviving]));
  // A single voter has nobody to differ from.
  if (voters > 1)
    expect(
      cluster.healthyVoters.flatMap(({ data }) => data.database.flaw ?? []),
      story,
    ).toEqual([]);
  // A cluster that keeps its quorum is never restored.
  if (voters === 5 && !title.includes('never started')) expect(story).not.toContain('restore-cluster');
}

async function strike(cluster: MemoryCluster, fault: Fault, machine: Machine): Promise<void> {
  try {
    if (!fault.isEarly || cluster.healthyVoters.length > 0) await fault.strike(cluster, machine);
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
  }
}

const keysOf = ({ keys }: Database): readonly string[] => [...keys.keys()].filter(key => key.startsWith('/registry/'));

/** In any database or snapshot on a disk that can still be reached. */
function newestSurvivingKeys({ machines }: MemoryCluster, strikes: readonly Strike[]): readonly string[] {
  const gone = strikes.filter(({ fault }) => fault.shownAs && !fault.repair).map(({ machine }) => machine);
  const files = machines
    .filter(machine => !gone.includes(machine))
    .flatMap(({ disk }) => [...disk.below('/var').values(), ...disk.below('/cm/shared').values()]);
  const databases = files.flatMap(file => ('database' in file ? [file.database] : []));
  return databases.toSorted((a, b) => b.revision - a.revision).map(keysOf)[0] ?? [];
}

async function follow(
  cluster: MemoryCluster,
  strikes: readonly Strike[],
): Promise<{ steps: string[]; report: StatusReport }> {
  const steps: string[] = [];
  const unrepaired = new Set(strikes.filter(({ fault }) => fault.repair));
  for (;;) {
    const report = await statusOn(cluster);
    const [cause] = report.causes;
    if (!cause) return { steps, report };
    const shown = strikes.filter(
      ({ fault, machine }) => fault.shownAs?.some(kind => kind === cause.kind) && cause.text.includes(machine.name),
    );
    const repairable = shown.filter(one => unrepaired.delete(one));
    const advised = shown.length > 0 ? report.fallback?.plan[0]?.command : report.advice.command;
    const command = advised ?? decision(cluster, report);
    const step = (repairable.length === 0 && command) || report.advice.reason;
    if (steps.includes(step) || steps.length === MOST_STEPS)
      throw new Error(`a circle or a dead end: ${step}\n${steps.join('\n')}`);
    steps.push(step);
    for (const { fault, machine } of repairable) fault.repair?.(machine);
    if (step === command) await type(cluster, command, steps);
    await cluster.pass(90);
  }
}

/** Where no majority tells whose data are right, a person finds out. */
function decision({ healthyVoters }: MemoryCluster, { advice }: StatusReport): string | undefined {
  const spoilt = healthyVoters.find(({ data }) => data.database.flaw !== undefined);
  const [command] = /quorate run remove-member -e node=NODE/.exec(advice.reason) ?? [];
  return spoilt && command?.replace('NODE', spoilt.host.name);
}

async function type(cluster: MemoryCluster, command: string, steps: readonly string[]): Promise<void> {
  const [, cmsh] = /^cmsh -c '(.*)'$/.exec(command) ?? [];
  const [, playbook] = /^quorate run (\S+)/.exec(command) ?? [];
  const [server] = cluster.healthyVoters;
  if (cmsh !== undefined) return await cluster.cmsh(cmsh);
  if (server && command.includes('etcdctl del quorate/lock'))
    return cluster.etcd.update(server, database => withoutKeys(database, key => key === 'quorate/lock'));
  if (playbook === undefined) throw new Error(`nobody knows what this does: ${command}`);
  const inputs = Object.fromEntries([...command.matchAll(/-e (\w+)=(\S+)/g)].map(([, name, value]) => [name, value]));
  const allow = [...command.matchAll(/--allow (\S+)/g)].map(([, risk = '']) => risk);
  const { outcome, error } = await runOn(cluster, playbook, inputs, { allow });
  // Damage shows only when etcd is started.
  const isDamaged = cluster.machines.some(({ etcdFailure }) => /invalid database|wal/i.test(etcdFailure ?? ''));
  if (playbook === 'start-member' && outcome === 'failed' && isDamaged) return;
  expect({ outcome, error: error?.message }, steps.join('\n')).toEqual({ outcome: 'done', error: undefined });
}
