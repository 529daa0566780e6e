// What vitest's JSON report says, as `npm test` needs it: each test's end, what failed and why, how long each file took.
import { relative } from 'node:path';

export interface TestResult {
  /** From the top of the checkout. */
  readonly file: string;
  /** With the titles around it; empty for the file as a whole, where it could not be loaded or set up. */
  readonly test: string;
  readonly status: 'passed' | 'failed' | 'skipped';
  /** Of a failure: the assertion, the difference, the place. */
  readonly text: string;
}

export interface SuiteReport {
  readonly tests: readonly TestResult[];
  readonly files: readonly { readonly file: string; readonly seconds: number }[];
}

/** The parts of vitest's JSON report that are used. */
export interface VitestJson {
  readonly testResults: readonly {
    readonly name: string;
    readonly status: string;
    readonly message: string;
    readonly startTime: number;
    readonly endTime: number;
    readonly assertionResults: readonly {
      readonly fullName: string;
      readonly status: string;
      readonly failureMessages?: readonly string[] | null;
    }[];
  }[];
}

/** If a hook of a suite fails, the report has its tests as skipped, and no message. */
const HOOK_FAILED = 'a suite could not be set up or cleaned up; the error is in the output of vitest';

export function readReport({ testResults }: VitestJson, root: string): SuiteReport {
  return {
    tests: testResults.flatMap(({ name, status, message, assertionResults }) => {
      const file = relative(root, name);
      const tests = assertionResults.map(
        (one): TestResult => ({
          file,
          test: one.fullName,
          status: one.status === 'passed' || one.status === 'failed' ? one.status : 'skipped',
          text: (one.failureMessages ?? []).join('\n'),
        }),
      );
      const asWhole = status === 'failed' && !tests.some(one => one.status === 'failed');
      return asWhole ? [...tests, { file, test: '', status: 'failed' as const, text: message || HOOK_FAILED }] : tests;
    }),
    files: testResults.map(({ name, startTime, endTime }) => ({
      file: relative(root, name),
      seconds: (endTime - startTime) / 1000,
    })),
  };
}

export const failuresIn = ({ tests }: SuiteReport): readonly TestResult[] =>
  tests.filter(({ status }) => status === 'failed');

/** The mark of a step. It gets a tick only if a test has passed, and none has failed. */
export function markOf(tests: readonly TestResult[]): '✓' | '✗' | '–' {
  if (tests.some(({ status }) => status === 'failed')) return '✗';
  return tests.some(({ status }) => status === 'passed') ? '✓' : '–';
}

export function countsOf(tests: readonly TestResult[]): string {
  const count = (status: TestResult['status']): number => tests.filter(one => one.status === status).length;
  return `${count('passed')} passed, ${count('failed')} failed, ${count('skipped')} skipped`;
}

/** Begins the line with which a test file says that its practice cluster did not start at the first try. */
export const SECOND_START = 'starting a practice cluster again, after it failed to start: ';

/** The names of those practice clusters, each with the first line of its error, from the output of vitest. */
export function retriedStarts(output: string): readonly string[] {
  const lines = output.split('\n').filter(line => line.includes(SECOND_START));
  return lines.map(line => line.slice(line.indexOf(SECOND_START) + SECOND_START.length));
}

const MAX_LINES = 40;

/** Where it is, what was asserted, and the last lines of what was said. */
export function failureText({ file, test, text }: Pick<TestResult, 'file' | 'test' | 'text'>): string {
  const lines = text.trimEnd().split('\n');
  const shown = lines.length <= MAX_LINES + 1 ? lines : [lines[0], '…', ...lines.slice(-MAX_LINES)];
  return [`${file}${test === '' ? '' : `: ${test}`}`, ...shown.map(line => `  ${line}`)].join('\n');
}

export function slowestFiles(reports: readonly SuiteReport[], count: number): readonly string[] {
  return reports
    .flatMap(({ files }) => files)
    .toSorted((a, b) => b.seconds - a.seconds)
    .slice(0, count)
    .map(({ file, seconds }) => `${seconds.toFixed(0).padStart(5)} s  ${file}`);
}

/** A line for each file with skipped tests. The title of the first says what they are about, and for a lab also what is missing. */
export function skippedLines(results: readonly TestResult[]): readonly string[] {
  const skipped = Map.groupBy(
    results.filter(({ status }) => status === 'skipped'),
    ({ file }) => file,
  );
  return [...skipped].map(([file, tests]) => `  ${tests.length} in ${file}, such as: ${tests[0]?.test.slice(0, 160)}`);
}
