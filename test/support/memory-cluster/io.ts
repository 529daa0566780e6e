import { fileURLToPath } from 'node:url';
import type { Clock } from '../../../src/core/host.ts';
import type { Io } from '../../../src/io/io.ts';

const projectRoot = fileURLToPath(new URL('../../..', import.meta.url));
const { signal: never } = new AbortController();

/** The surroundings of a process of quorate that has no terminal and no environment. */
export function ioOf(clock: Clock, interrupts = { stop: never, abort: never }): Io {
  const terminal = { isTTY: false, columns: 80, write: () => {} };
  return {
    out: terminal,
    err: terminal,
    input: process.stdin,
    env: {},
    user: 'root',
    clock,
    cwd: projectRoot,
    packageRoot: projectRoot,
    random: bytes => '0'.repeat(2 * bytes),
    catchInterrupts: () => interrupts,
  };
}
