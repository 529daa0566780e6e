import { Cancelled } from '../../../core/failure.ts';
import type { LocalFile } from '../../../core/host.ts';
import type { InventoryHost } from '../../../core/inventory.ts';
import type { Connection, Job } from '../../../core/transport.ts';
import { connectionKey } from '../../interpreter/hosts/connections.ts';
import type { RunDeps } from '../../run-deps.ts';
import { runDueWork } from './virtual-clock.ts';

/**
 * Connections that cache the results from hosts, and the contents of local files, for passes in check mode. Until
 * `freeze`, everything is read again and the last result is kept; afterwards, cached results are used.
 */
export class CachingConnections {
  readonly #deps: Pick<RunDeps, 'connect' | 'localFile'>;
  readonly #connections = new Map<string, Promise<Connection>>();
  readonly #results = new Map<string, Promise<unknown>>();
  readonly #closing = new AbortController();
  #frozen = false;
  #pending = 0;

  constructor(deps: Pick<RunDeps, 'connect' | 'localFile'>) {
    this.#deps = deps;
  }

  /** Returns the dependencies for the dry run that fills the cache. */
  filledBy(deps: RunDeps): RunDeps {
    return { ...deps, connect: (host, signal) => this.connect(host, signal), keepsAnswers: true };
  }

  /** Serves all repeated reads from the cache from now on. */
  freeze(): void {
    this.#frozen = true;
  }

  /** Resolves when nothing is being read. */
  async settled(): Promise<void> {
    while (this.#pending > 0) await runDueWork();
  }

  /**
   * Returns a caching wrapper around a shared connection. Closing the wrapper leaves the real connection open, and the
   * signal cancels only this caller's wait for it.
   */
  async connect(host: InventoryHost, signal: AbortSignal): Promise<Connection> {
    const { name } = host;
    const route = connectionKey(host);
    await unlessAborted(this.#open(host), signal);
    // The connection may have been closed by the time of the next command.
    const onHost = async <T>(work: (to: Connection) => Promise<T>) => await work(await this.#open(host));
    return {
      execute: job => this.#read(['run', route, jobKey(job)], () => onHost(to => to.execute(job))),
      readFile: (path, signal) => this.#read(['read', route, path], () => onHost(to => to.readFile(path, signal))),
      writeFile: async () => {
        throw new Error(`check mode writes nothing on ${name}`);
      },
      close: async () => {},
    };
  }

  async localFile(name: string, folders: readonly string[], decrypts: boolean): Promise<LocalFile> {
    return await this.#read(['file', name, folders, decrypts], () => this.#deps.localFile(name, folders, decrypts));
  }

  async close(): Promise<void> {
    this.#closing.abort();
    const open = [...this.#connections.values()].map(async connection => await (await connection).close());
    await Promise.allSettled(open);
  }

  async #open(host: InventoryHost): Promise<Connection> {
    const existing = this.#connections.get(connectionKey(host));
    if (existing) return await existing;
    const pending = this.#trackPending(() => this.#deps.connect(host, this.#closing.signal));
    this.#connections.set(connectionKey(host), pending);
    pending.catch(() => {
      // Try an unreachable host again, until the cache is frozen.
      if (!this.#frozen) this.#connections.delete(connectionKey(host));
    });
    return await pending;
  }

  async #read<T>(keyParts: readonly unknown[], read: () => Promise<T>): Promise<T> {
    const key = JSON.stringify(keyParts);
    const known = this.#frozen ? this.#results.get(key) : undefined;
    // The key contains the kind of the result, so the type is the same.
    if (known) return (await known) as T;
    const pending = this.#trackPending(read);
    this.#results.set(key, pending);
    pending.catch(error => {
      // Do not cache a cancellation, because it is not a result from the host.
      if (error instanceof Cancelled && this.#results.get(key) === pending) this.#results.delete(key);
    });
    return await pending;
  }

  async #trackPending<T>(work: () => Promise<T>): Promise<T> {
    this.#pending += 1;
    try {
      return await work();
    } finally {
      this.#pending -= 1;
    }
  }
}

/** Throws `Cancelled` as soon as the signal fires. */
async function unlessAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  const { promise, reject } = Promise.withResolvers<never>();
  const stop = () => reject(new Cancelled('cancelled'));
  if (signal.aborted) stop();
  signal.addEventListener('abort', stop);
  try {
    return await Promise.race([work, promise]);
  } finally {
    signal.removeEventListener('abort', stop);
  }
}

/**
 * Returns a command's cache key, built from the fields that determine its output. Its ID and time limit are ignored.
 */
function jobKey({ argv, input, cwd, environment }: Job): string {
  return JSON.stringify([argv, input ?? null, cwd ?? null, environment ?? null]);
}
