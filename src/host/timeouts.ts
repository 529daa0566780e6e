// If one of quorate's own time limits expires, that proves nothing about the host: the value is not measured.

import { posix } from 'node:path';
import { Failure, Unreachable } from '../core/failure.ts';
import type { Out, Probe, ReadCommand } from '../core/host.ts';
import { LIMITS } from '../core/limits/site-limits.ts';
import { activityOfScript, nameOfScript } from './scripts/named-script.ts';

/** etcd could not be asked in time, so nothing is known of the cluster. */
export class NotMeasured extends Failure {
  constructor(reads: readonly { readonly host: string; readonly why: string }[]) {
    const whys = reads.map(({ host, why }) => `${host}: ${why}`).join('; ');
    super('unknown-state', `etcd could not be asked in time, so its state is not known: ${whys}`, {
      choices: [{ purpose: 'Find out what is slow there', command: `time ssh ${reads[0]?.host} bash -lc uptime` }],
    });
  }
}

/** True if a command, or the login before it, did not end in time on a host that is up. */
export function isTimeout(error: unknown): boolean {
  if (error instanceof Unreachable) return error.presence === 'busy';
  return error instanceof Failure && error.code === 'timed-out';
}

/** Runs a read on which a verdict depends. If it times out, it is tried once more with twice the limit. */
export async function retryOnTimeout(command: ReadCommand, read: (command: ReadCommand) => Promise<Out>): Promise<Out> {
  try {
    return await read(command);
  } catch (error) {
    if (error instanceof Unreachable || !isTimeout(error) || command.timeoutMs === undefined) throw error;
    return await read({ ...command, timeoutMs: 2 * command.timeoutMs });
  }
}

export const readWithRetry = (probe: Probe, command: ReadCommand): Promise<Out> =>
  retryOnTimeout(command, attempt => probe.read(attempt));

/** Returns the name of a command's program, or of quorate's script. */
export const programOf = (argv: readonly string[]): string =>
  nameOfScript(argv[2] ?? '') ?? posix.basename(argv[0] ?? '');

/** The programs that quorate runs only for one purpose, which their names do not show. */
const PURPOSES: ReadonlyMap<string, string> = new Map([
  ['timeout', 'testing a port'],
  ['true', 'testing the login'],
]);

/** Says what quorate does with a program or a script, as in "reading the members" or "running cmsh". */
export const activityOf = (program: string): string =>
  activityOfScript(program) ?? PURPOSES.get(program) ?? `running ${program}`;

/** A read that did not end in time. */
export interface LateRead {
  readonly node: string;
  readonly program: string;
}

export const describeLateRead = ({ node, program }: LateRead): string =>
  `${activityOf(program)} on ${node} did not end in time`;

/** Collects the reads that time out on any host, even if their callers go on without them. */
export class LateReads {
  readonly #reads = new Map<string, LateRead>();

  get all(): readonly LateRead[] {
    return [...this.#reads.values()];
  }

  /** Returns a probe that records its timeouts and those of its peers, and gives every read a time limit. */
  follow(probe: Probe): Probe {
    return {
      ...probe,
      peer: (name, options) => this.follow(probe.peer(name, options)),
      read: command => this.#read(probe, { timeoutMs: LIMITS.otherRead.ms, ...command }),
    };
  }

  async #read(probe: Probe, command: ReadCommand): Promise<Out> {
    const { argv, input, timeoutMs = 0 } = command;
    const keyWith = (limitMs: number): string => JSON.stringify([probe.name, argv, input, limitMs]);
    try {
      const out = await probe.read(command);
      // A successful retry, which has twice the time limit, cancels the timeout of the first attempt.
      if (this.#reads.size > 0 && timeoutMs > 0) this.#reads.delete(keyWith(timeoutMs / 2));
      return out;
    } catch (error) {
      if (isTimeout(error)) this.#reads.set(keyWith(timeoutMs), { node: probe.name, program: programOf(argv) });
      throw error;
    }
  }
}
