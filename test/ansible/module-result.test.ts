import { expect, test } from 'vitest';
import { hasFailed, parseResult } from '../../src/modules/ansible/module-result.ts';

test.each([
  ['a result', '{"changed": true}', { changed: true }],
  ['no `changed`', '{"ping": "pong"}', { changed: false, ping: 'pong' }],
  ['lines before and after it', 'loading…\n{"changed": true}\nbye', { changed: true }],
  ['a result of several lines', 'x\n{\n "a": {"b": 1}\n}\n', { changed: false, a: { b: 1 } }],
  ['what is only for Ansible', '{"invocation": {}, "_ansible_x": 1, "a": 1}', { changed: false, a: 1 }],
  [
    'warnings of ansible-core 2.19',
    '{"warnings": [{"event": {"msg": "careful"}, "__ansible_type": "WarningSummary"}, "a"]}',
    { changed: false, warnings: ['careful', 'a'] },
  ],
  [
    'output',
    '{"stdout": "a\\nb", "stderr": ""}',
    { changed: false, stdout: 'a\nb', stdout_lines: ['a', 'b'], stderr: '', stderr_lines: [] },
  ],
  ['lines of its own', '{"stdout": "a", "stdout_lines": ["x"]}', { changed: false, stdout: 'a', stdout_lines: ['x'] }],
])('the result of an Ansible module is parsed: %s', (_, stdout, result) => {
  expect(parseResult({ stdout })).toEqual(result);
});

test.each([
  ['nothing', ''],
  ['a text', 'Traceback (most recent call last):'],
  ['a list', '[1]'],
  ['half a result', '{"changed": true'],
])('the parser finds no module result in %s', (_, stdout) => {
  expect(parseResult({ stdout })).toBeUndefined();
});

test.each([
  [{ failed: true }, true],
  [{ rc: 1 }, true],
  [{ rc: 1, failed: false }, false],
  [{ rc: 0 }, false],
  [{}, false],
])('hasFailed(%j) returns %s', (result, expected) => {
  expect(hasFailed(result)).toBe(expected);
});
