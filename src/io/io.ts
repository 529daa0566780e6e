import type { Clock } from '../core/host.ts';
import type { InventoryHost } from '../core/inventory.ts';
import type { Machine } from '../core/template.ts';
import type { Connection } from '../core/transport.ts';
import type { Conventions, FileReadOptions, Vault } from './io-parts.ts';

/** A stream that a command writes to. */
export interface Terminal {
  readonly isTTY: boolean;
  /** Width in columns; 80 if the stream is not a terminal. */
  readonly columns: number;
  readonly rows?: number | undefined;
  /** Writes text. GitHub Actions workflow commands in it are neutralized unless `workflow-commands` is passed. */
  write(text: string, what?: 'workflow-commands'): void;
  /** From this call on, text is queued if the reader does not take it, so that `write` never waits. */
  stopBlocking?(): void;
  /** True while so much is queued that a drawing should be left out. */
  isBehind?(): boolean;
}

/** Replaces the parts through which a playbook could start programs or write files on this machine. */
export interface Sandbox {
  machine(real: Machine): Machine;
  reading(real: FileReadOptions): FileReadOptions;
}

/** The ways in which a command can be interrupted. The optional parts are absent if it has no process of its own. */
export interface Interrupts {
  /** Fires at the first Ctrl-C or SIGTERM, when the terminal is gone, and when the output cannot be written. */
  readonly stop: AbortSignal;
  /** Fires at the second Ctrl-C or SIGTERM. */
  readonly abort: AbortSignal;
  /** Fires when the terminal is gone, so that no question can be answered any more. */
  readonly hangUp?: AbortSignal;
  /** From this call on, neither a hang-up nor the loss of output that it causes fires `stop`. */
  outliveTerminal?(): void;
  /** Resolves to true if anything that was written to standard output has not arrived. */
  isOutputLost?(): Promise<boolean>;
}

/** A command's only access to its process: streams, environment, clock and signals. Only cli.ts creates one. */
export interface Io {
  readonly out: Terminal;
  readonly err: Terminal;
  readonly input: NodeJS.ReadStream;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
  /** The folder of the package, with playbooks/, schemas/ and docs/. */
  readonly packageRoot: string;
  readonly clock: Clock;
  readonly user: string;
  /** Returns `bytes` random bytes in hexadecimal. */
  random(bytes: number): string;
  /** Decrypts Ansible Vault data. Absent if no password was given. */
  readonly vault?: Vault;
  /** The settings for running a playbook. Absent outside of runs. */
  readonly conventions?: Conventions;
  /** The sandbox that keeps a playbook under test from running anything on this machine. Absent in other runs. */
  readonly sandbox?: Sandbox;
  /** Connects to hosts in the place of ssh and local shells, so that a test can run a whole command in memory. */
  connect?(host: InventoryHost): Promise<Connection>;
  /** Returns the seed for random values in expressions. A resumed run reuses its original seed. */
  seed?(): string;
  /** From this call on, signals don't end the process. */
  catchInterrupts(): Interrupts;
  /** From this call on, the process waits for a state directory that hangs, however long that takes. */
  outlastStorage?(): void;
  /** Opens the terminal itself, whatever the output is redirected to. Returns undefined for a job in the background. */
  openTerminal?(): Terminal | undefined;
}

export { exit } from '../core/commands/exit-codes.ts';

/** Returns true if output should be coloured: at a terminal, unless NO_COLOR is set (no-color.org). */
export function wantsColour(terminal: Terminal, env: Io['env']): boolean {
  return terminal.isTTY && !env.NO_COLOR && env.TERM !== 'dumb';
}

export function printJson({ out }: Pick<Io, 'out'>, value: unknown): void {
  out.write(`${JSON.stringify(value, undefined, 2)}\n`);
}
