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
      return asWhole ? [...tests, { file, test: '', status: 'failed' as const, text: message }] : tests;
    }),
    files: testResults.map(({ name, startTime, endTime }) => ({
      file: relative(root, name),
      seconds: (endTime - startTime) / 1000,
    })),
  };
}

export const failuresIn = ({ tests }: SuiteReport): readonly TestResult[] =>
  tests.filter(({ status }) => status === 'failed');

/**
 * A suite whose files with failures were run once more. A test fails where it failed both times; one that ended in two ways is
 * flaky, and counts as passed.
 */
export function mergeRuns(
  first: SuiteReport,
  second: SuiteReport,
): { readonly report: SuiteReport; readonly flaky: readonly TestResult[] } {
  const keyOf = ({ file, test }: TestResult) => `${file}\0${test}`;
  const again = new Map(second.tests.map(one => [keyOf(one), one]));
  const rerun = new Set(second.files.map(({ file }) => file));
  const before = new Set(first.tests.map(keyOf));
  const flaky: TestResult[] = [];
  const tests = first.tests.flatMap((one): readonly TestResult[] => {
    if (!rerun.has(one.file)) return [one];
    const other = again.get(keyOf(one));
    // Only the first time the file failed as a whole.
    if (other === undefined) {
      flaky.push(one);
      return [];
    }
    if (one.status === other.status) return [other];
    const failed = [one, other].find(({ status }) => status === 'failed');
    if (failed) flaky.push(failed);
    return [{ ...one, status: 'passed', text: '' }];
  });
  const anew = second.tests.filter(one => !before.has(keyOf(one)));
  return { report: { tests: [...tests, ...anew], files: first.files }, flaky };
}

const MOST_LINES = 40;

/** Where it is, what was asserted, and the last lines of what was said. */
export function failureText({ file, test, text }: Pick<TestResult, 'file' | 'test' | 'text'>): string {
  const lines = text.trimEnd().split('\n');
  const shown = lines.length <= MOST_LINES + 1 ? lines : [lines[0], '…', ...lines.slice(-MOST_LINES)];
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
