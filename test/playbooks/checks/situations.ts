// Runs a procedure in a situation in which some of its conditions decide otherwise than in its usual run.
import { expect } from 'vitest';
import type { ClusterOptions, MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import type { Inputs, MemoryRun } from '../../support/memory-cluster/runs.ts';
import { healthyNodes } from './faults.ts';
import { type ProcedureName, stage } from './procedures.ts';

const UNTIL_LOCK_EXPIRES_S = 130;

export interface Situation {
  readonly procedure: ProcedureName;
  readonly cluster?: Partial<ClusterOptions>;
  /** Brings the situation about. It may return inputs that depend on the cluster. */
  prepare?(cluster: MemoryCluster): Promise<Inputs | undefined> | undefined;
  /** An earlier run with the same inputs was killed when it reached the task whose name begins like this. */
  readonly killedAt?: string;
  /** Changes the cluster after that kill. */
  meanwhile?(cluster: MemoryCluster): Promise<unknown>;
  /** A fault that strikes during the run. */
  at?(cluster: MemoryCluster): AtMoment;
  readonly inputs?: Inputs;
  readonly allow?: readonly string[];
  /** The numbers of the nodes whose voters serve at the end. */
  readonly voters: readonly number[];
  /** The beginnings of the names of tasks that must run, and of those that must not. */
  readonly runs?: readonly string[];
  readonly skips?: readonly string[];
  /** The names of all tasks that tell the user something. */
  readonly reports: readonly string[];
  /** Checks the hosts at the end. */
  check?(cluster: MemoryCluster, run: MemoryRun): void;
}

/** Calls `strike` when a task starts whose name begins like this. */
export const atTask =
  (beginning: string, strike: () => 'kill' | undefined): AtMoment =>
  moment =>
    'event' in moment && moment.event.type === 'task-started' && moment.event.name.startsWith(beginning)
      ? strike()
      : undefined;

export async function expectSituation(situation: Situation): Promise<void> {
  const { procedure, inputs, allow, killedAt, voters, runs = [], skips = [], reports } = situation;
  const { cluster, run } = await stage(procedure, situation.cluster);
  const prepared = await situation.prepare?.(cluster);
  const choices = { inputs: { ...inputs, ...prepared }, allow };
  if (killedAt) {
    expect((await run({ ...choices, at: atTask(killedAt, () => 'kill') })).outcome).toBe('killed');
    await situation.meanwhile?.(cluster);
    await cluster.pass(UNTIL_LOCK_EXPIRES_S);
  }
  const ended = await run({ ...choices, at: situation.at?.(cluster), repeated: killedAt !== undefined });
  expect(ended.error).toBeUndefined();
  expect(healthyNodes(cluster).toSorted()).toEqual(voters.map(number => `node00${number}`));

  const tasks = ended.events.flatMap(event =>
    event.type === 'ended' && event.status !== 'skipped' ? event.where : [],
  );
  const hasRun = (beginning: string): boolean => tasks.some(({ name }) => name.startsWith(beginning));
  expect([...runs, ...skips].filter(hasRun)).toEqual(runs);
  expect(tasks.filter(({ module }) => module === 'debug').map(({ name }) => name)).toEqual(reports);
  situation.check?.(cluster, ended);
}
