// How much of a command's output is shown, by the task's status and the verbosity.
import { expect, test } from 'vitest';
import { outputOf } from '../../../src/cli/output/output.ts';
import { conditionLine } from '../../../src/cli/output/text/format.ts';
import type { ErrorReport, Status } from '../../../src/core/event.ts';
import type { Json } from '../../../src/core/value.ts';

const error: ErrorReport = { code: 'command-failed', message: 'sh ended with status 1: no such key' };
const numbered = (count: number) => Array.from({ length: count }, (_, index) => `line ${index + 1}`);
const printed = { rc: 0, stdout: 'a\nb', stderr: 'c', stdout_lines: ['a', 'b'], stderr_lines: ['c'], changed: true };

test.each<[string, Status, number, Json, readonly string[]]>([
  ['a success', 'changed', 0, printed, []],
  ['a success, with -v', 'changed', 1, printed, ['stdout:', '  a', '  b', 'stderr: c']],
  ['a success, with -vv', 'ok', 2, printed, ['stdout:', '  a', '  b', 'stderr: c', 'rc: 0']],
  ['a failure', 'failed', 0, printed, ['stdout:', '  a', '  b', 'stderr: c']],
  ['a failure that is ignored', 'ignored', 0, printed, ['stdout:', '  a', '  b', 'stderr: c']],
  ['a failure of which the message says all', 'failed', 0, { stdout: '', stderr: 'no such key' }, []],
  [
    'a failure whose message says all, with -v',
    'failed',
    1,
    { stdout: '', stderr: 'no such key' },
    ['stderr: no such key'],
  ],
  [
    'a failure that printed much',
    'failed',
    0,
    { stdout: numbered(25).join('\n') },
    [
      'stdout:',
      '  … 5 earlier lines; -v shows them',
      ...numbered(25)
        .slice(5)
        .map(line => `  ${line}`),
    ],
  ],
  ['control characters', 'failed', 0, { stdout: '\u001b[2Ja\u0007\nb\r' }, ['stdout:', '  a', '  b']],
  ['a task without a command', 'failed', 0, { exists: true }, []],
  ['a task without a command, with -vv', 'ok', 2, { exists: true, message: '' }, ['exists: true']],
  ['a task with no_log', 'failed', 2, {}, []],
])("the expected part of a task's output is shown for %s", (_, status, verbose, result, lines) => {
  expect(outputOf({ status, result, error }, verbose)).toEqual(lines);
});

test.each([
  [{}, "`when: role == 'leader'` is false (site.yml:3:13)"],
  [
    { role: 'follower', count: 2 },
    '`when: role == \'leader\'` is false: role is "follower", count is 2 (site.yml:3:13)',
  ],
])('a condition is printed with the values of its variables: %j', (values, text) => {
  expect(conditionLine({ text: "role == 'leader'", place: 'site.yml:3:13', values })).toBe(text);
});
