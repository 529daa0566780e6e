import { Unreachable } from '../../core/failure.ts';
import type { Clock } from '../../core/host.ts';
import type { Channel } from './channel.ts';

/**
 * sshd allows ten sessions per connection (MaxSessions). This limit leaves some for the user and for `end` requests.
 */
const MAX_CHANNELS = 4;
/** The time limit for closing a channel. A busy host takes seconds to remove its job records. */
const CLOSE_LIMIT_MS = 10_000;

/**
 * Each kind of request has its own shared channel, because an `end` must not queue behind the `run` that it is meant to
 * stop.
 */
type SharedUse = 'run' | 'settle' | 'end';

/** The channels to one host: opened when needed, and lent to one job at a time or shared by pipelined ones. */
export class Pool {
  readonly #host: string;
  readonly #open: () => Promise<Channel>;
  readonly #clock: Clock;
  readonly #channels = new Set<Channel>();
  readonly #idle: Channel[] = [];
  readonly #waiting: (() => void)[] = [];
  readonly #shared = new Map<SharedUse, Promise<Channel>>();
  readonly #sharers = new Map<Channel, { readonly use: SharedUse; count: number }>();
  /** The number of channels that are in use or being opened. */
  #busy = 0;
  #closed = false;
  /** True if the job records are removed on close, which requires that no reply is pending. */
  #removesRecords = true;

  constructor(host: string, open: () => Promise<Channel>, clock: Clock) {
    this.#host = host;
    this.#open = open;
    this.#clock = clock;
  }

  /** Lends out a channel that is not known to be broken. Throws `Unreachable`, or the signal's reason. */
  async acquire(signal: AbortSignal): Promise<Channel> {
    while (this.#busy >= MAX_CHANNELS) await this.#waitForChannel(signal);
    signal.throwIfAborted();
    return this.acquireAtOnce();
  }

  /** Like `acquire`, but ignores the channel limit, for requests that must not wait for running jobs. */
  async acquireAtOnce(): Promise<Channel> {
    for (let channel = this.#idle.pop(); channel !== undefined; channel = this.#idle.pop()) {
      if (channel.usable) {
        this.#busy += 1;
        return channel;
      }
      this.#channels.delete(channel);
    }
    this.#busy += 1;
    try {
      if (this.#closed) throw this.#closedError();
      const channel = await this.#open();
      if (this.#closed) {
        await channel.close(this.#clock, CLOSE_LIMIT_MS, { forget: this.#removesRecords });
        throw this.#closedError();
      }
      this.#channels.add(channel);
      return channel;
    } catch (error) {
      this.#busy -= 1;
      this.#waiting.shift()?.();
      throw error;
    }
  }

  /**
   * Lends the same channel to all callers with this kind of request, until the last one releases it or it breaks.
   * Throws `Unreachable`.
   */
  async acquireShared(use: SharedUse): Promise<Channel> {
    for (let lent = this.#shared.get(use); lent; lent = this.#shared.get(use)) {
      const channel = await lent;
      const sharers = this.#sharers.get(channel);
      if (sharers?.use === use && channel.usable) {
        sharers.count += 1;
        return channel;
      }
      if (this.#shared.get(use) === lent) this.#shared.delete(use);
    }
    const taking = this.acquireAtOnce();
    this.#shared.set(use, taking);
    try {
      const channel = await taking;
      this.#sharers.set(channel, { use, count: 1 });
      return channel;
    } catch (error) {
      this.#shared.delete(use);
      throw error;
    }
  }

  release(channel: Channel): void {
    const sharers = this.#sharers.get(channel);
    if (sharers && sharers.count > 1) {
      sharers.count -= 1;
      return;
    }
    this.#sharers.delete(channel);
    this.#busy -= 1;
    if (channel.usable) this.#idle.push(channel);
    else this.#channels.delete(channel);
    this.#waiting.shift()?.();
  }

  get closed(): boolean {
    return this.#closed;
  }

  /** Closes all channels. Never throws. */
  async close({ keepsRecords = false } = {}): Promise<void> {
    this.#closed = true;
    const all = [...this.#channels];
    this.#channels.clear();
    this.#idle.length = 0;
    // If a reply is still pending, keep the records so that a resume can find the result.
    this.#removesRecords = !keepsRecords && !all.some(channel => channel.hasPendingReply);
    // Close the channels in sequence, so that the last one finds the records directory empty and can remove it.
    for (const channel of all) await channel.close(this.#clock, CLOSE_LIMIT_MS, { forget: this.#removesRecords });
  }

  #closedError(): Unreachable {
    return new Unreachable(this.#host, 'the connection was closed');
  }

  async #waitForChannel(signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#waiting.push(resolve);
    signal.addEventListener('abort', () => resolve(), { once: true });
    await promise;
    const at = this.#waiting.indexOf(resolve);
    if (at >= 0) this.#waiting.splice(at, 1);
    if (!signal.aborted) return;
    // The channel may have been handed to a caller that no longer waits for it.
    this.#waiting.shift()?.();
    signal.throwIfAborted();
  }
}
