import { execa } from 'execa';
import { AnswerLost, Cancelled, Failure } from '../../core/failure.ts';
import { INPUT_FILE, type Out } from '../../core/host.ts';
import type { InventoryHost } from '../../core/inventory.ts';
import type { Connection, Job } from '../../core/transport.ts';
import { passwordLines, sudoCommand } from './become.ts';
import type { ByteJob, ByteOut } from './byte-job.ts';
import { exportStatements } from './driver.ts';
import { Files } from './files.ts';
import { textOf } from './jobs.ts';
import type { OpenOptions } from './local.ts';
import { quote } from './quote.ts';

const SSH_FAILED = 255;

/**
 * Runs each command as a separate `ssh host command`, for hosts whose shell cannot run the driver. There are no
 * records, so a broken connection loses the answer, and stopping a command ends only the local ssh.
 */
export function openPlain(
  { name: host, ...login }: InventoryHost,
  master: { args(command: string): readonly string[]; stop(): Promise<void> },
  { clock, environment }: OpenOptions,
): Connection {
  const run = async (job: ByteJob): Promise<ByteOut> => {
    const startedMs = clock.now();
    const what = '`' + (job.argv[0] ?? '') + '`';
    if (job.signal.aborted) throw new Cancelled(`${host}: ${what} was interrupted`);
    if (job.argv.some(a => a.includes(INPUT_FILE))) {
      throw new Failure('command-failed', `${host}: its login shell cannot keep the input of ${what} in a file`);
    }
    const child = execa('ssh', master.args(startOf(login)), {
      input: Buffer.concat([Buffer.from(`${passwordLines(login)}${lineOf(job)}\n`), job.input ?? Buffer.alloc(0)]),
      encoding: 'buffer',
      stripFinalNewline: false,
      // Keep ssh out of the terminal's process group, so that quorate handles Ctrl-C itself.
      detached: true,
      reject: false,
      extendEnv: false,
      env: { ...environment },
    });
    const ended = new AbortController();
    void child.then(() => ended.abort());
    const limitMs = job.timeoutMs ?? Number.POSITIVE_INFINITY;
    const stopped = clock.sleep(limitMs, AbortSignal.any([job.signal, ended.signal])).then(
      () => 'timed out' as const,
      () => 'cancelled' as const,
    );
    const result = await Promise.race([child, stopped]);
    // Do not wait for a killed ssh, because the master keeps its pipes open until the remote command finishes.
    if (typeof result === 'string') child.kill('SIGKILL');
    if (result === 'cancelled')
      throw new Cancelled(`${host}: ${what} was stopped; the command may still be running on the host`);
    if (result === 'timed out') {
      throw new Failure(
        'timed-out',
        `${what} took longer than ${(job.timeoutMs ?? 0) / 1000} s; the command may still be running on the host`,
      );
    }
    const [stdout, stderr] = [afterLogin(result.stdout), afterLogin(result.stderr)];
    // ssh's own failure and a command's status 255 look the same here.
    if (result.exitCode === SSH_FAILED || result.exitCode === undefined) {
      throw new AnswerLost(host, what, stderr.toString().trim().split('\n').at(-1) || 'ssh ended with 255');
    }
    return { code: result.exitCode, stdout, stderr, durationMs: clock.now() - startedMs };
  };
  const files = new Files(host, 'plain', run);
  // Pipelined jobs run one at a time, because each needs an ssh session and sshd allows only a few.
  let pipeline: Promise<unknown> = Promise.resolve();
  return {
    async execute({ input, ...rest }: Job): Promise<Out> {
      const start = async () => textOf(await run(input === undefined ? rest : { ...rest, input: Buffer.from(input) }));
      if (!rest.isPipelined) return await start();
      const out = pipeline.then(start, start);
      pipeline = out;
      return await out;
    },
    readFile: (path, signal) => files.read(path, signal),
    writeFile: (path, bytes, mode, signal) => files.write(path, bytes, mode, signal),
    close: () => master.stop(),
  };
}

/** A marker that separates login messages from the command's output. */
const BEGIN = 'quorate-output:';

function afterLogin(output: Uint8Array): Buffer {
  const bytes = Buffer.from(output);
  const start = bytes.indexOf(BEGIN);
  return start < 0 ? bytes : bytes.subarray(start + BEGIN.length);
}

/**
 * Reads the command from the first line of stdin and passes it the remaining input. This keeps it off the ssh command
 * line, which all users of both machines can read.
 */
const READ_JOB = 'nl=$(printf "\\nx"); nl=${nl%x}; IFS= read -r job; eval "$job"';

function startOf({ become, becomePassword }: Omit<InventoryHost, 'name'>): string {
  const argv = ['sh', '-c', READ_JOB];
  return become ? sudoCommand(become, becomePassword !== undefined, argv) : argv.map(word => quote(word)).join(' ');
}

function lineOf({ argv, cwd, environment }: ByteJob): string {
  return [
    `printf ${BEGIN}; printf ${BEGIN} >&2`,
    ...(cwd === undefined ? [] : [`cd -- ${quote(cwd)} || exit 125`]),
    ...exportStatements({ LC_ALL: 'C', ...environment }),
    `exec ${argv.map(word => quote(word)).join(' ')}`,
  ].join('; ');
}
