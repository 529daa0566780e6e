import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { hostProcesses } from './cleanup.ts';
import { commonDirectories, headNodes } from './head-nodes.ts';
import { boot, findLeader, isAlive } from './host-process.ts';
import { readIdentities } from './identity.ts';
import { etcdHome, INSTALLED_FILES } from './image/files.ts';
import { inHostArgv } from './in-host.ts';
import { type CommandResult, type Machine, mustRun, type RunOptions } from './machine.ts';
import { isHeadNode } from './names.ts';
import { connectHost, disconnectHost, prepareForKubernetes } from './network.ts';
import { hostPaths, type LabPaths } from './paths.ts';
import { LabProblem } from './problem.ts';
import { hostFiles, provision } from './provision.ts';
import { type HostRecord, hasBcm, type LabRecord, nameOption, writeRecord } from './record.ts';
import type { HostFile } from './site/host-file.ts';
import { lacksEtcd } from './site/traits.ts';
import { hideFromImage, hideImageUnits } from './systemd/host-files.ts';

/** One lab, and the machine it is on. */
export interface Lab {
  readonly machine: Machine;
  readonly paths: LabPaths;
  readonly record: LabRecord;
}

/** Writes the files that BCM would provision to the disk of a host, which must be off. */
export async function provisionHost(lab: Lab, host: HostRecord): Promise<void> {
  const paths = hostPaths(lab.paths, host.name);
  for (const directory of [paths.upper, paths.work, paths.root, paths.containerd])
    await mkdir(directory, { recursive: true });
  const { hosts, name } = lab.record;
  const identities = await readIdentities(
    lab.paths,
    hosts.map(one => one.name),
  );
  const files = hostFiles({ ...lab.record, lab: name, host, hosts, identities });
  await provision(paths.upper, isProvisionedByBcm(lab.record, host) ? [...files, listOf(files)] : files);
  if (lab.record.systemd) await hideImageUnits(lab.machine, lab.record.systemd, paths.upper);
  if (lab.record.kubeadm) await hideImageUnits(lab.machine, { settings: 'flags' }, paths.upper);
  if (lacksEtcd(lab.record, host)) await hideFromImage(lab.machine, join(paths.upper, etcdHome));
}

const isProvisionedByBcm = (record: LabRecord, host: HostRecord): boolean => hasBcm(record) && !isHeadNode(host);

function listOf(files: readonly HostFile[]): HostFile {
  const lines = files.flatMap(file => ('directory' in file ? [] : [`${file.path}\n`]));
  return { path: INSTALLED_FILES, text: lines.join('') };
}

/** Switches hosts on, without waiting for them to boot. */
export async function powerOn(lab: Lab, hosts: readonly HostRecord[]): Promise<void> {
  const { machine, paths, record } = lab;
  for (const host of hosts) await disconnectHost(machine, record.name, host);
  await Promise.all(hosts.map(host => connectHost(machine, record.name, host, host.cut, record.site)));
  for (const host of hosts) {
    if (record.kubeadm) await prepareForKubernetes(machine, record.name, host);
    host.power = 'on';
    host.supervisor = await boot(machine, {
      lab: record.name,
      host: host.name,
      image: {
        root: record.imageRoot,
        etcdVersion: record.etcdVersion,
        etcdPrograms: lacksEtcd(record, host) ? undefined : record.etcdPrograms,
      },
      paths: hostPaths(paths, host.name),
      common: commonDirectories(paths, host.name, headNodes(record.hosts).length),
      packageRoot: machine.packageRoot,
      controlPlane: record.controlPlane.includes(host.name) ? { program: record.apiServerProgram } : undefined,
      kubernetes: record.kubeadm,
      seesImage: isProvisionedByBcm(record, host),
      nodeBinary: machine.nodeBinary,
    });
  }
  await writeRecord(paths, record);
}

/**
 * Stops hosts as a power failure would, without a shutdown. The data that they wrote is kept, whether it was synced or
 * not.
 */
export async function powerOff(lab: Lab, hosts: readonly HostRecord[]): Promise<void> {
  const { machine, paths, record } = lab;
  await Promise.all(
    hosts.map(async host => {
      host.power = 'off';
      // The pid of a host that is already off may belong to another process by now.
      if (host.supervisor === undefined || !(await isAlive(host.supervisor))) return;
      const leader = await findLeader(host.supervisor);
      // Killing a host's init makes the kernel kill all its processes. If there is no init, only the supervisor is left
      // to kill.
      machine.kill(leader ?? host.supervisor.pid);
      const startedMs = machine.nowMs();
      while (await isAlive(host.supervisor)) {
        const waitedMs = machine.nowMs() - startedMs;
        // The host may have been rebooting, and have a new init process by now.
        if (waitedMs > 1000) for (const pid of await hostProcesses(record.name, host.name)) machine.kill(pid);
        if (waitedMs > 20_000) throw new LabProblem('failed', `${host.name} does not end`);
        await machine.sleep(20);
      }
    }),
  );
  for (const host of hosts) await disconnectHost(machine, record.name, host);
  await writeRecord(paths, record);
}

/** Replaces the disk of a switched-off host with one that holds only the files that BCM provisions. */
export async function replaceDisk(lab: Lab, host: HostRecord): Promise<void> {
  const paths = hostPaths(lab.paths, host.name);
  for (const directory of [paths.upper, paths.work, paths.containerd])
    await rm(directory, { recursive: true, force: true });
  await provisionHost(lab, host);
}

export async function isOn(host: HostRecord): Promise<boolean> {
  return host.supervisor !== undefined && (await findLeader(host.supervisor)) !== undefined;
}

/**
 * Returns the pid of the host's init process. If the host is off, throws an error that explains how to switch it on.
 */
export async function leaderOf(lab: Lab, host: HostRecord): Promise<number> {
  const leader = host.supervisor === undefined ? undefined : await findLeader(host.supervisor);
  if (leader !== undefined) return leader;
  const named = nameOption(lab.record.name);
  throw new LabProblem('failed', `${host.name} is off`, `quorate lab fault power-on ${host.name}${named}`);
}

/** Runs a command in a host as root and waits for its end. */
export async function runIn(
  lab: Lab,
  host: HostRecord,
  argv: readonly string[],
  options: RunOptions = {},
): Promise<CommandResult> {
  return lab.machine.run(inHostArgv(await leaderOf(lab, host), argv), { ...options, lab: lab.record.name });
}

/** Like `runIn`, but throws if the command fails. Returns its stdout. */
export async function mustRunIn(
  lab: Lab,
  host: HostRecord,
  argv: readonly string[],
  options: RunOptions = {},
): Promise<string> {
  return mustRun(lab.machine, inHostArgv(await leaderOf(lab, host), argv), { ...options, lab: lab.record.name });
}
