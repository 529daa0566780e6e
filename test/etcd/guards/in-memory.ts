// Asks the guard about the in-memory cluster directly, which takes a fraction of the time of a run.
import { expect } from 'vitest';
import {
  type GuardContext,
  type Judgement,
  type MembershipRisk,
  type Risk,
  refusalsOf,
  type ServiceRisk,
} from '../../../src/core/guard.ts';
import type { Host } from '../../../src/core/host.ts';
import { readOnly } from '../../../src/diagnosis/evidence/memory.ts';
import { membershipGuard } from '../../../src/etcd/guards/membership.ts';
import { leadingServer, peerUrlOf } from '../../../src/memory-cluster/by-hand.ts';
import { type ClusterOptions, type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { addMember } from '../../../src/memory-cluster/membership.ts';
import { RunProcess } from '../../../src/memory-cluster/process.ts';
import { clusterMemoryOf } from '../../../src/memory-cluster/record.ts';
import { clustersOf } from '../../../src/platforms/clusters.ts';
import { learnAddresses } from '../../../src/platforms/describe.ts';
import { platformOf } from '../../../src/platforms/registry.ts';
import { Connections } from '../../../src/runner/interpreter/hosts/connections.ts';
import { hostOf } from '../../../src/runner/interpreter/hosts/host.ts';
import {
  type FailureInjector,
  type FailureMode,
  withFailingReads,
} from '../../support/memory-cluster/failing-reads.ts';

export const guard = membershipGuard();

/** Changes the cluster before the guard is asked. */
export type Event = (cluster: MemoryCluster) => unknown;

export interface Scene {
  /** The default is three voters under systemd, of which node001 leads. */
  readonly cluster?: Partial<ClusterOptions>;
  readonly events?: readonly Event[];
  /** The changes that a dry run has skipped. If they are given, the guard is asked in check mode. */
  readonly assumed?: readonly Risk[];
  readonly failing?: FailureInjector;
  readonly context?: Partial<GuardContext>;
}

export interface Answer<T> {
  readonly value: T;
  readonly waitedMs: number;
  readonly commands: readonly string[];
}

/** Builds the scene, and calls `question` with node001 as a run would see it. */
export async function ask<T>(
  scene: Scene,
  question: (host: Host, cluster: MemoryCluster) => Promise<T>,
): Promise<Answer<T>> {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd', ...scene.cluster });
  cluster.write();
  await cluster.pass(5);
  for (const event of scene.events ?? []) await event(cluster);

  const running = new RunProcess(cluster);
  const inventory = cluster.platform.inventory(cluster);
  const clusters = clustersOf(inventory);
  const memory = readOnly(clusterMemoryOf(cluster).read);
  const site = { inventory, clusters, platform: platformOf(clusters[0]), learnAddresses, memory };
  const host = hostOf('node001', {
    connections: new Connections(site, 'test', ({ name }) => running.connect(name)),
    task: 'test',
    signal: running.interrupts.stop,
    clock: running.clock,
    check: scene.assumed !== undefined,
    assumed: scene.assumed ?? [],
    progress: () => undefined,
  });
  const beganMs = cluster.clock.now();
  const answer = withFailingReads(scene.failing ?? (() => undefined), async () => {
    const value = await question(host, cluster);
    return { value, waitedMs: cluster.clock.now() - beganMs, commands: running.commands };
  });
  await running.until(answer);
  return await answer;
}

export function judge(risk: Risk, scene: Scene = {}): Promise<Answer<Judgement>> {
  return ask(scene, async probe => {
    const [located = risk] = await guard.locate(risk, probe);
    return await guard.judge(located, { probe, evidence: [], nowMs: probe.clock.now(), ...scene.context });
  });
}

/** Returns the names of the risks for which the change is refused, or else the kind of its verdict. */
export async function verdictOn(risk: Risk, scene: Scene = {}): Promise<string> {
  const { verdict } = (await judge(risk, scene)).value;
  const refusals = refusalsOf(verdict);
  if (refusals.some(({ reason, next }) => !reason || !next))
    throw new Error('a refusal lacks its reason or its advice');
  return refusals.map(({ name }) => name).join(', ') || verdict.kind;
}

/** A row of a table of verdicts, which `verdictIs` checks. */
export type Row = [name: string, risk: Risk, scene: Scene, verdict: string];

export async function verdictIs(...[, risk, scene, verdict]: Row): Promise<void> {
  expect(await verdictOn(risk, scene)).toBe(verdict);
}

export function service(effect: ServiceRisk['effect'], hosts: string, more: Partial<ServiceRisk> = {}): ServiceRisk {
  return { kind: 'service', effect, hosts: hosts.split(' ').filter(Boolean), together: true, access: {}, ...more };
}

export const start = (hosts: string): Risk => ({ kind: 'start', hosts: hosts.split(' ') });

/** A change of the member on a node, such as node003. */
export function membership(change: MembershipRisk['change'], node: string): MembershipRisk {
  return { kind: 'membership', change, member: { peerUrl: `https://10.141.0.${node.at(-1)}:2380` }, access: {} };
}

/** Lets a program or a script of quorate fail on a host. */
export function fails(host: string, program: string, mode: FailureMode = 'error'): FailureInjector {
  return read => (read.host === host && read.program === program ? mode : undefined);
}

export const stopped =
  (...nodes: readonly string[]): Event =>
  async cluster => {
    for (const node of nodes) await cluster.platform.stop(cluster, cluster.machine(node));
    await cluster.pass(5);
  };

export const poweredOff =
  (...nodes: readonly string[]): Event =>
  async cluster => {
    for (const node of nodes) cluster.machine(node).powerOff();
    await cluster.pass(5);
  };

export const added =
  (node: string, role: 'learner' | 'voter' = 'learner'): Event =>
  cluster =>
    addMember(cluster.etcd, leadingServer(cluster), [peerUrlOf(cluster, node)], role === 'learner');

/** Gives the node of an added member its settings, and starts it. */
export const joined =
  (node: string): Event =>
  async cluster => {
    await cluster.platform.startLearner(cluster, cluster.machine(node));
    await cluster.pass(5);
  };

export const outOfSpace: Event = cluster => {
  const leader = leadingServer(cluster);
  cluster.etcd.update(leader, database => ({ ...database, fullIds: [leader.data.log.memberId] }));
};

/** Returns the dangers that the guard names without refusing the change. */
export async function warningsOn(risk: Risk, scene: Scene): Promise<readonly string[]> {
  const warnings: string[] = [];
  await judge(risk, { ...scene, context: { ...scene.context, warn: text => warnings.push(text) } });
  return warnings;
}
