import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { orUndefined } from '../core/limits/or-undefined.ts';
import { OutOfTime, withinTime } from '../core/limits/time-limit.ts';
import { after } from '../core/timer.ts';
import type { Io } from '../io/io.ts';
import type { LintOptions } from '../lint/options.ts';
import { type CheckResult, checkAll, type Settings } from './check.ts';

/** Limits for time and memory. */
export interface LintLimits {
  /**
   * The size and time limits for linting in this process. Most lints finish before a child process could start. The
   * work moves to a child process as soon as it exceeds this many characters, so that little is done twice, or if a
   * file exceeds the time limit.
   */
  readonly usualCharacters: number;
  readonly usualMs: number;
  /** The time limits in the child process: for one file, for each file that it includes, and for all files. */
  readonly fileMs: number;
  readonly includedMs: number;
  readonly allMs: number;
  readonly megabytes: number;
}

const START_FACTOR = 5;

export const USUAL_LIMITS: LintLimits = {
  usualCharacters: 100_000,
  usualMs: 1500,
  fileMs: 6_000,
  includedMs: 100,
  allMs: 600_000,
  megabytes: 768,
};

/** The input of the lint worker process, which replies with its progress and finally with all findings. */
export interface LintRequest {
  readonly cwd: string;
  readonly env: Io['env'];
  readonly packageRoot: string;
  readonly paths: readonly string[];
  readonly settings: Settings;
  /** The time limit for synchronous work in the process, in case its parent is gone and can't end it. */
  readonly longestMs: number;
}
export type LintMessage =
  /** The file that the worker is starting to check. */
  | { readonly at: string }
  /** The number of additional files that the current file includes. */
  | { readonly included: number }
  | { readonly checked: CheckResult };

/** Thrown when the work turns out to be too large for this process. */
class TooLarge extends Error {}

/** Checks the files within limits for time and memory that no file can exceed. */
export async function check(
  io: Io,
  paths: readonly string[],
  settings: Settings,
  limits: LintLimits = USUAL_LIMITS,
): Promise<CheckResult> {
  let left = limits.usualCharacters;
  const announce = (characters: number): void => {
    left -= characters;
    if (left < 0) throw new TooLarge();
  };
  try {
    return await checkAll(io, paths, settings, { ...timeLimit(limits.usualMs, io), announce });
  } catch (error) {
    if (error instanceof OutOfTime || error instanceof TooLarge) return checkApart(io, { paths, settings }, limits);
    throw error;
  }
}

/** Puts a time limit on work, including nested work. `hasTime` is true during the first tenth of the limit. */
export function timeLimit(
  limitMs: number,
  { clock }: Pick<Io, 'clock'>,
): Required<Pick<LintOptions, 'limited' | 'hasTime'>> {
  let beganMs: number | undefined;
  let hasExpired = false;
  return {
    hasTime: () => beganMs !== undefined && clock.now() - beganMs < limitMs / 10,
    limited: work => {
      if (hasExpired) throw new OutOfTime();
      if (beganMs !== undefined) return work();
      beganMs = clock.now();
      try {
        return withinTime(limitMs, work);
      } catch (error) {
        hasExpired = error instanceof OutOfTime;
        throw error;
      } finally {
        beganMs = undefined;
      }
    },
  };
}

/** Describes the limit that the lint worker exceeded. */
interface Exceeded {
  /** The file that the worker was checking; undefined before the first one. */
  readonly path: string | undefined;
  readonly limit: string;
  /** The number of checks that the worker had finished. */
  readonly checks: number;
}

/**
 * Checks the files in a separate process. If a file exceeds a limit, that is a finding, and the others are checked
 * again without it. Once the time for all files has run out, only those that were reached are checked again.
 */
async function checkApart(
  io: Io,
  { paths, settings }: Pick<LintRequest, 'paths' | 'settings'>,
  limits: LintLimits,
): Promise<CheckResult> {
  const stopped = new Map<string, string>();
  let cutOff: Settings['cutOff'];
  let isLate = false;
  const cancel = after(limits.allMs, () => {
    isLate = true;
  });
  try {
    for (;;) {
      const work = { paths, settings: { ...settings, stopped, cutOff } };
      const result = await runWorker(io, work, limits, cutOff === undefined);
      if ('files' in result) return result;
      const { path, limit, checks } = result;
      if (path === undefined || stopped.has(path) || cutOff) return nothingChecked(limit);
      stopped.set(path, limit);
      if (isLate) cutOff = { checks, limit: overallLimit(limits) };
    }
  } finally {
    cancel();
  }
}

const overallLimit = ({ allMs }: LintLimits): string => `all files take more than ${allMs / 60_000} minutes`;

/** Runs lint in a child process, which can be killed safely. A worker thread could crash this process too. */
async function runWorker(
  io: Io,
  { paths, settings }: Pick<LintRequest, 'paths' | 'settings'>,
  limits: LintLimits,
  hasOverallLimit: boolean,
): Promise<CheckResult | Exceeded> {
  const { fileMs, includedMs, allMs, megabytes } = limits;
  const { cwd, env, packageRoot } = io;
  const work: LintRequest = { cwd, env: { ...env }, packageRoot, paths, settings, longestMs: 2 * allMs };
  const { fork } = process.getBuiltinModule('node:child_process');
  const child = fork(join(io.packageRoot, 'dist/lint-worker.js'), [], {
    // Most allocations of the analysis are short-lived, and a larger young generation is collected less often.
    execArgv: [`--max-old-space-size=${megabytes}`, '--min-semi-space-size=32'],
    serialization: 'advanced',
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  const { promise, resolve, reject } = Promise.withResolvers<CheckResult | Exceeded>();
  let at: string | undefined;
  let begun = 0;
  const end = (limit: string): void => resolve({ path: at, limit, checks: begun - 1 });
  const queuedMs = () => queuedMsOf(child.pid);
  let allowedMs = START_FACTOR * fileMs;
  const endFile = () => end(`it takes more than ${allowedMs / 1000} s`);
  const limitFile = () => afterProcessorTime(() => allowedMs, queuedMs, endFile);
  const cancelOverall = hasOverallLimit ? after(allMs, () => end(overallLimit(limits))) : undefined;
  // This first time limit covers the worker's startup and its reading of the inventory.
  let cancelOfFile = limitFile();
  let checked: CheckResult | undefined;
  let said = '';
  child.stderr?.on('data', (text: Buffer) => {
    said = `${said}${text}`.slice(0, 2000);
  });
  child.on('message', (answer: LintMessage) => {
    if ('checked' in answer) checked = answer.checked;
    else if ('included' in answer) allowedMs += answer.included * includedMs;
    else {
      at = answer.at;
      begun += 1;
      allowedMs = fileMs;
      cancelOfFile();
      cancelOfFile = limitFile();
    }
  });
  child.on('error', reject);
  // Node aborts if its heap is full, and the system kills a process that takes all memory.
  child.on('close', (code, signal) => {
    // Resolve only after the worker has exited, because it caches its compiled code on exit.
    if (checked) resolve(checked);
    else if (signal !== null || code === 134) end(`it takes more than ${megabytes} MiB of memory`);
    else reject(new Error(`lint ended with status ${code}: ${said}`));
  });
  child.send(work);
  try {
    return await promise;
  } finally {
    cancelOverall?.();
    cancelOfFile();
    child.kill('SIGKILL');
  }
}

/**
 * Like `after`, but the limit can grow, and the time in which a process waits for a processor does not count: a busy
 * machine must not fail a playbook.
 */
export function afterProcessorTime(limitMs: () => number, queuedMs: () => number, expire: () => void): () => void {
  const queuedBeforeMs = queuedMs();
  let grantedMs = limitMs();
  const extend = (): void => {
    const restMs = limitMs() + queuedMs() - queuedBeforeMs - grantedMs;
    grantedMs += restMs;
    if (restMs < 1) expire();
    else cancel = after(restMs, extend);
  };
  let cancel = after(grantedMs, extend);
  return () => cancel();
}

/**
 * Returns how long a process's main thread has waited for a processor (Linux, sched-stats.rst), or 0 if that is
 * unknown.
 */
function queuedMsOf(pid: number | undefined): number {
  const [, nanoseconds = 0] = orUndefined(() => readFileSync(`/proc/${pid}/schedstat`, 'utf8'))?.split(' ') ?? [];
  return Number(nanoseconds) / 1e6;
}

/** Builds the result for an exceeded limit that no single file explains, such as one that the inventory exceeds. */
function nothingChecked(limit: string): CheckResult {
  const message = `lint was stopped, and no file was checked: ${limit}`;
  const finding = {
    code: 'lint-limit',
    severity: 'error',
    message,
    hint: 'name fewer files, or a smaller inventory',
  } as const;
  return { files: [], passedOver: [], judged: [{ finding }], read: new Set() };
}
