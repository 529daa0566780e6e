import { randomBytes } from 'node:crypto';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { PassThrough } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { program } from '../../src/cli/program.ts';
import type { Io } from '../../src/io/io.ts';
import { realClock } from './real-clock.ts';
import { SYSTEM_PATH } from './system-path.ts';

export interface CliResult {
  readonly exitCode: number;
  /** Without newlines at its end. */
  readonly stdout: string;
  readonly stderr: string;
  /** stdout, followed by stderr. */
  readonly said: string;
}

interface Surroundings {
  /** More environment variables. */
  readonly env?: Readonly<Record<string, string>>;
  /** Returns what the user types at a prompt. Without it, there is no terminal. */
  readonly answer?: ((prompt: string) => string) | undefined;
}

export interface Site {
  readonly folder: string;
  write(file: string, text: string): Promise<void>;
  /** Runs quorate in the folder, in this process and without a terminal. It finds cmsh only in `bin/`. */
  quorate(...words: string[]): Promise<CliResult>;
  quorateWith(surroundings: Surroundings, ...words: string[]): Promise<CliResult>;
  remove(): Promise<void>;
}

/** Creates a temporary folder with these files, in which quorate can be run. */
export async function site(files: Readonly<Record<string, string>> = {}): Promise<Site> {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-site-'));
  const write = async (file: string, text: string) => {
    await mkdir(dirname(join(folder, file)), { recursive: true });
    await writeFile(join(folder, file), text);
  };
  for (const [file, text] of Object.entries(files)) await write(file, text);
  const quorateWith: Site['quorateWith'] = async ({ env, answer }, ...words) => {
    let stdout = '';
    let stderr = '';
    const keyboard = Object.assign(new PassThrough(), { isTTY: true });
    const terminal = (take: (text: string) => void) => ({
      isTTY: answer !== undefined,
      columns: answer ? 1000 : 80,
      write(text: string) {
        take(text);
        // A prompt leaves the cursor behind its colon.
        if (answer && text.endsWith(': ')) setImmediate(() => keyboard.write(`${answer(text)}\n`));
      },
    });
    const never = new AbortController().signal;
    const io: Io = {
      out: terminal(text => {
        stdout += text;
      }),
      err: terminal(text => {
        stderr += text;
      }),
      input: answer ? keyboard : process.stdin,
      env: {
        PATH: `${join(folder, 'bin')}:${SYSTEM_PATH}`,
        HOME: folder,
        QUORATE_STATE_DIR: join(folder, 'state'),
        ...env,
      },
      cwd: folder,
      packageRoot: fileURLToPath(new URL('../..', import.meta.url)),
      clock: realClock,
      user: 'tester',
      random: bytes => randomBytes(bytes).toString('hex'),
      catchInterrupts: () => ({ stop: never, abort: never }),
    };
    const exitCode = await program(words, io);
    return { exitCode, stdout: stdout.trimEnd(), stderr: stderr.trimEnd(), said: `${stdout}\n${stderr}` };
  };
  return {
    folder,
    write,
    quorate: (...words) => quorateWith({}, ...words),
    quorateWith,
    remove: () => rm(folder, { recursive: true, force: true }),
  };
}
