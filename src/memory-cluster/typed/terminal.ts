// The context in which a user's command runs, and its way to the programs of the model.
import { Failure } from '../../core/failure.ts';
import type { Job } from '../../core/transport.ts';
import type { Exit } from '../commands/program.ts';
import { execute } from '../connection.ts';
import type { Machine } from '../machine.ts';
import type { MemoryCluster } from '../model.ts';

export interface Terminal {
  readonly cluster: MemoryCluster;
  readonly machine: Machine;
  readonly job: Job;
  /**
   * Can answer a command before the model does. It is called for every command, and for each part of a command line.
   */
  answer(argv: readonly string[], terminal: Terminal): Promise<Exit | undefined>;
}

export class UnknownCommand extends Error {
  readonly host: string;
  readonly argv: readonly string[];

  constructor(host: string, argv: readonly string[]) {
    super(`${host} does not know ${argv.join(' ')}`);
    this.host = host;
    this.argv = argv;
  }
}

/** Simulates a program as users call it, by the name or path `program`. Returns undefined for unsupported arguments. */
export type TypedProgram = (
  words: readonly string[],
  terminal: Terminal,
  program: string,
) => Promise<Exit | undefined> | Exit | undefined;

/** Runs a command with the model's own program. Returns undefined if the model does not know it. */
export async function inModel({ cluster, machine, job }: Terminal, argv: readonly string[]): Promise<Exit | undefined> {
  try {
    return await execute(cluster, machine, { ...job, argv });
  } catch (error) {
    if (error instanceof Failure) throw error;
    return undefined;
  }
}

export const successWith = (stdout: string): Exit => ({ code: 0, stdout, stderr: '' });

/** Combines the results of commands that have run one after the other. */
export const followedBy = (first: Exit, second: Exit): Exit => ({
  code: second.code,
  stdout: first.stdout + second.stdout,
  stderr: first.stderr + second.stderr,
});

export const linesOf = (text: string): readonly string[] => (text === '' ? [] : text.replace(/\n$/, '').split('\n'));
