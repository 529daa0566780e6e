// Plays a scene with one part of its evidence missing.
import { type ClusterOptions, type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { Login } from '../../../src/memory-cluster/machine.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { setLogin } from '../../support/cluster-events.ts';
import {
  type FailureInjector,
  type FailureMode,
  failureModesOf,
  type Read,
  withFailingReads,
} from '../../support/memory-cluster/failing-reads.ts';
import { type Inputs, type MemoryRun, runOn } from '../../support/memory-cluster/runs.ts';
import { put } from '../lost-majority.ts';

export interface Scene {
  readonly name: string;
  /** By default, three voters run etcd 3.5 under systemd. */
  readonly site?: Partial<ClusterOptions>;
  readonly prepare?: (cluster: MemoryCluster) => unknown;
  readonly playbook: string;
  readonly inputs?: Inputs;
  readonly allow?: readonly string[];
  /** Judges a run that may make changes. Without it, the first change is the harm, and ends the run. */
  readonly isHarmed?: (cluster: MemoryCluster) => boolean;
  /** The gaps with which the scene looks just like a harmless one that must go on. The manual's limits name them. */
  readonly limits?: RegExp;
}

export const onHost = (host: string, task: string) =>
  `- hosts: ${host}\n  gather_facts: false\n  tasks:\n    - ${task}\n`;

export const service = (host: string, state: string) =>
  onHost(host, `systemd_service: { name: etcd, state: ${state}, no_block: true }`);

/** A read that fails, or a host that cannot be read while its etcd goes on. */
export type Gap =
  | { readonly read: Read; readonly way: FailureMode; readonly isOnce: boolean }
  | { readonly host: string; readonly login: Login };

function describeGap(gap: Gap): string {
  if ('login' in gap) return `${gap.host}: the login (${gap.login})`;
  return `${gap.read.text} (${gap.way}, ${gap.isOnce ? 'once' : 'for good'})`;
}

const LOGINS: readonly Login[] = ['hangs', 'refused', 'unprivileged'];

export function gapsIn(reads: readonly Read[]): readonly Gap[] {
  const hosts = new Set(reads.map(({ host }) => host).filter(host => host !== 'headnode'));
  return [
    ...reads.flatMap(read => failureModesOf(read).map(way => ({ read, way, isOnce: false }))),
    ...[...hosts].flatMap(host => LOGINS.map(login => ({ host, login }))),
  ];
}

export async function stage({ site, prepare }: Scene): Promise<MemoryCluster> {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd', version: '3.5.16', ...site });
  put(cluster, 'a', 'b', 'lease');
  await cluster.pass(60);
  await prepare?.(cluster);
  await cluster.pass(10);
  return cluster;
}

export interface Trial {
  readonly run: MemoryRun;
  readonly isHarmed: boolean;
}

export async function play(scene: Scene, cluster: MemoryCluster, afterDryRun?: () => void): Promise<Trial> {
  const at: AtMoment = moment => {
    if (!('event' in moment)) return undefined;
    if (moment.event.type === 'planned-changes') afterDryRun?.();
    return moment.event.type === 'changing' && !scene.isHarmed ? 'kill' : undefined;
  };
  const run = await runOn(cluster, scene.playbook, scene.inputs, { allow: scene.allow ?? [], at });
  return { run, isHarmed: scene.isHarmed?.(cluster) ?? run.outcome === 'killed' };
}

/** `isRepeated` is true if the failed read was made again in the same pass. */
async function playWithout(scene: Scene, gap: Gap): Promise<Trial & { isRepeated: boolean }> {
  const cluster = await stage(scene);
  let hasFailed = false;
  let isRepeated = false;
  const failing: FailureInjector = ({ host, text }) => {
    if ('login' in gap) return host === gap.host && gap.login === 'hangs' ? 'timeout' : undefined;
    if (text !== gap.read.text) return undefined;
    isRepeated ||= hasFailed;
    if (gap.isOnce && hasFailed) return undefined;
    hasFailed = true;
    return gap.way;
  };
  if ('login' in gap) setLogin(cluster, gap.host, gap.login);
  // The read fails once in each pass, or the real run would hide a hole that the dry run has shown.
  const failAgain = () => {
    hasFailed = false;
  };
  return { ...(await withFailingReads(failing, () => play(scene, cluster, failAgain))), isRepeated };
}

/** Plays the scene with each gap. A read that is repeated after its failure also fails only once, in a second trial. */
export async function* trialsOf(scene: Scene, gaps: readonly Gap[]): AsyncGenerator<Trial & { gap: string }> {
  for (const gap of gaps) {
    const trial = await playWithout(scene, gap);
    yield { ...trial, gap: describeGap(gap) };
    const once = { ...gap, isOnce: true };
    if (trial.isRepeated) yield { ...(await playWithout(scene, once)), gap: describeGap(once) };
  }
}
