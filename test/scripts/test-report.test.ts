import { expect, test } from 'vitest';
import { failuresIn, failureText, readReport, slowestFiles, type VitestJson } from '../../scripts/test-report.ts';

/** Builds a report from one row per file. Each maps test names to a failure message, or to `undefined` for a pass. */
function report(files: Readonly<Record<string, Readonly<Record<string, string | undefined>>>>, asWhole = '') {
  const json: VitestJson = {
    testResults: Object.entries(files).map(([name, tests], i) => ({
      name: `/repo/test/${name}`,
      status: asWhole !== '' || Object.values(tests).some(text => text !== undefined) ? 'failed' : 'passed',
      message: asWhole,
      startTime: 0,
      endTime: 1000 * (i + 1),
      assertionResults: Object.entries(tests).map(([fullName, text]) => ({
        fullName,
        status: text === undefined ? 'passed' : 'failed',
        failureMessages: text === undefined ? [] : [text],
      })),
    })),
  };
  return readReport(json, '/repo');
}

test('the test report counts a file that cannot be loaded as failed', () => {
  expect(failuresIn(report({ 'a.test.ts': {} }, 'no such module'))).toMatchObject([
    { file: 'test/a.test.ts', test: '', text: 'no such module' },
  ]);
});

test('a long failure is shortened to its assertion and its last 40 lines', () => {
  const lines = Array.from({ length: 100 }, (_, i) => `line ${i}`);
  const text = failureText({ file: 'a.test.ts', test: 'works', text: ['expected 1 to be 2', ...lines].join('\n') });
  expect(text.split('\n')).toEqual([
    'a.test.ts: works',
    '  expected 1 to be 2',
    '  …',
    ...lines.slice(-40).map(line => `  ${line}`),
  ]);
  expect(failureText({ file: 'a.test.ts', test: '', text: 'short\n' })).toBe('a.test.ts\n  short');
});

test('the test report lists the slowest files first', () => {
  const all = report({ 'a.test.ts': {}, 'b.test.ts': {}, 'c.test.ts': {} });
  expect(slowestFiles([all], 2)).toEqual(['    3 s  test/c.test.ts', '    2 s  test/b.test.ts']);
});
