// Runs one task of a module on the in-memory cluster, with the real engine and guards.
import { test } from 'vitest';
import type { Module } from '../../../src/core/module.ts';
import type { Json } from '../../../src/core/value.ts';
import { type ClusterOptions, type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { type MemoryRun, runOn } from '../../support/memory-cluster/runs.ts';
import { type EventOf, eventsOf } from '../../support/world.ts';

export type Params = Readonly<Record<string, Json>>;

export interface ModuleRun {
  readonly name: string;
  /** The default is BCM with three voters. */
  readonly cluster?: ClusterOptions;
  prepare?(cluster: MemoryCluster): unknown;
  /** The host of the task, by default the head node. */
  readonly on?: string;
  /** Tasks that come first, as they are written in a playbook. */
  readonly after?: readonly Params[];
  readonly params: Params;
  readonly check?: true;
  readonly allow?: readonly string[];
  verify(outcome: Outcome): unknown;
}

interface Outcome {
  readonly cluster: MemoryCluster;
  readonly run: MemoryRun;
  /** The end of the last task. It is absent if the dry run has stopped the run. */
  readonly task: EventOf<'ended'> | undefined;
  /** The texts that have shown what the run was waiting for. */
  readonly progress: readonly string[];
}

export const VERSIONED_MODULE = 'etcd/kube-default/3.4.23';

/** The parameters that reach etcd on node001 of BCM's cluster without the environment module. */
export const EXPLICIT_ACCESS = {
  endpoints: ['https://10.141.0.1:2379'],
  cacert: '/etc/site/ca.pem',
  cert: '/etc/site/client.pem',
  key: '/etc/site/client.key',
  etcdctl: '/opt/etcd/etcdctl',
  via: ['node002'],
};

/** The beginning of the commands that are run with `EXPLICIT_ACCESS`. */
export const EXPLICIT_ETCDCTL =
  '/opt/etcd/etcdctl --endpoints=https://10.141.0.1:2379 --cacert=/etc/site/ca.pem --cert=/etc/site/client.pem --key=/etc/site/client.key';

/** Declares one test for each run. */
export function testRuns(module: Module, runs: readonly ModuleRun[]): void {
  for (const { name, cluster: options = { voters: 3 }, on = 'headnode', after = [], check, allow, ...row } of runs) {
    test(name, async () => {
      const cluster = await memoryCluster(options);
      await row.prepare?.(cluster);
      const playbook = `${JSON.stringify([{ hosts: on, tasks: [...after, { [module.name]: row.params, register: 'result' }] }])}\n`;
      const run = await runOn(cluster, playbook, {}, { check, allow });
      const progress = eventsOf(run.events, 'progress').map(event => event.progress.text);
      await row.verify({ cluster, run, task: eventsOf(run.events, 'ended').at(-1), progress });
    });
  }
}

/** Adds a learner as a person would, without starting it. */
export async function addLearner(cluster: MemoryCluster, node: string): Promise<void> {
  const params = { name: node, peer_url: `https://${cluster.machine(node).address}:2380`, state: 'learner' };
  const { error } = await runOn(
    cluster,
    `${JSON.stringify([{ hosts: 'headnode', tasks: [{ etcdctl_member: params }] }])}\n`,
  );
  if (error) throw new Error(error.message);
}

export async function startLearner(cluster: MemoryCluster, node: string): Promise<void> {
  await addLearner(cluster, node);
  await cluster.platform.startLearner(cluster, cluster.machine(node));
  await cluster.pass(90);
}
