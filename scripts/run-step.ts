// Runs one step of `npm test`. It prints a line for the step, and keeps the whole output in test-results.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import prettyMs from 'pretty-ms';
import { failuresIn, readReport, retriedStarts, type SuiteReport, type TestResult } from './test-report.ts';

/** The output of each step is kept here until the next `npm test`. */
export const KEPT = 'test-results';

const PROGRESS_EVERY_MS = 30_000;

export interface StepReport extends SuiteReport {
  /** The practice clusters that needed a second start. */
  readonly restarted: readonly string[];
}

function printEnd(title: string, hasFailed: boolean, details: readonly string[], durationMs: number): void {
  const time = prettyMs(durationMs, { secondsDecimalDigits: 0, hideYearAndDays: true });
  console.log(`${hasFailed ? '✗' : '✓'} ${title} (${[...details, time].join(', ')})`);
}

/** Runs a command that passes or fails as a whole. It counts as one test. */
export async function runCheck(name: string, title: string, argv: readonly string[]): Promise<StepReport> {
  const [command = '', ...words] = argv;
  const { failed, all, durationMs } = await execa(command, words, { all: true, reject: false });
  await writeFile(join(KEPT, `${name}.log`), all);
  printEnd(title, failed, [], durationMs);
  const result: TestResult = { file: title, test: '', status: failed ? 'failed' : 'passed', text: failed ? all : '' };
  return { tests: [result], files: [], restarted: [] };
}

/** Runs the project of vitest that has this name. */
export async function runSuite(name: string, title: string): Promise<StepReport> {
  const json = join(KEPT, `${name}.json`);
  const log = join(KEPT, `${name}.log`);
  const reporters = ['default', 'json', './scripts/progress-reporter.ts'].map(one => `--reporter=${one}`);
  const vitest = execa('vitest', ['run', '--project', name, ...reporters, `--outputFile.json=${json}`], {
    env: { NO_COLOR: '1' },
    stdio: ['ignore', { file: log }, { file: log }, 'pipe'],
    reject: false,
  });
  let progress = 'starting';
  const timer = setInterval(() => console.log(`… ${title}: ${progress}`), PROGRESS_EVERY_MS);
  for await (const line of vitest.iterable({ from: 'fd3' })) progress = line;
  const { failed, durationMs } = await vitest;
  clearInterval(timer);

  const text = await readFile(json, 'utf8').catch(() => undefined);
  const report = text === undefined ? { tests: [], files: [] } : readReport(JSON.parse(text), process.cwd());
  const output = await readFile(log, 'utf8');
  const tests = [...report.tests];
  // vitest also fails for an error outside of any test, and if it finds no test.
  if (failed && failuresIn(report).length === 0) tests.push({ file: name, test: '', status: 'failed', text: output });
  printEnd(title, failed, [`${report.tests.length} tests`], durationMs);
  return { tests, files: report.files, restarted: retriedStarts(output) };
}
