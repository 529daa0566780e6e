// Vitest starts a new worker for each run, and Stryker asks for one run for each mutant. A new worker needs seconds to
// load the sources, which is many times what a mutant's tests take. Stryker switches its mutants at run time, so this pool
// keeps one worker, with its loaded modules, for all runs.
import { EventEmitter } from 'node:events';
import { type PoolRunnerInitializer, type PoolWorker, ThreadsPoolWorker, type WorkerRequest } from 'vitest/node';

type StartRequest = Extract<WorkerRequest, { type: 'start' }>;

const NAME = 'lasting';

/** Presents a running thread to vitest as a new worker, and leaves it running when vitest stops that worker. */
class BorrowedWorker implements PoolWorker {
  readonly name = NAME;
  readonly #thread: PoolWorker;
  readonly #isNew: boolean;
  readonly #ownReplies = new EventEmitter();
  /** The configuration of the present run, which selects the tests. */
  #context: StartRequest['context'] | undefined;

  constructor(thread: PoolWorker, isNew: boolean) {
    this.#thread = thread;
    this.#isNew = isNew;
  }

  async start(): Promise<void> {
    if (this.#isNew) await this.#thread.start();
  }

  async stop(): Promise<void> {
    for (const event of this.#ownReplies.eventNames())
      for (const listener of this.#ownReplies.listeners(event)) this.#thread.off(String(event), listener);
  }

  on(event: string, listener: (message: unknown) => void): void {
    this.#thread.on(event, listener);
    this.#ownReplies.on(event, listener);
  }

  off(event: string, listener: (message: unknown) => void): void {
    this.#thread.off(event, listener);
    this.#ownReplies.off(event, listener);
  }

  send(request: WorkerRequest): void {
    if (request.type === 'start') this.#context = request.context;

    if (request.type === 'start' && !this.#isNew) this.#reply('started');
    else if (request.type === 'stop') this.#reply('stopped');
    else if (request.type === 'run')
      this.#thread.send({ ...request, context: { ...this.#context, ...request.context } });
    else this.#thread.send(request);
  }

  deserialize(message: unknown): unknown {
    return message;
  }

  #reply(type: 'started' | 'stopped'): void {
    setImmediate(() => this.#ownReplies.emit('message', { type, __vitest_worker_response__: true }));
  }
}

/** Returns a pool for one worker at a time. Its thread ends with the process. */
export function lastingPool(): PoolRunnerInitializer {
  let thread: PoolWorker | undefined;
  return {
    name: NAME,
    createPoolWorker(options) {
      const isNew = thread === undefined;
      thread ??= new ThreadsPoolWorker(options);
      return new BorrowedWorker(thread, isNew);
    },
  };
}
