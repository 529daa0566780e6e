// The demo grows a throwaway cluster from one member to three, while a client writes continuously.
import { homedir, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { shellCommand } from '../../core/manual-steps.ts';
import { exit, type Io } from '../../io/io.ts';
import { whyDistrusted } from '../../io/trust.ts';
import { removeLocalCluster, startLocalCluster } from '../../lab/local/cluster.ts';
import { findEtcd } from '../../lab/local/programs.ts';
import { whileWriting } from '../../lab/local/writing.ts';
import { type Machine, thisMachine, thisProcess } from '../../lab/machine.ts';
import { labPaths } from '../../lab/paths.ts';
import { LabProblem } from '../../lab/problem.ts';
import { readRecord } from '../../lab/record.ts';
import { labRequirements } from '../../lab/requirements.ts';
import { formatCheckReport, formatWriteReport } from '../../lab/writing.ts';
import { forgetEarlierCluster } from '../../project/site.ts';

export interface DemoOptions {
  readonly platform?: 'bcm' | 'systemd' | 'local';
  readonly install?: true;
  /** If false, the demo only sets up the first member. */
  readonly run: boolean;
  readonly down?: true;
}

interface Demo extends DemoOptions {
  /** Extra options to pass to `lab up`. */
  readonly labOptions: readonly string[];
  readonly io: Io;
  readonly machine: Machine;
  /** The folder that holds the cluster on the platform `local`. */
  readonly folder: string;
  /** Runs quorate with its output shown, and returns its exit code. */
  quorate(...words: string[]): Promise<number>;
  /** Prints suggested commands, each preceded by its purpose. */
  offer(commands: Readonly<Record<string, readonly string[]>>): void;
}

const LAB = ['--name', 'demo'];
const EXTEND = ['extend-to-three', '-e', 'nodes=node001,node002,node003'];

export async function demoCommand(io: Io, labOptions: readonly string[], options: DemoOptions): Promise<number> {
  const { stop } = io.catchInterrupts();
  const say = (line: string) => io.err.write(`demo: ${line}\n`);
  const machine = thisMachine({ packageRoot: io.packageRoot, environment: io.env, signal: stop, say });
  // In a clone, quorate is not on the PATH.
  const program = resolve(io.cwd) === resolve(io.packageRoot) ? 'bin/quorate' : 'quorate';
  const demo: Demo = {
    ...options,
    labOptions,
    io,
    machine,
    folder: join(io.env.TMPDIR || tmpdir(), `quorate-demo-${thisProcess.uid}`),
    async quorate(...words) {
      stop.throwIfAborted();
      const argv = [join(io.packageRoot, 'dist/quorate.js'), ...words];
      const ended = await execa(machine.nodeBinary, argv, {
        stdio: 'inherit',
        reject: false,
        env: { ...io.env },
        extendEnv: false,
      });
      return ended.exitCode ?? exit.interrupted;
    },
    offer(commands) {
      const lines = Object.entries(commands).map(
        ([what, words]) => `${what}:\n  ${shellCommand([program, ...words])}\n`,
      );
      io.out.write(`\n${lines.join('')}`);
    },
  };
  try {
    return options.down ? await removeAll(demo) : await runAnywhere(demo);
  } catch (error) {
    if (stop.aborted) return exit.interrupted;
    if (!(error instanceof LabProblem)) throw error;
    say(error.message);
    if (error.hint !== undefined) say(`next: ${error.hint}`);
    return error.kind === 'failed' ? exit.failed : exit.usage;
  }
}

async function runAnywhere(demo: Demo): Promise<number> {
  if (demo.platform === 'local') return await runLocally(demo);
  const missing = await labRequirements({ ...thisProcess, path: demo.io.env.PATH ?? '' });
  const essential = missing.filter(({ debianPackage }) => debianPackage === undefined);
  const lacking = essential.length > 0 || demo.install ? essential : missing;
  const instead = (why: string): Promise<number> => {
    demo.machine.say(`the practice cluster ${why}; running etcd as local processes instead`);
    return runLocally(demo);
  };
  const isFree = demo.platform === undefined;
  if (isFree && lacking.length > 0) return await instead(`needs ${lacking.map(({ what }) => what).join(', ')}`);
  const code = await startLab(demo);
  if (isFree && code === exit.failed) return await instead('does not start on this machine');
  return code === exit.done ? await runInLab(demo) : code;
}

async function startLab({ machine, quorate, platform = 'bcm', install, labOptions }: Demo): Promise<number> {
  machine.say('making a practice cluster of a head node and three nodes, one of them an etcd member');
  // A lab left by an earlier demo already has three members, so it is removed.
  if (await hasLab(machine)) await quorate('lab', 'down', ...LAB);
  const options = ['--platform', platform, '--nodes', '3', '--members', '1', ...(install ? ['--install'] : [])];
  return await quorate('lab', 'up', ...LAB, ...options, ...labOptions);
}

const hasLab = async ({ stateDir }: Machine): Promise<boolean> =>
  thisProcess.uid === 0 && (await readRecord(labPaths(stateDir, 'demo'))) !== undefined;

async function runInLab({ io, quorate, offer, run }: Demo): Promise<number> {
  const job = ['quorate', 'run', ...EXTEND, '--yes'];
  const onHead = ['lab', 'exec', ...LAB, 'headnode', '--', ...job];
  let code: number = run ? await quorate('lab', 'writer', 'start', ...LAB) : exit.done;
  if (run && code === exit.done) {
    io.out.write(`\n[root@headnode ~]# ${job.join(' ')}\n`);
    code = await quorate(...onHead);
    io.out.write(`\n${CLIENT}\n`);
    const checked = await quorate('lab', 'writer', 'check', ...LAB);
    code ||= checked;
  }
  offer({
    'The cluster stays up. To look around': ['lab', 'shell', ...LAB, 'headnode'],
    [run ? AGAIN : FIRST]: onHead,
    [REMOVE]: ['demo', '--down'],
  });
  return code;
}

const CLIENT = 'The client that wrote meanwhile:';
const FIRST = 'To go from one member to three';
const AGAIN = 'To run the playbook again, which changes nothing';
const REMOVE = 'To remove the cluster';

async function runLocally(demo: Demo): Promise<number> {
  const { io, machine, folder, quorate, offer, run, labOptions } = demo;
  if (thisProcess.platform !== 'linux')
    throw new LabProblem(
      'missing',
      'the demo needs Linux',
      'run the demo in a Linux container or virtual machine; root is not needed',
    );
  if (labOptions.length > 0)
    throw new LabProblem('usage', `${labOptions.join(' ')}: only the practice cluster takes further options`);
  const cache = join(io.env.XDG_CACHE_HOME || join(io.env.HOME || homedir(), '.cache'), 'quorate/etcd');
  const programs = await findEtcd(machine, cache);
  await removeOwnFolder(demo);
  const { inventory, clientUrls } = await startLocalCluster(machine, folder, programs).catch(async error => {
    await removeOwnFolder(demo);
    throw error;
  });
  await forgetEarlierCluster(io, inventory);
  const job = ['run', ...EXTEND, '-i', inventory];
  try {
    if (!run) return exit.done;
    io.out.write(`\n$ ${shellCommand(['quorate', ...job, '--yes'])}\n`);
    const client = { folder, endpoints: clientUrls, etcdctl: programs.etcdctl };
    const { value, written, found } = await whileWriting(machine, client, () => quorate(...job, '--yes'));
    io.out.write(`\n${CLIENT}\n${formatWriteReport(written)}\n${formatCheckReport(found)}\n`);
    return value || (found.lost === 0 && found.hashesEqual ? exit.done : exit.failed);
  } finally {
    const next = {
      'To plan another change': ['plan', 'migrate-member', '-e', 'from=node003', '-e', 'to=node004', '-i', inventory],
    };
    offer({
      'The cluster stays up. To see its state': ['status', '-i', inventory],
      ...(run ? next : { [FIRST]: job }),
      [REMOVE]: ['demo', '--down'],
    });
  }
}

/** Removes the demo's folder only if it is trusted: its name can be guessed, and the removal runs programs in it. */
async function removeOwnFolder({ machine, folder }: Demo): Promise<boolean> {
  const why = /^[\w./@+-]+$/.test(folder) ? whyDistrusted(resolve(folder)) : 'its path has special characters';
  if (why === undefined) return await removeLocalCluster(machine, folder);
  throw new LabProblem('usage', `${folder} cannot be used, because ${why}`, 'set TMPDIR to a folder of your own');
}

async function removeAll(demo: Demo): Promise<number> {
  const hadLocal = await removeOwnFolder(demo);
  if (hadLocal) demo.machine.say(`etcd is stopped, and ${demo.folder} is removed`);
  if (demo.platform !== 'local' && (await hasLab(demo.machine))) return await demo.quorate('lab', 'down', ...LAB);
  if (!hadLocal) demo.machine.say('there is no cluster of a demo');
  return exit.done;
}
