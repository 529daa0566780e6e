import { join } from 'node:path';
import { execPath } from 'node:process';
import { execa } from 'execa';
import type { Io, Terminal } from '../io/io.ts';
import { resultOf, type TestResult } from './results.ts';

/** Runs the files `NAME.test.ts` with Node's test runner, with `quorate` resolved to this installation. */
export async function runModuleTests(
  io: Io,
  files: readonly string[],
  out: Terminal,
  stop: AbortSignal,
): Promise<TestResult> {
  const startMs = io.clock.now();
  const preload = join(io.packageRoot, 'dist/resolve-api.js');
  // Relay the output through this process, because Node's test runner prints a stack trace if its pipe is closed.
  const runner = execa(execPath, [`--import=${preload}`, '--test', ...files], {
    cwd: io.cwd,
    reject: false,
    cancelSignal: stop,
    stdio: ['inherit', out.isTTY ? 'inherit' : 'pipe', 'inherit'],
  });
  runner.stdout?.setEncoding('utf8').on('data', (text: string) => out.write(text));
  const { exitCode, stdout = '' } = await runner;
  const problem = exitCode === 0 ? undefined : { message: 'a test of a custom module has failed', hint: stdout };
  return resultOf('modules', 'custom modules', io.clock.now() - startMs, problem);
}
