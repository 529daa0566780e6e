import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { constants } from 'node:os';
import { config, execPath, getuid, kill, pid, platform } from 'node:process';
import { execa } from 'execa';
import { after } from '../core/timer.ts';
import { withoutUndefined } from '../core/without-undefined.ts';
import { LabProblem } from './problem.ts';

/** How a command ended. A command that could not be started, or was ended by a signal, has a code above 127. */
export interface CommandResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunOptions {
  readonly input?: string;
  readonly timeoutMs?: number;
  /** If true, the machine's abort signal kills the command. Meant for long commands that leave nothing behind. */
  readonly cancellable?: boolean;
  /** The name of the lab that the command runs for, so that `lab down` can find the process after a crash. */
  readonly lab?: string;
}

/** The status that a shell gives to a command that a signal has ended. */
export const signalStatus = (signal: NodeJS.Signals): number => 128 + constants.signals[signal];

/** The practice cluster's interface to the machine that it runs on. */
export interface Machine {
  /** The directory for the labs' state, usually /var/lib/quorate. */
  readonly stateDir: string;
  /** The directory for cached images and programs, usually /var/cache/quorate. */
  readonly cacheDir: string;
  /** The directory that has dist/; the head node sees it as /opt/quorate. */
  readonly packageRoot: string;
  /** The Node.js that runs on the head node. */
  readonly nodeBinary: string;
  readonly signal: AbortSignal;
  run(argv: readonly string[], options?: RunOptions): Promise<CommandResult>;
  /** Starts a process in its own session, so that it outlives this one. Returns its pid. */
  detach(argv: readonly string[], options: { lab: string; outputFile: string }): number;
  /** The pid of this process. */
  readonly pid: number;
  /** Kills a process immediately. It is not an error if the process has already exited. */
  kill(pid: number): void;
  nowMs(): number;
  sleep(ms: number): Promise<void>;
  say(line: string): void;
}

/** The environment variable that marks the processes of a lab; see cleanup.ts. */
export const markVariable = 'QUORATE_LAB_WORK';

/** Runs a command that must succeed, and returns its stdout. */
export async function mustRun(machine: Machine, argv: readonly string[], options: RunOptions = {}): Promise<string> {
  const finished = await machine.run(argv, options);
  if (finished.exitCode === 0) return finished.stdout;
  machine.signal.throwIfAborted();
  const said = (finished.stderr || finished.stdout).trim().split('\n').slice(-8).join('\n');
  throw new LabProblem('failed', `${argv.join(' ')} ended with ${finished.exitCode}${said === '' ? '' : `: ${said}`}`);
}

/** The platform, the user and the Node.js of this process. */
export const thisProcess = {
  platform,
  uid: getuid?.() ?? -1,
  nodeBinary: execPath,
  /** True if that file does not start by itself, as with the builds of conda-forge and of distributions. */
  hasSharedNode: Object.entries(config.variables).some(
    ([name, value]) => /^(?:node_shared|icu_system)/.test(name) && String(value) === 'true',
  ),
} as const;

/** Returns the `Machine` that this process runs on. Its commands run with `environment`. */
export function thisMachine(options: {
  packageRoot: string;
  environment: Readonly<Record<string, string | undefined>>;
  signal: AbortSignal;
  say: (line: string) => void;
  stateDir?: string;
  cacheDir?: string;
}): Machine {
  const proxies = Object.fromEntries(
    ['http_proxy', 'https_proxy', 'no_proxy'].flatMap(name => {
      const value = options.environment[name];
      return value === undefined ? [] : [[name, value]];
    }),
  );
  const environmentFor = (lab: string | undefined): Record<string, string> => ({
    PATH: options.environment.PATH ?? '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
    HOME: options.environment.HOME ?? '/root',
    LC_ALL: 'C',
    ...proxies,
    ...(lab === undefined ? {} : { [markVariable]: lab }),
  });
  return {
    stateDir: options.stateDir ?? '/var/lib/quorate',
    cacheDir: options.cacheDir ?? '/var/cache/quorate',
    packageRoot: options.packageRoot,
    nodeBinary: thisProcess.nodeBinary,
    signal: options.signal,
    say: options.say,
    pid,
    kill(target) {
      try {
        kill(target, 'SIGKILL');
      } catch {
        // It has ended since.
      }
    },
    nowMs: () => Date.now(),
    async run([file = '', ...args], { input, timeoutMs, lab, cancellable = false } = {}) {
      const result = await execa(file, args, {
        reject: false,
        env: environmentFor(lab),
        extendEnv: false,
        ...(input === undefined ? { stdin: 'ignore' } : { input }),
        ...withoutUndefined({ timeout: timeoutMs, cancelSignal: cancellable ? options.signal : undefined }),
      });
      const started = result.exitCode !== undefined || result.signal !== undefined;
      return {
        exitCode: result.exitCode ?? (result.signal === undefined ? 128 : signalStatus(result.signal)),
        stdout: result.stdout,
        stderr: started ? result.stderr : (result.shortMessage ?? `${file} could not be started`),
      };
    },
    detach([file = '', ...args], { lab, outputFile }) {
      const output = openSync(outputFile, 'a');
      try {
        const child = spawn(file, args, {
          detached: true,
          stdio: ['ignore', output, output],
          env: environmentFor(lab),
        });
        child.unref();
        if (child.pid === undefined) throw new LabProblem('failed', `${file} could not be started`);
        return child.pid;
      } finally {
        closeSync(output);
      }
    },
    sleep: ms => new Promise(resolve => after(ms, resolve)),
  };
}
