import { PassThrough, Writable } from 'node:stream';
import type { Child, ProcessExit } from '../child.ts';

const KEPT_STDERR = 2_000;
/**
 * The limit on a host's unread output; no valid request produces more. The connection is shared, so a single host
 * cannot be paused instead.
 */
const MAX_UNREAD_BYTES = 2 ** 27;

export interface RemoteShellOptions {
  /** Sends bytes to the relay with this token. An empty buffer ends its input. */
  readonly send: (token: string, bytes: Buffer) => void;
  /**
   * Reserves a token for this host. Returns false if another host has it, since both would then receive the same
   * requests.
   */
  readonly reserve: (token: string) => boolean;
  readonly onEnd: () => void;
}

/** Presents the driver on a host behind a gateway as if it were a local child process. */
export class RemoteShell implements Child {
  readonly isLoaded = true;
  readonly stdin: Writable;
  readonly stdout = new PassThrough();
  readonly ended: Promise<ProcessExit>;
  readonly #options: RemoteShellOptions;
  readonly #resolve: (ending: ProcessExit) => void;
  /** The token that identifies the host in frames. It is unknown until the host's relay has started. */
  #token: string | undefined;
  /** The input that was written before the token was known. */
  readonly #early: Buffer[] = [];
  #state: 'free' | 'taken' | 'ended' = 'free';
  #missedPings = 0;
  #stderr = '';

  constructor(options: RemoteShellOptions) {
    this.#options = options;
    const { promise, resolve } = Promise.withResolvers<ProcessExit>();
    this.ended = promise;
    this.#resolve = resolve;
    this.stdin = new Writable({
      write: (bytes: Buffer, _encoding, done) => {
        this.#send(bytes);
        done();
      },
      final: done => {
        this.#send(Buffer.alloc(0));
        done();
      },
    });
  }

  get isInUse(): boolean {
    return this.#state === 'taken';
  }

  get isFree(): boolean {
    return this.#state === 'free';
  }

  /** Claims the shell for exclusive use. Returns undefined if it is already claimed or has ended. */
  take(): Child | undefined {
    if (!this.isFree) return undefined;
    this.#state = 'taken';
    return this;
  }

  /** Handles a line of output, given without its newline. The relay's first line contains the token. */
  receiveOutput(line: Buffer): void {
    this.#missedPings = 0;
    if (this.#token !== undefined) {
      if (this.#state !== 'ended') this.stdout.write(Buffer.concat([line, NEWLINE]));
      if (this.stdout.writableLength > MAX_UNREAD_BYTES) this.kill();
      return;
    }
    // A login profile may print a greeting before the token, even on the same line.
    const token = /quorate-relay ([0-9a-f]{8})$/.exec(line.toString())?.[1];
    if (token === undefined) return;
    if (!this.#options.reserve(token)) this.end(undefined, 'it claims to be another host');
    this.#token = token;
    for (const bytes of this.#early.splice(0)) this.#send(bytes);
  }

  receiveError(line: string): void {
    this.#missedPings = 0;
    if (line !== 'quorate-relay alive') this.#stderr = `${this.#stderr}${line}\n`.slice(-KEPT_STDERR);
  }

  /**
   * Counts a ping, and returns how many there were since the last answer. A host that is still logging in misses none.
   */
  countPing(): number {
    if (this.#token !== undefined) this.#missedPings += 1;
    return this.#missedPings;
  }

  end(code: number | undefined, why = ''): void {
    if (this.#state === 'ended') return;
    this.#state = 'ended';
    this.stdout.end();
    this.#resolve({ code, stderr: `${this.#stderr}${why}`.trimEnd() });
    this.#options.onEnd();
  }

  kill(why?: string): void {
    this.#send(Buffer.alloc(0));
    this.end(undefined, why);
  }

  #send(bytes: Buffer): void {
    if (this.#token === undefined) this.#early.push(bytes);
    else if (this.#state !== 'ended') this.#options.send(this.#token, bytes);
  }
}

const NEWLINE = Buffer.from('\n');
