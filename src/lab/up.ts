import { chmod, mkdir, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { anyHostAlive, labProcesses, removeLabTraces } from './cleanup.ts';
import { type Lab, powerOn, provisionHost } from './hosts.ts';
import { makeIdentities } from './identity.ts';
import { type EtcdChoice, withEtcd } from './image/etcd.ts';
import { ensureImage } from './image/image.ts';
import { ANSIBLE_PACKAGES } from './image/recipe.ts';
import { installControlPlane } from './kubeadm/install.ts';
import type { StackName } from './kubeadm/layout.ts';
import { ensureInstallation } from './kubeadm/programs.ts';
import { withFileLock } from './lock.ts';
import type { Machine } from './machine.ts';
import { type HostName, headNode, secondHeadNode } from './names.ts';
import { makeSwitch } from './network.ts';
import { hostPaths, labPaths } from './paths.ts';
import { LabProblem } from './problem.ts';
import { hasBcm, type LabRecord, nameOption, readRecord, writeRecord } from './record.ts';
import { type ReleaseName, releases } from './releases.ts';
import { controlPlaneOf, etcdPortsOf, firstMembers, type SiteTraits } from './site/traits.ts';
import { initialState, type Profile, STATE_FILE } from './standin/state.ts';
import { installMembers } from './systemd/install.ts';
import type { SystemdInstallation } from './systemd/installation.ts';
import { waitForBcm, waitForEtcd, waitForSsh } from './waiting/readiness.ts';
import { readWatchers, watchersProblem } from './watchers.ts';

export interface UpOptions {
  readonly name: string;
  readonly nodes: readonly HostName[];
  readonly heads: 1 | 2;
  /** The number of nodes, counted from the first, that start as etcd members. */
  readonly members: number;
  readonly profile: Profile;
  /** Multiplies the delays shown in the vendor's article; 1 is real time. */
  readonly scale: number;
  /** An etcd version to use instead of the one in the machine's Debian release. */
  readonly etcd?: EtcdChoice | undefined;
  readonly bcm: ReleaseName;
  readonly site: SiteTraits;
  /** Set to run etcd with plain systemd units instead of BCM. */
  readonly systemd?: SystemdInstallation | undefined;
  /** Set for a control plane of kubeadm instead of BCM. */
  readonly isKubeadm?: boolean;
  /** The version of that control plane, if it is not the usual one. */
  readonly kubernetes?: StackName | undefined;
  /** Set if the hosts need ansible-core and a whole Python. */
  readonly ansible?: true;
  /** Keep the hosts if the lab does not come up. */
  readonly keepFailed?: true;
  /** A real kube-apiserver, instead of the stand-in. */
  readonly apiServerProgram?: string | undefined;
}

/**
 * Creates a lab and waits until its etcd serves requests. It cleans up after a failure or an abort. If the process is
 * killed, `down` or the next `up` removes the remains.
 */
export async function up(machine: Machine, options: UpOptions): Promise<void> {
  if (options.members > options.nodes.length)
    throw new LabProblem(
      'usage',
      `${options.members} members need as many nodes, and there are ${options.nodes.length}`,
    );
  const startedMs = machine.nowMs();
  await withLabLock(machine, options.name, async () => {
    await clearTheDead(machine, options.name);
    try {
      await make(machine, options);
    } catch (error) {
      if (!machine.signal.aborted) throw await afterFailure(machine, options, error);
      machine.say('stopped; removing what was made');
      await removeLabTraces(machine, options.name);
      throw machine.signal.reason;
    }
  });
  machine.say(`practice cluster "${options.name}" is up after ${seconds(machine.nowMs() - startedMs)}`);
}

/** Removes a lab completely. Returns whether it existed. */
export async function down(machine: Machine, name: string): Promise<boolean> {
  return withLabLock(machine, name, async () => {
    const there = (await readRecord(labPaths(machine.stateDir, name))) !== undefined;
    const processes = await labProcesses(machine, name);
    await removeLabTraces(machine, name);
    return there || processes.length > 0;
  });
}

/** Runs `work` under the lab's lock, so that only one `up`, `down`, fault or checkpoint runs at a time. */
export async function withLabLock<T>(machine: Machine, name: string, work: () => Promise<T>): Promise<T> {
  const { lock } = labPaths(machine.stateDir, name);
  await mkdir(dirname(lock), { recursive: true });
  const busy = new LabProblem(
    'failed',
    `another quorate is changing practice cluster "${name}" right now`,
    'wait for it, and try again',
  );
  return withFileLock(lock, busy, work);
}

/** Removes a lab that failed to come up, unless the user asked to keep it. Returns the error to report. */
async function afterFailure(machine: Machine, { name, keepFailed }: UpOptions, error: unknown): Promise<unknown> {
  const paths = labPaths(machine.stateDir, name);
  const record = await readRecord(paths);
  if (keepFailed && record) {
    await writeRecord(paths, { ...record, phase: 'made' });
    return error;
  }
  await removeLabTraces(machine, name);
  const isOfMachine = error instanceof LabProblem || (error instanceof Error && 'errno' in error);
  if (!isOfMachine || (error instanceof LabProblem && error.kind !== 'failed')) return error;
  const hint = 'nothing of the practice cluster is left; to keep its hosts and look at them, add --keep-failed';
  return new LabProblem('failed', error.message, record ? hint : undefined);
}

async function clearTheDead(machine: Machine, name: string): Promise<void> {
  const record = await readRecord(labPaths(machine.stateDir, name));
  if (record?.phase === 'made' && (await anyHostAlive(name))) {
    const named = nameOption(name);
    throw new LabProblem(
      'usage',
      `practice cluster "${name}" is up already`,
      `quorate lab status${named}, or quorate lab down${named} to remove it`,
    );
  }
  if (record !== undefined) {
    machine.say(
      `clearing what is left of practice cluster "${name}", ${record.phase === 'made' ? 'none of whose hosts runs any more' : 'which was never finished'}`,
    );
  }
  await removeLabTraces(machine, name);
}

async function make(machine: Machine, options: UpOptions): Promise<void> {
  const phase = phases(machine);
  const own = await ensureImage(machine, options.name, options.ansible ? ANSIBLE_PACKAGES : []);
  const image = options.etcd === undefined ? own : await withEtcd(machine, options.name, own, options.etcd);
  const kubeadm = options.isKubeadm
    ? await ensureInstallation(machine, options.name, image, options.kubernetes)
    : undefined;
  await phase('image');
  const problem = watchersProblem(await readWatchers(), options.nodes.length + options.heads);
  if (problem !== undefined) throw problem;
  const paths = labPaths(machine.stateDir, options.name);
  const { nodes } = options;
  const heads = [headNode, secondHeadNode].slice(0, options.heads);
  const members = firstMembers(options.site, nodes, options.members);
  const release = releases[options.bcm];
  const record: LabRecord = {
    format: 1,
    name: options.name,
    phase: 'making',
    hosts: [...heads, ...nodes].map(host => ({ ...host, power: 'off', cut: false })),
    members,
    site: options.site,
    systemd: options.systemd,
    kubeadm,
    profile: options.profile,
    scale: options.scale,
    etcdVersion: image.etcdVersion,
    bcmVersion: release.version,
    etcdPorts: etcdPortsOf(options.site),
    controlPlane: release.staticPods ? controlPlaneOf(options.site, nodes) : [],
    apiServerProgram: options.apiServerProgram,
    imageRoot: image.root,
    etcdPrograms: image.etcdPrograms,
  };
  const lab: Lab = { machine, paths, record };
  for (const directory of [paths.shared, join(paths.database, 'etcd')]) await mkdir(directory, { recursive: true });
  await chmod(paths.database, 0o700);
  await writeRecord(paths, record);
  await makeIdentities(
    machine,
    options.name,
    paths,
    record.hosts.map(host => host.name),
  );
  for (const host of record.hosts) await provisionHost(lab, host);
  if (hasBcm(record)) await writeStandinState(lab, heads, nodes);
  await phase('disks');
  await makeSwitch(machine, options.name);
  await powerOn(lab, record.hosts);
  await phase('power');
  await waitForSsh(lab, 60_000);
  await phase('ssh');
  await writeRecord(paths, { ...record, phase: 'made' });
  if (record.systemd) await installMembers(lab, record.systemd);
  if (record.kubeadm) await installControlPlane(lab);
  await waitForEtcd(
    lab,
    record.hosts.filter(host => members.includes(host.name)),
    60_000,
  );
  await phase('etcd');
  if (hasBcm(record)) {
    await waitForBcm(lab, 60_000);
    await phase('BCM');
  }
  phase.report();
  if (options.site.length > 0) machine.say(`the site has these traits: ${options.site.join(', ')}`);
}

async function writeStandinState(lab: Lab, heads: readonly HostName[], nodes: readonly HostName[]): Promise<void> {
  const { members, site, profile, scale, etcdVersion, bcmVersion, etcdPorts: ports, controlPlane } = lab.record;
  const [, secondHeadnode] = heads;
  const second = secondHeadnode === undefined ? {} : { secondHeadnode };
  const state = initialState({
    nodes,
    headnode: headNode,
    ...second,
    members,
    site,
    profile,
    scale,
    etcdVersion,
    bcmVersion,
    ports,
    controlPlane: controlPlane.length > 0 ? controlPlane : undefined,
  });
  const own = join(hostPaths(lab.paths, headNode.name).upper, STATE_FILE);
  const path = secondHeadnode === undefined ? own : join(lab.paths.database, basename(STATE_FILE));
  await writeFile(path, `${JSON.stringify(state)}\n`);
  await chmod(path, 0o600);
}

function phases(machine: Machine): ((name: string) => Promise<void>) & { report(): void } {
  const taken: string[] = [];
  let lastMs = machine.nowMs();
  const end = async (name: string): Promise<void> => {
    machine.signal.throwIfAborted();
    taken.push(`${name} ${seconds(machine.nowMs() - lastMs)}`);
    lastMs = machine.nowMs();
  };
  return Object.assign(end, { report: () => machine.say(taken.join(' · ')) });
}

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
