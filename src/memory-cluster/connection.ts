// Connects quorate to the hosts of the in-memory cluster.

import { posix } from 'node:path';
import { Failure, Unreachable } from '../core/failure.ts';
import type { Connection, Job } from '../core/transport.ts';
import { nameOfScript } from '../host/scripts/named-script.ts';
import { explainSshFailure } from '../host/transports/ssh-trouble.ts';
import { delayOf } from '../lab/site/traits.ts';
import type { MemoryCluster } from './cluster.ts';
import { bytesToSend, contentOf } from './commands/bytes.ts';
import { runCmsh } from './commands/cmsh.ts';
import { etcd } from './commands/etcd.ts';
import { etcdctl } from './commands/etcdctl.ts';
import { filePrograms } from './commands/files.ts';
import { curl, getent, ssh } from './commands/network.ts';
import { openssl } from './commands/openssl.ts';
import { type Exit, failed, type Program, type Shell, succeedsIf, UnknownOption, unknown } from './commands/program.ts';
import { scheduledSnapshot, trialSnapshot } from './commands/schedule.ts';
import { sh } from './commands/scripts.ts';
import { etcdutl } from './commands/snapshots.ts';
import { testPort } from './commands/sshd.ts';
import { journalctl, systemctl } from './commands/systemd.ts';
import { NoSuchFile } from './disk.ts';
import type { Machine } from './machine.ts';

/** How long ssh takes to find out that there is no route to a host. */
const CONNECT_MS = 3000;
const LONGEST_HANG_MS = 3_600_000;

const cmsh: Program = async (words, { cluster, machine, input, wait }) => {
  if (cluster.platform.name !== 'bcm') return failed(127, 'cmsh: not found');
  if (cluster.site.includes('slow-cmsh')) await wait(delayOf(cluster.site, 'slow-cmsh'));
  const [option, value = ''] = words.slice(-2);
  if (option === '-c') return await runCmsh(cluster.bcm, words, value);
  const script = option === '-f' && value.startsWith('/') ? machine.disk.text(value) : input;
  return script === undefined ? failed(1, `Unable to open ${value}`) : await runCmsh(cluster.bcm, words, script);
};

const bash: Program = async (words, shell) => {
  const loginS = words[0] === '-lc' ? delayOf(shell.cluster.site, 'slow-shell') : 0;
  if (loginS > 0) await shell.wait(loginS);
  return await sh(words, shell);
};

const programs: Readonly<Record<string, Program>> = {
  ...filePrograms,
  bash,
  cmsh,
  curl,
  etcd,
  etcdctl,
  etcdutl,
  getent,
  journalctl,
  openssl,
  sh,
  ssh,
  systemctl,
  timeout: testPort,
  // Users' own tasks commonly run these programs around a procedure.
  kubectl: ([verb]) => (verb === 'drain' ? '' : unknown('command')),
  wall: () => '',
  date: (_, { cluster }) => `${Math.floor(cluster.clock.now() / 1000)}\n`,
  'etcd-snapshot-kube-default': scheduledSnapshot,
  'etcd-snapshot-etcd': scheduledSnapshot,
  'etcd-snapshot-kube-default.trial': trialSnapshot,
  'etcd-snapshot-etcd.trial': trialSnapshot,
  true: () => '',
  whoami: () => 'root\n',
  pwd: (_, { cwd }) => `${cwd}\n`,
  printenv: ([name]) => (name === 'HOME' ? '/root\n' : failed(1)),
  hostname: (_, { machine }) => `${machine.address}\n`,
  uname: (_, { machine }) => `${machine.hostname}\n`,
  id: (words, { machine }) => (machine.users.has(words.at(-1) ?? '') ? '100\n' : failed(1, 'id: no such user')),
  useradd: (words, { machine }) => {
    machine.users.add(words.at(-1) ?? '');
    return '';
  },
  pgrep: (words, { machine }) =>
    words.at(-1) === 'etcd' ? succeedsIf(machine.server !== undefined) : unknown('process'),
};

/** Runs a command on a machine. Throws a plain `Error` if the model does not know it. */
export async function execute(
  cluster: MemoryCluster,
  machine: Machine,
  {
    argv,
    input = '',
    cwd = '/root',
    timeoutMs = Number.POSITIVE_INFINITY,
    signal,
  }: Omit<Job, 'id' | 'signal'> & Partial<Job>,
): Promise<Exit> {
  const endMs = cluster.clock.now() + timeoutMs;
  const wait = async (seconds: number): Promise<void> => {
    await cluster.clock.sleep(Math.min(seconds * 1000, endMs - cluster.clock.now()), signal);
    if (cluster.clock.now() >= endMs) throw new Failure('timed-out', `${machine.name}: ${argv[0]} did not end in time`);
  };
  const run = async ([path = '', ...words]: readonly string[]): Promise<Exit> => {
    const name = posix.basename(path);
    const lack = machine.lacks.values().find(one => one === name || one === nameOfScript(words[1] ?? ''));
    if (lack) return failed(127, `${lack}: a program is not installed`);
    const forbidden =
      Object.hasOwn(filePrograms, name) &&
      words.find(
        word =>
          word.startsWith('/') && !machine.mayRead(name === 'stat' || name === 'test' ? posix.dirname(word) : word),
      );
    if (forbidden) return failed(1, `${name}: ${forbidden}: Permission denied`);
    try {
      const program = cluster.platform.findCommand?.([path, ...words], machine) ?? programs[name] ?? unknown('program');
      const result = await program(words, shell);
      return typeof result === 'string' ? { code: 0, stdout: result, stderr: '' } : result;
    } catch (error) {
      if (error instanceof NoSuchFile) return failed(1, `${name}: ${error.message}`);
      if (error instanceof UnknownOption && error.program === undefined) throw new UnknownOption(error.option, name);
      throw error;
    }
  };
  const shell: Shell = { cluster, machine, input, cwd, wait, run };
  await whileHanging(cluster, machine, wait, cluster.hangs?.(machine.name, { argv, input, timeoutMs }));
  return await run(argv).catch((cause: unknown) => {
    if (cause instanceof Failure) throw cause;
    const advice = 'teach it in src/memory-cluster/commands';
    const why = cause instanceof Error ? cause.message : cause;
    throw new Error(`the in-memory cluster cannot run this on ${machine.name} (${why}); ${advice}: ${argv.join(' ')}`, {
      cause,
    });
  });
}

/** Connects to a simulated host. Like ssh, the connection reaches the host again after a reboot. */
export async function connect(cluster: MemoryCluster, host: string): Promise<Connection> {
  const machine = cluster.machine(host);
  const unreachable = (stderr: string): Unreachable => {
    const { why, presence, ...advice } = explainSshFailure(stderr, {
      name: host,
      address: machine.address,
      command: `ssh ${host} true`,
    });
    return new Unreachable(host, why, advice, presence);
  };
  const reach = async (): Promise<void> => {
    if (!machine.isReachable) {
      await cluster.clock.sleep(CONNECT_MS);
      throw unreachable(`ssh: connect to host ${machine.address} port 22: No route to host`);
    }
    if (machine.isSshdDown) throw unreachable(`ssh: connect to host ${machine.address} port 22: Connection refused`);
    if (machine.login === 'refused') throw unreachable(`root@${machine.address}: Permission denied (publickey).`);
  };
  const open = async (path: string, signal: AbortSignal): Promise<void> => {
    await reach();
    await whileHanging(cluster, machine, seconds => cluster.clock.sleep(seconds * 1000, signal));
    if (!machine.mayRead(path)) throw new Failure('command-failed', `${host}: ${path}: Permission denied`);
  };
  await reach();
  const isRemote = machine !== cluster.machines[0];
  if (isRemote && cluster.site.includes('slow-shell')) await cluster.pass(delayOf(cluster.site, 'slow-shell'));
  return {
    execute: async job => {
      await reach();
      const startMs = cluster.clock.now();
      return {
        ...(await execute(cluster, machine.installer ?? machine, job)),
        durationMs: cluster.clock.now() - startMs,
      };
    },
    readFile: async (path, signal) => {
      await open(path, signal);
      if (path === '/proc/sys/kernel/random/boot_id') return Buffer.from(`${machine.bootId}\n`);
      const entry = (machine.installer ?? machine).disk.find(path);
      return entry && bytesToSend(entry);
    },
    writeFile: async (path, bytes, mode, signal) => {
      await open(path, signal);
      const { disk } = machine.installer ?? machine;
      if (!disk.find(posix.dirname(path)))
        throw new Failure('command-failed', `${host}: ${new NoSuchFile(path).message}`);
      disk.write(path, contentOf(bytes), mode);
    },
    close: async () => {},
  };
}

/** Waits while a command or all logins to a machine hang. After a simulated hour it throws a plain `Error`, which fails the test. */
async function whileHanging(
  cluster: MemoryCluster,
  machine: Machine,
  wait: Shell['wait'],
  isStuck = false,
): Promise<void> {
  const endMs = cluster.clock.now() + LONGEST_HANG_MS;
  while (isStuck || machine.login === 'hangs') {
    if (cluster.clock.now() >= endMs) throw new Error(`quorate has waited an hour for ${machine.name}, which hangs`);
    await wait(3);
  }
}
