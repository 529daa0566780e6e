import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Lab, powerOff, powerOn } from './hosts.ts';
import { mustRun } from './machine.ts';
import { hostPaths, type LabPaths } from './paths.ts';
import { LabProblem } from './problem.ts';
import { mayRunEtcd, nameOption } from './record.ts';
import { servesEtcd, servesKubernetes, waitForEtcd, waitForKubernetes, waitForSsh } from './waiting/readiness.ts';

/** The description of a checkpoint, stored beside its copies. */
interface CheckpointNote {
  /** The hosts on which etcd was serving at the checkpoint. A restore waits only for these. */
  readonly serving: readonly string[];
  /** The hosts on which kubeadm's API server was serving at the checkpoint. */
  readonly apiServers?: readonly string[];
  /** The hosts that were cut off from the network. */
  readonly cut: readonly string[];
}

/** Saves a copy of all hosts' disks. The running hosts are switched off for a few seconds, and then on again. */
export async function checkpoint(lab: Lab, name: string): Promise<void> {
  const { paths, record } = lab;
  const directory = join(paths.checkpoints, name);
  const partial = join(paths.checkpoints, `.${name}.partial`);
  const running = record.hosts.filter(host => host.power === 'on');
  const note: CheckpointNote = {
    serving: await nodesWhere(lab, servesEtcd),
    apiServers: await nodesWhere(lab, servesKubernetes),
    cut: record.hosts.filter(host => host.cut).map(host => host.name),
  };
  await powerOff(lab, running);
  try {
    await rm(partial, { recursive: true, force: true });
    await mkdir(partial, { recursive: true });
    for (const host of record.hosts) {
      await copyTree(lab, hostPaths(paths, host.name).upper, join(partial, host.name));
    }
    await copyTree(lab, paths.shared, join(partial, 'shared'));
    await copyTree(lab, paths.database, join(partial, 'database'));
    await writeFile(join(partial, 'checkpoint.json'), `${JSON.stringify(note)}\n`);
    await rm(directory, { recursive: true, force: true });
    await rename(partial, directory);
  } finally {
    await powerOn(lab, running);
  }
  await waitUntilAsBefore(lab, note);
}

/** Restores all disks from a checkpoint and switches all hosts on. Only those that were cut off then are cut off now. */
export async function restore(lab: Lab, name: string): Promise<void> {
  const { paths, record } = lab;
  const directory = join(paths.checkpoints, name);
  const note = await readNote(lab, name);
  await powerOff(lab, record.hosts);
  for (const host of record.hosts) {
    const { upper, work } = hostPaths(paths, host.name);
    await rm(work, { recursive: true, force: true });
    await mkdir(work);
    await rm(upper, { recursive: true, force: true });
    await copyTree(lab, join(directory, host.name), upper);
  }
  for (const [copy, original] of [
    ['shared', paths.shared],
    ['database', paths.database],
  ] as const) {
    await rm(original, { recursive: true, force: true });
    await copyTree(lab, join(directory, copy), original);
  }
  for (const host of record.hosts) host.cut = note.cut.includes(host.name);
  await powerOn(lab, record.hosts);
  await waitUntilAsBefore(lab, note);
}

/** The names of the lab's checkpoints. */
export async function checkpointNames(paths: LabPaths): Promise<string[]> {
  return (await readdir(paths.checkpoints).catch(() => [])).filter(name => !name.startsWith('.')).sort();
}

async function nodesWhere(lab: Lab, serves: typeof servesEtcd): Promise<string[]> {
  const nodes = lab.record.hosts.filter(host => host.power === 'on' && mayRunEtcd(lab.record, host));
  const serving = await Promise.all(nodes.map(async host => ((await serves(lab, host)) ? [host.name] : [])));
  return serving.flat();
}

async function waitUntilAsBefore(lab: Lab, { serving, apiServers = [] }: CheckpointNote): Promise<void> {
  const connected = (names: readonly string[]) =>
    lab.record.hosts.filter(host => names.includes(host.name) && !host.cut);
  await waitForSsh(lab, 60_000);
  await waitForEtcd(lab, connected(serving), 120_000);
  await waitForKubernetes(lab, connected(apiServers), 180_000);
}

async function readNote(lab: Lab, name: string): Promise<CheckpointNote> {
  const text = await readFile(join(lab.paths.checkpoints, name, 'checkpoint.json'), 'utf8').catch(() => undefined);
  if (text !== undefined) return JSON.parse(text);
  const names = await checkpointNames(lab.paths);
  throw new LabProblem(
    'usage',
    `practice cluster "${lab.record.name}" has no checkpoint "${name}": ${names.length === 0 ? 'it has none' : `it has ${names.join(', ')}`}`,
    `quorate lab checkpoint ${name}${nameOption(lab.record.name)}`,
  );
}

// Copies an overlay's upper directory, including the attributes and device files that mark deleted files and opaque
// directories. Sparse files, such as etcd's preallocated log, stay sparse.
async function copyTree(lab: Lab, from: string, to: string): Promise<void> {
  await mustRun(lab.machine, ['cp', '--archive', '--sparse=auto', '--reflink=auto', from, to], {
    lab: lab.record.name,
  });
}
