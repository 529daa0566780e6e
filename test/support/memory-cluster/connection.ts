// How quorate reaches a host of the in-memory cluster.
import { posix } from 'node:path';
import { Failure, Unreachable } from '../../../src/core/failure.ts';
import type { Connection, Job } from '../../../src/core/transport.ts';
import { runCmsh } from '../cmsh-host.ts';
import type { MemoryCluster } from './cluster.ts';
import { bytesOf } from './commands/bytes.ts';
import { etcdctl } from './commands/etcdctl.ts';
import { filePrograms } from './commands/files.ts';
import { curl, ssh, timeout } from './commands/network.ts';
import { type Exit, failed, type Program, type Shell, succeedsIf, unknown } from './commands/program.ts';
import { scheduledSnapshot, sh } from './commands/scripts.ts';
import { etcdutl } from './commands/snapshots.ts';
import { journalctl, systemctl } from './commands/systemd.ts';
import { NoSuchFile } from './disk.ts';
import type { Machine } from './machine.ts';

/** How long ssh takes to find out that there is no route to a host. */
const CONNECT_MS = 3000;

const cmsh: Program = (words, { cluster, input }) =>
  runCmsh(cluster.bcm, words, words.at(-2) === '-c' ? (words.at(-1) ?? '') : input);

const programs: Readonly<Record<string, Program>> = {
  ...filePrograms,
  ...{ bash: sh, cmsh, curl, etcdctl, etcdutl, journalctl, sh, ssh, systemctl, timeout },
  // What a user's own tasks run around a procedure.
  ...{ kubectl: ([verb]) => (verb === 'drain' ? '' : unknown('command')), wall: () => '' },
  date: (_, { cluster }) => `${Math.floor(cluster.clock.now() / 1000)}\n`,
  etcd: (words, { machine }) =>
    words[0] === '--version' ? `etcd Version: ${machine.installedVersion}\n` : unknown('option'),
  'etcd-snapshot-kube-default': scheduledSnapshot,
  true: () => '',
  hostname: (_, { machine }) => `${machine.address}\n`,
  pgrep: (words, { machine }) =>
    words.at(-1) === 'etcd' ? succeedsIf(machine.server !== undefined) : unknown('process'),
};

/** Runs a command on a machine. Throws a plain `Error` if the model does not know it. */
export async function execute(
  cluster: MemoryCluster,
  machine: Machine,
  { argv, input = '', timeoutMs = Number.POSITIVE_INFINITY, signal }: Omit<Job, 'id' | 'signal'> & Partial<Job>,
): Promise<Exit> {
  const endMs = cluster.clock.now() + timeoutMs;
  const wait = async (seconds: number): Promise<void> => {
    await cluster.clock.sleep(Math.min(seconds * 1000, endMs - cluster.clock.now()), signal);
    if (cluster.clock.now() >= endMs) throw new Failure('timed-out', `${machine.name}: ${argv[0]} did not end in time`);
  };
  const run = async ([path = '', ...words]: readonly string[]): Promise<Exit> => {
    const name = posix.basename(path);
    try {
      const result = await (programs[name] ?? unknown('program'))(words, shell);
      return typeof result === 'string' ? { code: 0, stdout: result, stderr: '' } : result;
    } catch (error) {
      if (error instanceof NoSuchFile) return failed(1, `${name}: ${error.message}`);
      throw error;
    }
  };
  const shell: Shell = { cluster, machine, input, wait, run };
  return await run(argv).catch((cause: unknown) => {
    if (cause instanceof Failure) throw cause;
    const advice = 'teach it in test/support/memory-cluster/commands';
    throw new Error(
      `the in-memory cluster cannot run this on ${machine.name} (${cause}); ${advice}: ${argv.join(' ')}`,
      { cause },
    );
  });
}

/** Like ssh, it finds its host again after a reboot. */
export async function connect(cluster: MemoryCluster, host: string): Promise<Connection> {
  const machine = cluster.machine(host);
  const reach = async (): Promise<void> => {
    if (machine.isReachable) return;
    await cluster.clock.sleep(CONNECT_MS);
    throw new Unreachable(host, 'No route to host');
  };
  await reach();
  return {
    execute: async job => {
      await reach();
      const startMs = cluster.clock.now();
      return { ...(await execute(cluster, machine, job)), durationMs: cluster.clock.now() - startMs };
    },
    readFile: async path => {
      await reach();
      if (path === '/proc/sys/kernel/random/boot_id') return Buffer.from(`${machine.bootId}\n`);
      const entry = machine.disk.find(path);
      return entry && bytesOf(entry);
    },
    writeFile: async (path, bytes, mode) => {
      await reach();
      if (!machine.disk.find(posix.dirname(path)))
        throw new Failure('command-failed', `${host}: ${new NoSuchFile(path).message}`);
      machine.disk.write(path, { kind: 'text', text: Buffer.from(bytes).toString() }, mode);
    },
    close: async () => {},
  };
}
