// Types real command lines, such as `quorate resume`, against the in-memory cluster. The options, the state directory, the
// journal and the prompts are the real ones; only the hosts and the clock are simulated.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { onTestFinished, vi } from 'vitest';
import { program } from '../../../src/cli/program.ts';
import { Cancelled } from '../../../src/core/failure.ts';
import type { Out } from '../../../src/core/host.ts';
import type { Connection } from '../../../src/core/transport.ts';
import { exit, type Io } from '../../../src/io/io.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { connect } from '../../../src/memory-cluster/connection.ts';
import { RunProcess } from '../../../src/memory-cluster/process.ts';
import { site } from '../cli.ts';
import { ioOf } from './io.ts';

export interface Typing {
  /** Kills the process when a host has run a command that fits, before its result arrives. */
  readonly killAfter?: RegExp;
  /** Presses Ctrl-C at that moment instead. */
  readonly stopAfter?: RegExp;
  /** What the user types at the prompts. Without it, there is no terminal. */
  readonly answers?: readonly string[];
  /** The working directory, relative to the project. */
  readonly cwd?: string;
  /** The seed that the process draws for random values in expressions. */
  readonly seed?: string;
  /** More environment variables. */
  readonly env?: Readonly<Record<string, string>>;
}

export interface Typed {
  readonly exitCode: number | 'killed';
  /** Standard output and standard error, as they were written. */
  readonly said: string;
  /** The commands that the hosts have run, each as `host: command`. */
  readonly commands: readonly string[];
}

export interface Project {
  /** `RUN` in a line stands for the name of the latest run. */
  type(line: string, typing?: Typing): Promise<Typed>;
  write(file: string, text: string): Promise<void>;
  readonly folder: string;
}

/** The clock of the cluster runs whenever the process is idle, so it must stand still while that uses real files. */
function holdClockDuringFileAccess({ clock }: MemoryCluster): () => void {
  const names = Object.keys(fs.promises).filter(name => fs.promises[name][Symbol.toStringTag] === 'AsyncFunction');
  const spies = names.map(name => {
    const real = fs.promises[name];
    return vi.spyOn(fs.promises, name).mockImplementation((...args) => clock.standStill(real(...args)));
  });
  spies.push(vi.spyOn(fs, 'fsync').mockImplementation((_, done) => done(null)));
  syncBuiltinESMExports();
  return () => {
    for (const spy of spies) spy.mockRestore();
    syncBuiltinESMExports();
  };
}

/** Like a real host, this one keeps the result of each job until it reboots. */
async function connectWithRecords(
  cluster: MemoryCluster,
  host: string,
  records: Map<string, Out>,
): Promise<Connection> {
  const connection = await connect(cluster, host);
  const { bootId } = cluster.machine(host);
  return {
    ...connection,
    directory: bootId,
    async execute(job) {
      const out = await connection.execute(job);
      records.set(`${host} ${job.id}`, out);
      return out;
    },
    recover: async ({ id, directory }) =>
      directory === bootId ? (records.get(`${host} ${id}`) ?? 'never') : undefined,
  };
}

/** The entry point of the program, which these tests bypass, does this for a question that was declined. */
function exitCodeOf(error: unknown): number {
  if (error instanceof Cancelled) return exit.interrupted;
  throw error;
}

/** Creates a project for one test. Its `hosts.ini` has all nodes in the group `etcd`, except the last, which is in `web`. */
export async function projectOn(cluster: MemoryCluster, files: Readonly<Record<string, string>>): Promise<Project> {
  const hosts = cluster.nodes.map(({ name, address }) => `${name} ansible_host=${address}\n`);
  const here = await site({ 'hosts.ini': `[etcd]\n${hosts.slice(0, -1).join('')}[web]\n${hosts.at(-1)}`, ...files });
  onTestFinished(here.remove);
  const state = join(here.folder, 'state');
  const records = new Map<string, Out>();
  const runs = (): string[] => fs.globSync('*', { cwd: join(state, 'runs') }).toSorted();

  async function type(
    line: string,
    { killAfter, stopAfter, answers, cwd = '.', seed = 'usual', env }: Typing = {},
  ): Promise<Typed> {
    const running = new RunProcess(cluster, ({ host, job }) => {
      const command = `${host}: ${job.argv.join(' ')}`;
      if (killAfter?.test(command)) return 'kill';
      return stopAfter?.test(command) ? 'stop' : undefined;
    });
    const isTTY = answers !== undefined;
    const input = Object.assign(new PassThrough(), { isTTY });
    const remaining = [...(answers ?? [])];
    let said = '';
    const write = (text: string): void => {
      said += text;
      // A prompt leaves the cursor behind its colon.
      if (isTTY && text.endsWith(': ')) setImmediate(() => input.write(`${remaining.shift()}\n`));
    };
    const io: Io = {
      ...ioOf(running.clock, running.interrupts),
      out: { isTTY, columns: 200, write },
      err: { isTTY: false, columns: 200, write },
      input,
      env: { HOME: here.folder, QUORATE_STATE_DIR: state, TERM: 'dumb', ...env },
      cwd: join(here.folder, cwd),
      seed: () => seed,
      connect: ({ name }) => running.connect(name, () => connectWithRecords(cluster, name, records)),
    };
    const words = line.split(' ').map(word => (word === 'RUN' ? runs().at(-1) : word.replace(/^'(.*)'$/, '$1')));
    let exitCode: Typed['exitCode'] = 'killed';
    const work = async (): Promise<void> => {
      exitCode = await program(words, io).catch(exitCodeOf);
    };
    const restore = holdClockDuringFileAccess(cluster);
    await running.until(work()).finally(restore);
    // The holder of these locks would be gone after a real kill.
    if (exitCode === 'killed')
      for (const lock of fs.globSync(`${state}/**/{lock,holder}`)) fs.rmSync(lock, { recursive: true });
    return { exitCode, said, commands: running.commands };
  }
  return { type, write: here.write, folder: here.folder };
}
