// Simulates a quorate process on the in-memory cluster. Once it is killed, its pending operations never complete, and
// its events no longer reach the journal.
import type { StampedEvent } from '../core/event.ts';
import { Failure } from '../core/failure.ts';
import type { Clock, Out } from '../core/host.ts';
import type { Connection, Job } from '../core/transport.ts';
import type { MemoryCluster } from './cluster.ts';
import { connect } from './connection.ts';

/**
 * A point at which a test can intervene: a journal line was written, or a host has run a command whose result has not
 * arrived yet.
 */
export type Moment = { readonly event: StampedEvent } | { readonly host: string; readonly job: Job };

/**
 * A hook that runs at each `Moment` of a process and may change the cluster. It returns `kill` to kill the process, or
 * `stop` to simulate the first Ctrl-C.
 */
export type AtMoment = (moment: Moment) => 'kill' | 'stop' | undefined;

export type Connect = (cluster: MemoryCluster, host: string) => Promise<Connection>;

export class RunProcess {
  readonly events: StampedEvent[] = [];
  readonly commands: string[] = [];
  readonly cluster: MemoryCluster;
  readonly #at: AtMoment | undefined;
  readonly #stop = new AbortController();
  readonly #death = Promise.withResolvers<undefined>();
  /** An abort controller for each sleep and job in progress. */
  readonly #waits = new Set<AbortController>();
  #isDead = false;

  readonly interrupts = { stop: this.#stop.signal, abort: new AbortController().signal };
  readonly clock: Clock = {
    now: () => this.cluster.clock.now(),
    sleep: (ms, signal) => this.#cancellable(signal, own => this.cluster.clock.sleep(ms, own)),
  };

  constructor(cluster: MemoryCluster, at?: AtMoment) {
    this.cluster = cluster;
    this.#at = at;
  }

  /** Waits until the work is done or the process is killed. Its jobs then go on for another second. */
  async until(work: Promise<unknown>): Promise<void> {
    try {
      await Promise.race([this.#death.promise, work]);
    } finally {
      this.#isDead = true;
      await this.cluster.pass(1);
      for (const wait of this.#waits) wait.abort();
    }
  }

  /** Records an event, standing in for the journal. */
  event(event: StampedEvent): void {
    if (this.#isDead) return;
    this.events.push(event);
    this.#reach({ event });
  }

  async connect(host: string, open: Connect = connect): Promise<Connection> {
    const connection = await this.#whileAlive(() => open(this.cluster, host));
    const execute = async (job: Job): Promise<Out> => {
      this.commands.push(`${host}: ${job.argv.join(' ')}`);
      const out = await connection.execute(job);
      this.#reach({ host, job });
      return out;
    };
    return {
      ...connection,
      execute: job => this.#cancellable(job.signal, signal => execute({ ...job, signal })),
      readFile: (...file) => this.#whileAlive(() => connection.readFile(...file)),
      writeFile: (...file) => this.#whileAlive(() => connection.writeFile(...file)),
    };
  }

  #reach(moment: Moment): void {
    const action = this.#isDead ? undefined : this.#at?.(moment);
    if (action === 'stop') this.#stop.abort();
    if (action !== 'kill') return;
    this.#isDead = true;
    this.#death.resolve(undefined);
  }

  async #cancellable<T>(signal: AbortSignal, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const own = new AbortController();
    const cancel = (): void => own.abort(signal.reason);
    if (signal.aborted) cancel();
    signal.addEventListener('abort', cancel);
    this.#waits.add(own);
    try {
      return await this.#whileAlive(() => work(own.signal));
    } finally {
      this.#waits.delete(own);
      signal.removeEventListener('abort', cancel);
    }
  }

  /**
   * Runs `work` unless the process is dead. An error in the model kills the process, because the engine would swallow
   * some errors.
   */
  #whileAlive<T>(work: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.#isDead) return;
      work().then(
        result => this.#isDead || resolve(result),
        (error: unknown) => {
          if (!(error instanceof Failure)) this.#death.reject(error);
          if (!this.#isDead) reject(error);
        },
      );
    });
  }
}
