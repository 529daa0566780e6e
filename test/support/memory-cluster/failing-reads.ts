// Lists what a command of quorate reads on the in-memory cluster, and lets one of those reads fail.
import { posix } from 'node:path';
import { vi } from 'vitest';
import { Failure } from '../../../src/core/failure.ts';
import type { Connection, Job } from '../../../src/core/transport.ts';
import { nameOfScript } from '../../../src/host/scripts/named-script.ts';
import { RunProcess } from '../../../src/memory-cluster/process.ts';

export type FailureMode = 'timeout' | 'error' | 'silence' | 'delay';

export interface Read {
  readonly host: string;
  /** The name of the program, or of quorate's script. */
  readonly program: string;
  /** Tells this read from all others. */
  readonly text: string;
}

/** Decides whether a read fails this time, and how. */
export type FailureInjector = (read: Read) => FailureMode | undefined;

/** The programs and scripts that really can succeed without printing anything. */
const MAY_BE_SILENT = [
  ...['cat', 'cmsh', 'find', 'grep', 'journalctl', 'ls', 'readFile', 'test', 'timeout', 'true'],
  ...[
    'changed-since-start',
    'find-api-server',
    'inspect-start',
    'list-own-pids',
    'list-pids-outside-pods',
    'same-file',
    'try-settings',
  ],
];

export const failureModesOf = ({ program }: Read): readonly FailureMode[] =>
  MAY_BE_SILENT.includes(program) ? ['timeout', 'error'] : ['timeout', 'error', 'silence'];

/** How long a read without a limit of its own hangs, until its connection is given up. */
const UNLIMITED_MS = 60_000;

/** A `delay` is longer than the survey of all hosts waits, but within the limit of the read itself. */
const DELAY_MS = 13_000;

/** The result of a program that the kernel has killed for lack of memory. No program answers with this status. */
const KILLED = { code: 137, stdout: '', stderr: 'Killed\n', durationMs: 0 };

function readOf(host: string, { argv, input = '' }: Pick<Job, 'argv' | 'input'>): Read {
  const program = nameOfScript(argv[2] ?? '') ?? posix.basename(argv[0] ?? '');
  return { host, program, text: `${host}: ${argv.map(word => word.split('\n')[0]).join(' ')} ${input}`.trim() };
}

function withInjectedFailures(
  connection: Connection,
  host: string,
  { clock }: RunProcess,
  failing: FailureInjector,
): Connection {
  async function timeOut({ program }: Read, signal: AbortSignal, limitMs = UNLIMITED_MS): Promise<never> {
    await clock.sleep(limitMs, signal);
    throw new Failure('timed-out', `${host}: ${program} did not end in time`);
  }
  return {
    ...connection,
    async execute(job) {
      const read = readOf(host, job);
      const mode = failing(read);
      if (mode === 'delay') await clock.sleep(DELAY_MS, job.signal);
      if (mode === undefined || mode === 'delay') return await connection.execute(job);
      if (mode === 'timeout') return await timeOut(read, job.signal, job.timeoutMs);
      return mode === 'error' ? KILLED : { code: 0, stdout: '', stderr: '', durationMs: 0 };
    },
    async readFile(path, signal) {
      const read = readOf(host, { argv: ['readFile', path] });
      const mode = failing(read);
      if (mode === undefined) return await connection.readFile(path, signal);
      if (mode === 'timeout') return await timeOut(read, signal);
      throw new Failure('command-failed', `${host}: ${path}: Cannot allocate memory`);
    },
  };
}

/** Calls `work`, during which `failing` is asked before each command and each reading of a file. */
export async function withFailingReads<T>(failing: FailureInjector, work: () => Promise<T>): Promise<T> {
  const { connect } = RunProcess.prototype;
  const spy = vi.spyOn(RunProcess.prototype, 'connect');
  spy.mockImplementation(async function (this: RunProcess, host, open) {
    return withInjectedFailures(await connect.call(this, host, open), host, this, failing);
  });
  try {
    return await work();
  } finally {
    spy.mockRestore();
  }
}

/** Returns the undisturbed result of `work`, and the different reads that it has made. */
export async function withReadsListed<T>(work: () => Promise<T>): Promise<{ usual: T; reads: readonly Read[] }> {
  const reads = new Map<string, Read>();
  const usual = await withFailingReads(read => void reads.set(read.text, read), work);
  return { usual, reads: [...reads.values()] };
}
