// Runs cmsh on a host. Throws `Unreadable` for output that cannot be parsed, which callers report as an unknown state.

import { Failure } from '../../../core/failure.ts';
import { type Host, INPUT_FILE, type Probe } from '../../../core/host.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import { cachedRead, cachedResult, cacheQueryFor, longCachedRead, withoutReadCache } from '../../../host/read-cache.ts';
import { readCommand } from '../../../host/read-command.ts';
import { CMSH_PATH } from '../cluster.ts';
import type { CmshQuery } from '../devices.ts';
import { type CmshOutput, problemIn } from '../output.ts';
import { invocation, scriptText } from '../script.ts';
import { Batches, type Query } from './batch.ts';

/** cmsh did not run, or its output could not be parsed. */
export class Unreadable extends Error {}

/** Returns undefined instead of throwing `Unreadable`. */
export function ifReadable<T>(read: Promise<T>): Promise<T | undefined> {
  return read.catch(error => (error instanceof Unreadable ? undefined : Promise.reject(error)));
}

/** One reading of BCM's configuration, which makes each query at most once. To see a change, begin a new one. */
export class CmshReading {
  readonly probe: Probe;
  readonly #program: string;
  readonly #subject: string | undefined;
  readonly #outputs = new Map<string, Promise<CmshOutput>>();

  /**
   * Most queries depend on the answer to another one. A reading with a `subject` therefore begins with all queries that
   * the run has needed for that subject so far, and usually takes a single process.
   */
  constructor(probe: Probe, program = 'cmsh', subject?: 'cluster' | 'overlays' | 'configuration') {
    this.probe = probe;
    this.#program = program;
    this.#subject = subject;
  }

  /** Returns cmsh's output, or undefined if the object does not exist. Throws `Unreadable` for any other problem. */
  async ask(query: Query): Promise<string | undefined> {
    const out = await this.run(query);
    const problem = problemIn(out);
    if (problem === undefined) return out.stdout;
    if (problem.kind === 'missing') return undefined;
    throw new Unreadable(complaint(this.probe.name, problem));
  }

  /** Returns the parsed answer, or undefined if cmsh gives none. */
  async tryToAsk<T>({ commands, parse }: CmshQuery<T>): Promise<T | undefined> {
    const out = await this.run(commands);
    return problemIn(out) ? undefined : parse(out.stdout);
  }

  async run(query: Query): Promise<CmshOutput> {
    const path = await pathOf(this.probe, this.#program);
    const batches = await this.probe.memo(`batches of ${path}`, async () => new Batches(path));
    if (this.#subject !== undefined && !this.probe.keepsAnswers) {
      const usual = await this.probe.memo(`queries about ${this.#subject}`, async () => new Map<string, Query>());
      for (const earlier of usual.values()) if (batches.suitsBatch(earlier)) readAhead(this.#runOnce(batches, earlier));
      usual.set(scriptText(query), query);
    }
    return await this.#runOnce(batches, query);
  }

  #runOnce(batches: Batches, query: Query): Promise<CmshOutput> {
    const { probe } = this;
    const key = scriptText([this.#program, ...query]);
    const read = async (): Promise<CmshOutput> => {
      // The inventory was read before any lock, so no change may rest on it.
      const mayInherit = probe.readPolicy === 'dry-run' && !probe.keepsAnswers && this.#program === 'cmsh';
      const stdout =
        mayInherit && probe.group('headnode').includes(probe.name) && (await cachedResult(probe, scriptText(query)));
      if (typeof stdout === 'string') return { code: 0, stdout, stderr: '' };
      return await cachedRead(probe, await cacheQueryFor(probe, 'setup', key), () =>
        batches.run(withoutReadCache(probe), query),
      );
    };
    return this.#outputs.getOrInsertComputed(key, read);
  }
}

/** Lets reads join the next batch although their answers are needed later. An error surfaces when a read is repeated. */
export const readAhead = (...reads: readonly Promise<unknown>[]): void => void Promise.allSettled(reads);

/** Runs commands that change something. If it throws Failure `bcm-refused`, nothing was committed. */
export async function change(host: Host, cmsh: string, commands: readonly string[]): Promise<string> {
  const path = await pathOf(host, cmsh);
  const out = await host.run(invocation(INPUT_FILE, path), {
    input: scriptText(commands),
    timeoutMs: LIMITS.commit.ms,
  });
  const problem = problemIn(out);
  if (problem === undefined) return out.stdout;
  throw new Failure('bcm-refused', complaint(host.name, problem), {
    note: 'nothing was committed; check the object in cmsh, then run the playbook again',
    result: { commands: [...commands] },
  });
}

function complaint(host: string, problem: ReturnType<typeof problemIn> & object): string {
  switch (problem.kind) {
    case 'no-cmsh':
      return `cmsh is not installed on ${host}; run this task on the active head node`;
    case 'not-connected':
      return `cmsh on ${host} cannot reach CMDaemon: ${problem.message}`;
    default:
      return `cmsh on ${host}: ${problem.message}`;
  }
}

/**
 * Resolves the bare name `cmsh` to the path at which BCM installs it, if it exists there. Any other value is returned
 * unchanged.
 */
export function pathOf(probe: Probe, cmsh: string): Promise<string> {
  if (cmsh !== 'cmsh') return Promise.resolve(cmsh);
  return longCachedRead(probe, 'layout', 'path of cmsh', async () => {
    const installed: CmshOutput = await probe.read(readCommand(['test', '-x', CMSH_PATH]));
    return installed.code === 0 ? CMSH_PATH : cmsh;
  });
}

/** True if BCM has installed cmsh on the host. */
export const hasCmsh = async (probe: Probe): Promise<boolean> => (await pathOf(probe, 'cmsh')) === CMSH_PATH;
