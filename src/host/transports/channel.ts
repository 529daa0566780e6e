import { Failure } from '../../core/failure.ts';
import type { Clock } from '../../core/host.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { within } from '../../core/limits/within.ts';
import { NOT_NEEDED } from '../../core/timer.ts';
import type { Child } from './child.ts';
import { driver, type KeptScript, type RecordOwner, recordName } from './driver.ts';

/** A reply from the driver. The protocol is described in `driver.sh`. */
export type Reply =
  | { readonly state: 'done'; readonly code: number; readonly stdout: Buffer; readonly stderr: Buffer }
  | { readonly state: 'never' | 'vanished' | 'ended' };

/** The channel broke before the answer came. */
export class ChannelLost extends Error {}

/** The driver did not start. The error describes how its process ended, or why the driver refused. */
export class NoDriver extends Error {
  readonly code: number | undefined;
  readonly stderr: string;
  constructor(why: string, code: number | undefined, stderr: string) {
    super(why);
    this.code = code;
    this.stderr = stderr;
  }
}

/** The most output that a login profile may print before the driver's greeting. */
const HELLO_BYTES = 2 ** 20;
/** The size limit for the first line of a reply. */
const HEAD_BYTES = 1024;
/** The size limit for the name of the records directory, which goes into the journal. */
const NAME_BYTES = 100;
/** The maximum number of other runs whose records are removed at once. */
const MAX_OTHERS = 1000;

/**
 * A channel to one driver shell on the target host. The shell answers requests in the order in which they were sent.
 */
export class Channel {
  /**
   * Identifies the records directory. A different value means that the host has rebooted or the directory was removed.
   */
  readonly records: string;
  /** The other runs that have job records on the host, whether finished or not. */
  readonly others: readonly string[];
  readonly #child: Child;
  readonly #lines: AsyncIterator<Buffer>;
  readonly #closing: AbortController;
  /** The scripts that the driver has, by their variables. */
  readonly #scripts = new Map<string, string>();
  #usable = true;
  #unanswered = 0;
  #lastReply: Promise<unknown> = Promise.resolve();

  private constructor(
    child: Child,
    lines: AsyncIterator<Buffer>,
    closing: AbortController,
    { records, others }: Pick<Channel, 'records' | 'others'>,
  ) {
    this.#child = child;
    this.#lines = lines;
    this.#closing = closing;
    this.records = records.slice(0, NAME_BYTES);
    this.others = others;
    void child.ended.then(() => {
      this.#usable = false;
    });
  }

  /** Starts the driver and waits for its greeting. Throws `NoDriver` if it does not start. */
  static async open(
    start: (command: string) => Child,
    of: RecordOwner,
    graceMs: number,
    clock: Clock,
    signal?: AbortSignal,
  ): Promise<Channel> {
    const { command, text } = driver(of.run, graceMs);
    const child = start(command);
    child.stdin.write(`${child.isLoaded ? '' : text}${recordName(of.host)}\n`);
    const loginTimer = new AbortController();
    const closing = new AbortController();
    const giveUp = () => child.kill();
    signal?.addEventListener('abort', giveUp, { once: true });
    void clock.sleep(LIMITS.login.ms, loginTimer.signal).then(
      () => child.kill(),
      () => {},
    );
    try {
      const limits = { lineBytes: HELLO_BYTES };
      const lines = linesOf(child, clock, closing.signal, limits);
      let bytes = 0;
      // Skip anything that a login profile prints before the driver's greeting, even on the same line.
      for (let line = await lines.next(); !line.done && bytes < HELLO_BYTES; line = await lines.next()) {
        bytes += line.value.length + 1;
        const start = line.value.indexOf('quorate-channel ');
        if (start < 0) continue;
        const [, word, name = '', ...others] = line.value.toString('utf8', start).split(' ', MAX_OTHERS + 3);
        limits.lineBytes = MAX_LINE_BYTES;
        if (word === 'ready')
          return new Channel(child, lines, closing, { records: name, others: others.filter(isRun) });
        const { code, stderr } = await child.ended;
        if (word === 'lacks') throw new NoDriver(`it has no ${name}`, code, stderr);
        throw new NoDriver(`jobs cannot be recorded in ${name} there`, undefined, stderr);
      }
      if (bytes >= HELLO_BYTES) throw new TooLong();
    } catch (error) {
      if (!(error instanceof TooLong)) throw error;
      child.kill();
      throw new NoDriver('its shell prints without end instead of answering', undefined, '');
    } finally {
      loginTimer.abort(NOT_NEEDED);
      signal?.removeEventListener('abort', giveUp);
    }
    const { code, stderr } = await child.ended;
    throw new NoDriver('its shell did not answer', code, stderr);
  }

  /** False once the channel has broken. True does not guarantee that the next request succeeds. */
  get usable(): boolean {
    return this.#usable;
  }

  /** Sends a script for the next request, unless the driver still has it. */
  keep({ variable, quoted }: KeptScript): void {
    if (this.#scripts.get(variable) === quoted) return;
    this.#scripts.set(variable, quoted);
    this.#child.stdin.write(`keep ${variable} 0 ${quoted}\n`);
  }

  /**
   * Sends a request to the driver and waits for its reply. Throws `ChannelLost`, or `Failure` if a command's output is
   * too large.
   */
  async request(line: string, input?: Buffer): Promise<Reply> {
    this.#child.stdin.write(line + '\n');
    if (input !== undefined && input.length > 0) this.#child.stdin.write(input);
    this.#unanswered += 1;
    const reply = this.#lastReply.then(
      () => this.#readReply(),
      () => this.#broken('an earlier answer was lost'),
    );
    this.#lastReply = reply;
    await reply;
    this.#unanswered -= 1;
    // An idle channel must not keep a large output in memory.
    if (this.#unanswered === 0) this.#lastReply = Promise.resolve();
    return await reply;
  }

  async #readReply(): Promise<Reply> {
    const head = (await this.#line()).toString('utf8', 0, HEAD_BYTES);
    const [mark, , state, code = '', out = '', err = ''] = head.split(' ');
    if (mark === '=' && (state === 'never' || state === 'vanished' || state === 'ended')) return { state };
    const hasValidNumbers = /^\d{1,3} (\d{1,3}|-) (\d{1,3}|-)$/.test(`${code} ${out} ${err}`);
    if (mark !== '=' || state !== 'done' || !hasValidNumbers)
      return this.#broken(`unexpected answer: ${head.slice(0, 80)}`);
    return { state, code: Number(code), stdout: await this.#output(out), stderr: await this.#output(err) };
  }

  /** Closes the channel and cancels its request. */
  abandon(): void {
    this.#usable = false;
    this.#child.kill();
  }

  /** True while a reply is pending, and permanently once a reply has been lost. */
  get hasPendingReply(): boolean {
    return this.#unanswered > 0;
  }

  /**
   * Waits at most `limitMs` for the driver to exit. With `forget`, it first removes all records, including those whose
   * results were never received.
   */
  async close(clock: Clock, limitMs: number, { forget }: { readonly forget: boolean }): Promise<void> {
    this.#usable = false;
    this.#child.stdin.end(forget ? 'bye\n' : '');
    await within({ clock }, limitMs, this.#child.ended);
    this.#closing.abort(NOT_NEEDED);
    this.#child.kill();
  }

  /** Reads one output stream. `newlines` is its number of newlines, or `-` if it is in base64. */
  async #output(newlines: string): Promise<Buffer> {
    const first = await this.#line();
    if (newlines === '-') return Buffer.from(first.toString('latin1'), 'base64');
    const parts = [first];
    for (let left = Number(newlines); left > 0; left -= 1) parts.push(NEWLINE, await this.#line());
    return Buffer.concat(parts);
  }

  async #line(): Promise<Buffer> {
    const next = await this.#lines.next().catch((error: unknown) => {
      this.abandon();
      if (error instanceof TooLong) throw tooMuchOutput();
      throw error;
    });
    if (!next.done) return next.value;
    const { stderr } = await this.#child.ended;
    this.#usable = false;
    throw new ChannelLost(stderr.split('\n').at(-1) || 'the connection ended');
  }

  #broken(why: string): never {
    this.abandon();
    throw new ChannelLost(why);
  }
}

const NEWLINE = Buffer.from('\n');

/** How long to keep reading output after the process has exited. */
const LAST_LINES_MS = 200;

/**
 * The line length limit, which fits the largest readable file after compression and base64 encoding. Command output has
 * a lower limit.
 */
const MAX_LINE_BYTES = 2 ** 27;

class TooLong extends Error {}

/**
 * Accepts only run names in the format of `commands/run`. Anything else from a host is dropped, because it would end up
 * in paths and be sent back to hosts.
 */
const isRun = (name: string): boolean => /^\w[\w.-]{0,100}$/.test(name);

/** Yields the lines of stdout without their newlines until the process ends. An incomplete last line is dropped. */
async function* linesOf(
  child: Child,
  clock: Clock,
  closing: AbortSignal,
  limits: { readonly lineBytes: number },
): AsyncGenerator<Buffer, void> {
  let parts: Buffer[] = [];
  let kept = 0;
  // Other processes may hold the pipe open after the shell has died. No reply can come then, so close the stream.
  void child.ended
    .then(() => clock.sleep(LAST_LINES_MS, closing))
    .then(
      () => child.stdout.destroy(),
      () => {},
    );
  try {
    for await (const chunk of child.stdout as AsyncIterable<Buffer>) {
      let from = 0;
      for (let end = chunk.indexOf(10); end >= 0; end = chunk.indexOf(10, from)) {
        yield Buffer.concat([...parts, chunk.subarray(from, end)]);
        parts = [];
        from = end + 1;
      }
      if (from < chunk.length) parts.push(chunk.subarray(from));
      kept = from === 0 ? kept + chunk.length : chunk.length - from;
      if (kept > limits.lineBytes) throw new TooLong();
    }
  } catch (error) {
    // A stream that is destroyed early counts as ended.
    if (error instanceof TooLong) throw error;
  }
}

/**
 * Output needs a limit, because a host can send any amount and it is kept in several copies, including one split into
 * lines.
 */
export const MAX_OUTPUT_MIB = 16;

export function tooMuchOutput(): Failure {
  return new Failure('command-failed', `a command printed more than ${MAX_OUTPUT_MIB} MiB, the limit for its output`, {
    note: 'have it print to a file, and read what is needed of that',
  });
}
