import { readdir, readFile, readlink, rm, rmdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { cgroupName, cgroupRoots, identityOf, isAlive, type ProcessIdentity } from './host-process.ts';
import { clearPartialImages } from './image/cache.ts';
import { type Machine, markVariable } from './machine.ts';
import { machineName } from './names.ts';
import { labNamespaces, namespaceDirectory } from './network.ts';
import { labPaths, labsDirectory } from './paths.ts';
import { LabProblem } from './problem.ts';

// Cleanup removes what actually exists, not what was recorded, because `up` may have been killed between creating
// something and recording it. A lab's processes are recognized by their control group, by a marker in their environment
// (commands of a killed `up`), and by their network namespace (commands that a user started).

/** How long killed processes may stay without any of them ending. */
const PATIENCE_MS = 20_000;

/** Removes every trace of a lab: its processes, network namespaces, mounts, control groups and directories. */
export async function removeLabTraces(machine: Machine, lab: string): Promise<void> {
  let deadlineMs = machine.nowMs() + PATIENCE_MS;
  let fewest = Number.POSITIVE_INFINITY;
  // Killing a process may unblock another one, so keep searching until two passes in a row find nothing.
  for (let quiet = 0; quiet < 2;) {
    const found = await labProcesses(machine, lab);
    // Check again before killing: the process may have exited, for example with its host's init, and its pid may have
    // been reused.
    for (const one of found) if (await isAlive(one)) machine.kill(one.pid);
    quiet = found.length === 0 ? quiet + 1 : 0;
    if (found.length > 0) await machine.sleep(20);
    if (found.length < fewest) deadlineMs = machine.nowMs() + PATIENCE_MS;
    fewest = Math.min(fewest, found.length);
    if (found.length > 0 && machine.nowMs() > deadlineMs) {
      const pids = found.map(({ pid }) => pid);
      throw new LabProblem(
        'failed',
        `processes of practice cluster "${lab}" do not end: ${pids.join(' ')}`,
        `ps -o pid,stat,args ${pids.join(' ')}`,
      );
    }
  }
  for (const namespace of await labNamespaces(lab)) await removeNamespace(machine, namespace);
  const paths = labPaths(machine.stateDir, lab);
  for (const mount of (await mountsBelow(paths.root)).reverse()) await machine.run(['umount', '--lazy', mount]);
  for (const root of cgroupRoots())
    await removeCgroup(machine, join(root, cgroupName(lab)), machine.nowMs() + PATIENCE_MS);
  await removeNspawnTraces(lab);
  await rm(paths.root, { recursive: true, force: true, maxRetries: 5 });
  await rmdir(labsDirectory(machine.stateDir)).catch(() => {});
  await rmdir(machine.stateDir).catch(() => {});
  await clearPartialImages(machine);
}

/** Returns all processes of a lab and its hosts, except this process and its ancestors. */
export async function labProcesses(machine: Machine, lab: string): Promise<ProcessIdentity[]> {
  const [all, exempt, networks] = await Promise.all([processIds(), ancestors(machine.pid), networkInodes(lab)]);
  const found = await Promise.all(
    all.map(async pid => {
      const one = exempt.has(pid) ? undefined : await identityOf(pid);
      if (one === undefined) return [];
      const belongs = (await inCgroup(pid, lab)) || (await hasMark(pid, lab)) || networks.has(await networkOf(pid));
      return belongs ? [one] : [];
    }),
  );
  return found.flat();
}

/** The pids of all processes of one host, its supervisor's included. */
export async function hostProcesses(lab: string, host: string): Promise<number[]> {
  return [...(await cgroupProcesses(join(cgroupName(lab), host)))];
}

/** True if any host of the lab is running. */
export async function anyHostAlive(lab: string): Promise<boolean> {
  return (await cgroupProcesses(cgroupName(lab))).size > 0;
}

async function cgroupProcesses(group: string): Promise<Set<number>> {
  const pids = new Set<number>();
  const visit = async (directory: string): Promise<void> => {
    const entries = await readdir(directory, { withFileTypes: true }).catch(() => []);
    if (entries.length === 0) return;
    const text = await readFile(join(directory, 'cgroup.procs'), 'utf8').catch(() => '');
    for (const line of text.split('\n')) if (line !== '' && line !== '0') pids.add(Number(line));
    for (const entry of entries) if (entry.isDirectory()) await visit(join(directory, entry.name));
  };
  for (const root of cgroupRoots()) await visit(join(root, group));
  return pids;
}

async function removeCgroup(machine: Machine, directory: string, deadlineMs: number): Promise<void> {
  const entries = await readdir(directory, { withFileTypes: true }).catch(() => []);
  for (const entry of entries)
    if (entry.isDirectory()) await removeCgroup(machine, join(directory, entry.name), deadlineMs);
  for (;;) {
    const error: NodeJS.ErrnoException | undefined = await rmdir(directory).then(
      () => undefined,
      problem => problem,
    );
    if (error === undefined || error.code === 'ENOENT') return;
    if (machine.nowMs() > deadlineMs)
      throw new LabProblem('failed', `${directory} cannot be removed: ${error.message}`);
    await machine.sleep(20);
  }
}

async function removeNamespace(machine: Machine, name: string): Promise<void> {
  const { exitCode } = await machine.run(['ip', 'netns', 'del', name]);
  // `ip netns add` killed half-way leaves a file that nothing is mounted on.
  if (exitCode !== 0) await rm(join(namespaceDirectory, name), { force: true });
}

async function removeNspawnTraces(lab: string): Promise<void> {
  const directory = '/run/systemd/nspawn/propagate';
  const mine = machineName(lab, '');
  for (const name of await readdir(directory).catch(() => [])) {
    if (name.startsWith(mine)) await rm(join(directory, name), { recursive: true, force: true });
  }
}

async function mountsBelow(directory: string): Promise<string[]> {
  const text = await readFile('/proc/self/mountinfo', 'utf8');
  return text
    .split('\n')
    .map(line => line.split(' ')[4] ?? '')
    .filter(path => path.startsWith(`${directory}/`));
}

async function networkInodes(lab: string): Promise<Set<string>> {
  const names = await labNamespaces(lab);
  const inodes = await Promise.all(
    names.map(name =>
      stat(join(namespaceDirectory, name)).then(
        ({ ino }) => `net:[${ino}]`,
        () => '',
      ),
    ),
  );
  return new Set(inodes.filter(Boolean));
}

const networkOf = (pid: number): Promise<string> => readlink(`/proc/${pid}/ns/net`).catch(() => 'gone');

async function hasMark(pid: number, lab: string): Promise<boolean> {
  const text = await readFile(`/proc/${pid}/environ`, 'utf8').catch(() => '');
  return text.split('\0').includes(`${markVariable}=${lab}`);
}

// Read /proc, because the control group's own list omits exiting processes that still hold resources.
async function inCgroup(pid: number, lab: string): Promise<boolean> {
  const text = await readFile(`/proc/${pid}/cgroup`, 'utf8').catch(() => '');
  return text.includes(`:/${cgroupName(lab)}/`);
}

async function processIds(): Promise<number[]> {
  return (await readdir('/proc')).filter(name => /^\d+$/.test(name)).map(Number);
}

async function ancestors(self: number): Promise<Set<number>> {
  const found = new Set<number>();
  for (let pid = self; pid > 0 && !found.has(pid);) {
    found.add(pid);
    const status = await readFile(`/proc/${pid}/status`, 'utf8').catch(() => '');
    pid = Number(/^PPid:\s+(\d+)/m.exec(status)?.[1] ?? 0);
  }
  return found;
}
