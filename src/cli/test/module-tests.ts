import { join } from 'node:path';
import { execPath } from 'node:process';
import { execa } from 'execa';
import { visibleLine } from '../../core/visible.ts';
import { whyNotLoaded } from '../check-modules.ts';
import type { Io, Terminal } from '../io.ts';
import type { FoundTests } from './find-tests.ts';
import type { TestResult } from './results.ts';

/**
 * Runs the tests of custom modules with Node's test runner, with `quorate` resolved to this installation. It also fails
 * if a run would not load one of the modules.
 */
export async function runModuleTests(io: Io, found: FoundTests, out: Terminal, stop: AbortSignal): Promise<TestResult> {
  const startMs = io.clock.now();
  const preload = join(io.packageRoot, 'dist/resolve-api.js');
  // Relay the output through this process, because Node's test runner prints a stack trace if its pipe is closed.
  const runner = execa(execPath, [`--import=${preload}`, '--test', ...found.ofModules], {
    cwd: io.cwd,
    reject: false,
    cancelSignal: stop,
    stdio: ['inherit', out.isTTY ? 'inherit' : 'pipe', 'inherit'],
  });
  runner.stdout?.setEncoding('utf8').on('data', (text: string) => out.write(text));
  const { exitCode, stdout = '' } = await runner;
  const problems = exitCode === 0 ? [] : [{ message: 'a test of a custom module has failed', hint: stdout }];
  for (const file of found.modules) {
    const problem = await whyNotLoaded(io, file);
    if (!problem) continue;
    io.err.write(`quorate: ${visibleLine(problem.why)} [invalid-module]\n  → ${problem.hint}\n`);
    problems.push({ message: problem.why, hint: problem.hint });
  }
  const failures = problems.length > 0 ? [{ problems, timeline: [] }] : [];
  return {
    file: 'modules',
    title: 'custom modules',
    trials: 1,
    durationMs: io.clock.now() - startMs,
    failures,
    assumptions: [],
  };
}
