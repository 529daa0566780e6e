// Runs the command given on the command line and sets the exit code. Commands reach `process` only through its `Io`.
import { closeSync, openSync, readSync } from 'node:fs';
import { userInfo } from 'node:os';
import { fileURLToPath } from 'node:url';
import { processTitle } from '../cli/process-title.ts';
import { program } from '../cli/program.ts';
import { Cancelled, Failure } from '../core/failure.ts';
import { after } from '../core/timer.ts';
import { visibleLine } from '../core/visible.ts';
import type { Io } from '../io/io.ts';
import { catchInterrupts, watchTerminal } from './interrupts.ts';
import { openTerminal, terminalOf } from './terminals.ts';

watchTerminal();

const title = processTitle(process.argv.slice(2));
if (title !== undefined) process.title = title;

/** Returns the user's name, or the numeric ID if it has no name, as can happen in a container. */
function userName(): string {
  try {
    return userInfo().username;
  } catch {
    return `user ${process.getuid?.()}`;
  }
}

/** Reads random bytes from the kernel, because loading Node's crypto module takes 5 ms. */
function random(length: number): string {
  const bytes = Buffer.alloc(length);
  const device = openSync('/dev/urandom', 'r');
  readSync(device, bytes);
  closeSync(device);
  return bytes.toString('hex');
}

let seed: string | undefined;

const io: Io = {
  out: terminalOf(process.stdout),
  err: terminalOf(process.stderr),
  // This is a getter because opening stdin takes 3 ms.
  get input() {
    return process.stdin;
  },
  env: process.env,
  cwd: process.cwd(),
  packageRoot: fileURLToPath(new URL('..', import.meta.url)),
  user: process.env.SUDO_USER ?? userName(),
  clock: {
    isReal: true,
    now: () => Date.now(),
    sleep: (ms, signal) =>
      new Promise((resolve, reject) => {
        const cancel = () => {
          cancelTimer();
          reject(new Cancelled('the run was interrupted'));
        };
        const cancelTimer = after(ms, () => {
          signal.removeEventListener('abort', cancel);
          resolve();
        });
        if (signal.aborted) cancel();
        else signal.addEventListener('abort', cancel, { once: true });
      }),
  },
  random,
  seed: () => {
    seed ??= random(16);
    return seed;
  },
  catchInterrupts,
  openTerminal,
};

async function main(): Promise<void> {
  try {
    process.exitCode = await program(process.argv.slice(2), io);
  } catch (error) {
    if (error instanceof Cancelled) {
      // A run that has started prints its own summary, so this interruption came before the run started.
      io.err.write('Interrupted. Nothing was changed.\n');
      process.exitCode = 130;
    } else if (error instanceof Failure) {
      const hint = error.hint === undefined ? '' : `  → ${visibleLine(error.hint)}\n`;
      io.err.write(`quorate: ${visibleLine(error.message)}\n${hint}`);
      process.exitCode = 4;
    } else {
      const trace = error instanceof Error ? (error.stack ?? error.message) : String(error);
      io.err.write(`quorate: this is a bug in quorate; please report it with the following lines\n${trace}\n`);
      process.exitCode = 1;
    }
  }
}

void main();
