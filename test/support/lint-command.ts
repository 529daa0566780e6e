import { fileURLToPath } from 'node:url';
import { program } from '../../src/cli/program.ts';
import type { Io, Terminal } from '../../src/io/io.ts';

export const packageRoot = fileURLToPath(new URL('../..', import.meta.url));

/** Creates an `Io` for a command in `cwd`, and captures its output. */
export function ioIn(cwd: string, env: Io['env'] = {}) {
  const said = { out: '', err: '' };
  const terminal = (name: 'out' | 'err'): Terminal => ({
    isTTY: false,
    columns: 80,
    write: text => {
      said[name] += text;
    },
  });
  const io: Io = {
    out: terminal('out'),
    err: terminal('err'),
    input: process.stdin,
    env,
    cwd,
    packageRoot,
    clock: { now: () => 0, sleep: async () => {} },
    user: 'tester',
    random: bytes => 'ab'.repeat(bytes),
    catchInterrupts: () => ({ stop: new AbortController().signal, abort: new AbortController().signal }),
  };
  return { io, said };
}

/** `quorate WORDS…` in a folder; in this process, because each program of its own would take half a second. */
export async function quorate(words: readonly string[], cwd: string, env: Io['env'] = {}) {
  const { io, said } = ioIn(cwd, env);
  const exitCode = await program(words, io);
  return { exitCode, stdout: said.out, stderr: said.err };
}
