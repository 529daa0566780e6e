// The practice cluster as the benchmarks use it.
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';

/** A cluster has usually run for days before somebody changes it. This stands for that. */
const SETTLED_MS = 12_000;

export class Practice implements AsyncDisposable {
  readonly #name: string;

  private constructor(name: string) {
    this.#name = name;
  }

  static async up(name: string, ...options: readonly string[]): Promise<Practice> {
    const practice = new Practice(name);
    await practice.lab('down');
    await practice.lab('up', ...options);
    return practice;
  }

  /** The command line of `quorate lab VERB …`. */
  command(verb: string, ...words: readonly string[]): readonly string[] {
    return ['bin/quorate', 'lab', verb, '--name', this.#name, ...words];
  }

  async lab(verb: string, ...words: readonly string[]): Promise<string> {
    const [program = '', ...args] = this.command(verb, ...words);
    return (await execa(program, args, { stdin: 'ignore' })).stdout;
  }

  /** Runs a command on a host, and returns its output. */
  on(host: string, ...argv: readonly string[]): Promise<string> {
    return this.lab('exec', host, '--', ...argv);
  }

  settle(): Promise<void> {
    return sleep(SETTLED_MS);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.lab('down');
  }
}
