// Runs one step of `npm test`. It prints a line for the step, and keeps the whole output in test-results.
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { execa } from 'execa';
import prettyMs from 'pretty-ms';
import {
  failuresIn,
  failureText,
  markOf,
  readReport,
  retriedStarts,
  type SuiteReport,
  skippedLines,
  type TestResult,
} from './test-report.ts';

/** The output of each step is kept here until the next `npm test`. */
export const KEPT = 'test-results';

const PROGRESS_EVERY_MS = 30_000;
const CLEAN_UP_LIMIT_MS = 60_000;

export interface StepReport extends SuiteReport {
  /** The practice clusters that needed a second start. */
  readonly restarted: readonly string[];
  readonly durationMs: number;
}

function printEnd(title: string, { tests, durationMs }: StepReport, details: readonly string[] = []): void {
  const time = prettyMs(durationMs, { secondsDecimalDigits: 0, hideYearAndDays: true });
  console.log(`${markOf(tests)} ${title} (${[...details, time].join(', ')})`);
}

/** Runs a command that passes or fails as a whole. It counts as one test. */
export async function runCheck(name: string, title: string, argv: readonly string[]): Promise<StepReport> {
  const [command = '', ...words] = argv;
  const { failed, all, durationMs } = await execa(command, words, { all: true, reject: false });
  await writeFile(join(KEPT, `${name}.log`), all);
  const result: TestResult = { file: title, test: '', status: failed ? 'failed' : 'passed', text: failed ? all : '' };
  const report: StepReport = { tests: [result], files: [], restarted: [], durationMs };
  printEnd(title, report);
  return report;
}

/** Runs the project of vitest that has this name. */
export async function runSuite(name: string, title: string): Promise<StepReport> {
  let progress = 'starting';
  const timer = setInterval(() => console.log(`… ${title}: ${progress}`), PROGRESS_EVERY_MS);
  const report = await runVitest(name, ['--reporter=default', '--project', name], {
    stem: join(KEPT, name),
    onProgress: line => {
      progress = line;
    },
  });
  clearInterval(timer);
  const skipped = report.tests.filter(({ status }) => status === 'skipped').length;
  const details = [`${report.tests.length - skipped} tests`];
  if (skipped > 0) details.push(`${skipped} skipped`);
  printEnd(title, report, details);
  return report;
}

interface VitestOptions {
  /** The output goes to `STEM.log`, and the report to `STEM.json`. */
  readonly stem: string;
  /** Ends vitest, with its workers and the commands that they have started. */
  readonly signal?: AbortSignal;
  readonly env?: Readonly<Record<string, string>>;
  readonly onProgress?: (line: string) => void;
}

export async function runVitest(name: string, words: readonly string[], options: VitestOptions): Promise<StepReport> {
  const { stem, signal = new AbortController().signal, env, onProgress } = options;
  const [json, log] = [`${stem}.json`, `${stem}.log`];
  await rm(json, { force: true });
  const reporters = ['--reporter=json', `--outputFile.json=${json}`, '--reporter=./scripts/progress-reporter.ts'];
  const vitest = execa('vitest', ['run', ...reporters, ...words], {
    env: { ...env, NO_COLOR: '1' },
    stdio: ['ignore', { file: log }, { file: log }, 'pipe'],
    cancelSignal: signal,
    killDescendants: options.signal !== undefined,
    reject: false,
  });
  for await (const line of vitest.iterable({ from: 'fd3' })) onProgress?.(line);
  const { failed, durationMs } = await vitest;
  if (signal.aborted && vitest.pid !== undefined) await waitForGroup(vitest.pid);

  const text = await readFile(json, 'utf8').catch(() => undefined);
  const report = text === undefined ? { tests: [], files: [] } : readReport(JSON.parse(text), process.cwd());
  const output = await readFile(log, 'utf8');
  const tests = [...report.tests];
  // vitest also fails for an error outside of any test, and if it finds no test.
  if (failed && failuresIn(report).length === 0) tests.push({ file: name, test: '', status: 'failed', text: output });
  return { tests, files: report.files, restarted: retriedStarts(output), durationMs };
}

/** Waits while the processes of a group clean up, as an interrupted `lab up` does, and kills those that take too long. */
async function waitForGroup(leader: number): Promise<void> {
  const deadlineMs = performance.now() + CLEAN_UP_LIMIT_MS;
  try {
    while (process.kill(-leader, 0) && performance.now() < deadlineMs) await setTimeout(100);
    process.kill(-leader, 'SIGKILL');
  } catch {
    // The group has no process left.
  }
}

/** Prints what needs attention: second starts of practice clusters, skipped tests and failures. */
export function printProblems(reports: readonly StepReport[]): void {
  const restarted = reports.flatMap(report => report.restarted);
  if (restarted.length > 0) console.log(`\npractice clusters that needed a second start:\n  ${restarted.join('\n  ')}`);
  const skipped = skippedLines(reports.flatMap(({ tests }) => tests));
  if (skipped.length > 0)
    console.log(`\nskipped, for example because this machine or user lacks what they need:\n${skipped.join('\n')}`);
  for (const failure of reports.flatMap(failuresIn)) console.log(`\n✗ ${failureText(failure)}`);
}
