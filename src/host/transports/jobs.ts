import { AnswerLost, Cancelled, Failure, Unreachable } from '../../core/failure.ts';
import type { Clock, Out } from '../../core/host.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { within } from '../../core/limits/within.ts';
import { NOT_NEEDED } from '../../core/timer.ts';
import type { Connection, Job, JobRecord } from '../../core/transport.ts';
import { activityOfScript } from '../scripts/named-script.ts';
import { isTimeout, programOf } from '../timeouts.ts';
import type { ByteJob, ByteOut } from './byte-job.ts';
import { type Channel, ChannelLost, MAX_OUTPUT_MIB, type Reply, tooMuchOutput } from './channel.ts';
import { commandText, keptScriptOf, recordName } from './driver.ts';
import type { EarlierJobs } from './earlier-jobs.ts';
import { Files } from './files.ts';
import { followOutput, tailCommand } from './live-output.ts';
import { Pool } from './pool.ts';

export interface JobsOptions {
  readonly host: string;
  readonly clock: Clock;
  /** Opens a new channel to the host. Throws `Unreachable`. */
  readonly open: () => Promise<Channel>;
  /** How long to keep reconnecting for a pending reply before it counts as lost. */
  readonly reconnectMs: number;
  /** True if a second channel is too expensive just to show the output of long jobs. */
  readonly hasNoLiveOutput?: boolean;
  /** Called after the channels are closed. It must not throw. */
  readonly closed?: () => Promise<void>;
}

/**
 * Returns the runs that are no longer active. Their leftover records are then removed, such as those on a host that was
 * unreachable when the run ended.
 */
export type FindInactiveRuns = (runs: readonly string[]) => Promise<readonly string[]>;

const RECONNECT_EVERY_MS = 500;
/** After this many broken connections in a row, a host counts as unreachable. */
const MAX_LOSSES = 10;
/** How long to wait for a process that survives SIGKILL, such as one blocked on a dead disk, before giving up on it. */
const UNKILLABLE_MS = 5_000;
/** How long closing a connection waits for read-only jobs to end. */
const READS_END_MS = 3_000;
/**
 * True for a read-only job, by the same rule as in the driver: a change is marked in its ID, and a file job may write.
 */
const isReadOnlyJob = (id: string): boolean => !/\.do-|^file-/.test(id);
/** Returns the IDs for a job's two attempts. A job that never started is sent once more, under a different ID. */
const attemptIds = (id: string): readonly string[] => [id, `${id}~2`];
const JOB_ID = /^[\w.~-]+$/;

/** A connection that runs each command as a recorded job over a channel, so that a lost answer can be looked up. */
export class Jobs implements Connection {
  directory = '';
  readonly #host: string;
  readonly #clock: Clock;
  readonly #pool: Pool;
  readonly #files: Files;
  readonly #options: JobsOptions;
  /** The read-only jobs that are running. */
  readonly #readOnlyJobs = new Set<{ readonly stop: () => void; readonly ended: Promise<unknown> }>();

  constructor(options: JobsOptions) {
    this.#host = options.host;
    this.#clock = options.clock;
    this.#pool = new Pool(options.host, options.open, options.clock);
    this.#options = options;
    // The IDs of file jobs include the time, because an earlier process of the same run may have left records.
    const unique = `${recordName(options.host)}-${options.clock.now().toString(36)}`;
    this.#files = new Files(options.host, unique, job => this.run(job));
  }

  /** Opens the first channel, so that a host that cannot be reached is known at once. Throws `Unreachable`. */
  async connect({
    earlier,
    over,
  }: {
    readonly earlier?: EarlierJobs | undefined;
    readonly over?: FindInactiveRuns;
  } = {}): Promise<this> {
    const channel = await this.#pool.acquireAtOnce();
    try {
      this.directory = channel.records;
      await earlier?.settle(this.#host, channel);
      if (over && channel.others.length > 0)
        for (const run of await over(channel.others)) await channel.request(`sweep ${run}`);
      this.#pool.release(channel);
      return this;
    } catch (error) {
      this.#pool.release(channel);
      await this.#pool.close({ keepsRecords: earlier !== undefined });
      if (error instanceof ChannelLost) throw new Unreachable(this.#host, error.message);
      throw error;
    }
  }

  async execute(job: Job): Promise<Out> {
    const { input, ...rest } = job;
    return textOf(await this.run(input === undefined ? rest : { ...rest, input: Buffer.from(input) }));
  }

  async recover({ id, directory }: JobRecord): Promise<Out | 'never' | undefined> {
    if (!JOB_ID.test(id)) return undefined;
    try {
      for (const attempt of attemptIds(id)) {
        const reply = await this.#settle(attempt, { argv: [id] }, directory, 'the run was interrupted');
        if (reply.state === 'never') continue;
        return reply.state === 'done' ? textOf({ ...reply, durationMs: 0 }) : undefined;
      }
      return 'never';
    } catch (error) {
      if (error instanceof AnswerLost) return undefined;
      throw error;
    }
  }

  readFile(path: string, signal: AbortSignal): Promise<Uint8Array | undefined> {
    return this.#files.read(path, signal);
  }

  writeFile(path: string, bytes: Uint8Array, mode: number, signal: AbortSignal): Promise<void> {
    return this.#files.write(path, bytes, mode, signal);
  }

  /**
   * Closes the connection. It first stops any read-only jobs that are no longer awaited, such as when another host
   * answered first, because their records would otherwise remain.
   */
  async close(options?: { readonly keepsRecords: boolean }): Promise<void> {
    const readOnlyJobs = [...this.#readOnlyJobs];
    for (const { stop } of readOnlyJobs) stop();
    if (readOnlyJobs.length > 0) {
      await within({ clock: this.#clock }, READS_END_MS, Promise.allSettled(readOnlyJobs.map(({ ended }) => ended)));
    }
    await this.#pool.close(options);
    await this.#options.closed?.();
  }

  async run(job: ByteJob): Promise<ByteOut> {
    const startedMs = this.#clock.now();
    const stopping = new AbortController();
    const timer = new AbortController();
    const cancel = () => stopping.abort(new Cancelled(`${this.#host}: ${describeJob(job)} was interrupted`));
    if (job.signal.aborted) cancel();
    job.signal.addEventListener('abort', cancel, { once: true });
    const limitAfter = (graceMs: number): void => {
      if (job.timeoutMs === undefined) return;
      const seconds = job.timeoutMs / 1000;
      void this.#clock.sleep(graceMs + job.timeoutMs, timer.signal).then(
        () =>
          stopping.abort(new Failure('timed-out', `${describeJob(job)} took longer than ${seconds} s and was ended`)),
        () => {},
      );
    };
    // The job's own time begins when it has a channel, because opening one is a login, which may be slow.
    limitAfter(LIMITS.login.ms);
    const runningJob = { stop: cancel, ended: this.#finish(job, stopping.signal, () => limitAfter(0)) };
    if (job.onOutput && !this.#options.hasNoLiveOutput) this.#follow(job.id, job.onOutput, timer.signal);
    if (isReadOnlyJob(job.id)) this.#readOnlyJobs.add(runningJob);
    try {
      const { code, stdout, stderr } = await runningJob.ended;
      return { code, stdout, stderr, durationMs: this.#clock.now() - startedMs };
    } finally {
      this.#readOnlyJobs.delete(runningJob);
      timer.abort(NOT_NEEDED);
      job.signal.removeEventListener('abort', cancel);
    }
  }

  /** Follows a job's output over a separate channel, because the job's own channel is busy. */
  #follow(id: string, onLine: (line: string) => void, over: AbortSignal): void {
    let pollCount = 0;
    const read = async () => {
      const channel = await this.#pool.acquire(over);
      try {
        pollCount += 1;
        const name = `tail-${id.replaceAll('.do-', '-')}-${pollCount}`;
        const reply = await channel.request(`run ${name} 0 ${tailCommand(id)}`);
        return reply.state === 'done' ? reply.stdout.toString() : '';
      } finally {
        this.#pool.release(channel);
      }
    };
    const following = { stop: () => {}, ended: followOutput(read, onLine, { clock: this.#clock, over }) };
    this.#readOnlyJobs.add(following);
    void following.ended.then(() => this.#readOnlyJobs.delete(following));
  }

  /** Sends a job, and sends it once more if the host reports that it never started. */
  async #finish(job: ByteJob, stopping: AbortSignal, onSending: () => void): Promise<Reply & { state: 'done' }> {
    for (const id of attemptIds(job.id)) {
      const reply = await this.#try(id, job, stopping, onSending);
      stopping.throwIfAborted();
      if (reply.state === 'done') return reply;
    }
    throw new Unreachable(this.#host, 'the connection broke twice before the command could be started');
  }

  async #try(id: string, job: ByteJob, stopping: AbortSignal, onSending: () => void): Promise<Reply> {
    if (!JOB_ID.test(id)) throw new Error(`not usable as the name of a job: ${id}`);
    const size = job.input?.length ?? 0;
    const script = keptScriptOf(job.argv);
    const line = `run ${id} ${size} ${commandText(job.argv, job, size > 0, script)}`;
    const channel = await (job.isPipelined ? this.#pool.acquireShared('run') : this.#pool.acquire(stopping));
    if (stopping.aborted) this.#pool.release(channel);
    stopping.throwIfAborted();
    this.directory = channel.records;
    onSending();
    const answered = new AbortController();
    let ending: Promise<void> | undefined;
    let isUnkillable = false;
    const end = () => {
      ending = this.#end(id, job);
      void ending
        .then(() => this.#clock.sleep(UNKILLABLE_MS, answered.signal))
        .then(
          () => {
            isUnkillable = true;
            channel.abandon();
          },
          () => {},
        );
    };
    stopping.addEventListener('abort', end, { once: true });
    try {
      if (script) channel.keep(script);
      const reply = await channel.request(line, job.input).catch((error: unknown) => {
        if (!(error instanceof ChannelLost)) throw error;
        if (isUnkillable) throw this.#lost(job, 'it could not be ended');
        return this.#settle(id, job, channel.records, error.message);
      });
      answered.abort(NOT_NEEDED);
      await ending;
      if (reply.state === 'vanished')
        throw this.#lost(job, 'its record ends before its end, as after a boot or where /run is full');
      return reply;
    } finally {
      answered.abort(NOT_NEEDED);
      stopping.removeEventListener('abort', end);
      this.#pool.release(channel);
    }
  }

  /** Looks up the record of a job whose reply was lost, and waits for the job to finish. */
  async #settle(id: string, job: Pick<Job, 'argv' | 'isPipelined'>, records: string, firstWhy: string): Promise<Reply> {
    let why = firstWhy;
    let deadlineMs = this.#clock.now() + this.#options.reconnectMs;
    for (let losses = 0; losses < MAX_LOSSES && !this.#pool.closed && this.#clock.now() < deadlineMs;) {
      let channel: Channel | undefined;
      try {
        channel = await (job.isPipelined ? this.#pool.acquireShared('settle') : this.#pool.acquireAtOnce());
        const reply = await channel.request(`settle ${id}`);
        // If the records directory has changed, as after a reboot, a missing record proves nothing.
        if (reply.state === 'never' && channel.records !== records)
          throw this.#lost(job, 'its record is gone, as after a boot');
        return reply;
      } catch (error) {
        if (error instanceof ChannelLost) losses += 1;
        else if (!(error instanceof Unreachable)) throw error;
        if (channel !== undefined) deadlineMs = this.#clock.now() + this.#options.reconnectMs;
        why = error.message;
      } finally {
        if (channel !== undefined) this.#pool.release(channel);
      }
      await this.#clock.sleep(RECONNECT_EVERY_MS, new AbortController().signal);
    }
    throw this.#lost(job, why);
  }

  /**
   * Kills a job whose reply is awaited on another channel. If the host is unreachable, that channel reports the error.
   */
  async #end(id: string, job: ByteJob): Promise<void> {
    const acquire = (): Promise<Channel> =>
      job.isPipelined ? this.#pool.acquireShared('end') : this.#pool.acquireAtOnce();
    let channel: Channel | undefined;
    try {
      channel = await acquire().catch((error: unknown) => {
        // A host that is merely busy would go on with its change, so it gets a second login.
        if (isTimeout(error) && !isReadOnlyJob(id)) return acquire();
        throw error;
      });
      await channel.request(`end ${id}`);
    } catch (error) {
      if (!(error instanceof ChannelLost || error instanceof Unreachable)) throw error;
    } finally {
      if (channel !== undefined) this.#pool.release(channel);
    }
  }

  #lost(job: Pick<Job, 'argv'>, why: string): AnswerLost {
    return new AnswerLost(this.#host, describeJob(job), why);
  }
}

/** Decodes a command's output. Throws Failure `command-failed` if it exceeds 16 MiB. */
export function textOf({ stdout, stderr, ...out }: ByteOut): Out {
  if (stdout.length + stderr.length > MAX_OUTPUT_MIB * 2 ** 20) throw tooMuchOutput();
  return { ...out, stdout: stdout.toString(), stderr: stderr.toString() };
}

/** Names a job in a message: a script of quorate's by what it does, and a command by as much of it as fits on a line. */
function describeJob(job: Pick<Job, 'argv'>): string {
  const activity = activityOfScript(programOf(job.argv));
  if (activity !== undefined) return activity;
  const text = job.argv.join(' ').replaceAll(/\s+/g, ' ');
  return '`' + (text.length > 60 ? text.slice(0, 59) + '…' : text) + '`';
}
