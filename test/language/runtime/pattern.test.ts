import { describe, expect, test } from 'vitest';
import { OperandError } from '../../../src/language/runtime/operand-error.ts';
import { backtrackingRisk, matchWithTimeout, readPattern } from '../../../src/language/runtime/pattern.ts';

const plain = { ignorecase: false, multiline: false };

describe('a Python regular expression', () => {
  test.each<[string, string, string | null]>([
    ['a.c', 'abc', 'abc'],
    ['a.c', 'a\nc', null],
    ['a.c', 'a\rc', 'a\rc'],
    ['(?s)a.c', 'a\nc', 'a\nc'],
    ['(?i)ABC', 'abc', 'abc'],
    ['(?im)^b', 'a\nB', 'B'],
    ['b$', 'ab\n', 'b'],
    ['b$', 'ab\nc', null],
    ['b\\Z', 'ab\n', null],
    ['\\Ab', 'ab', null],
    ['(?P<x>a)(?P=x)', 'aa', 'aa'],
    ['a(?#comment)b', 'ab', 'ab'],
    ['a{,2}b', 'aab', 'aab'],
    ['a{2}', 'aaa', 'aa'],
    ['[]a]+', 'x]a]', ']a]'],
    ['[^]a]+', ']xa', 'x'],
    ['[.$]', 'a$', '$'],
    ['\\.', 'a.b', '.'],
    ['(?<=a)b', 'ab', 'b'],
    ['(?<!a)b', 'ab', null],
    ['a(?=b)', 'ab', 'a'],
    ['(foo|bar)+', 'foobar', 'foobar'],
    ['(?:ab)*', 'ababa', 'abab'],
    ['^(\\S+)\\s+(\\S+)', 'a b c', 'a b'],
    ['(a{2}b)+', 'aabaab', 'aabaab'],
    ['\\w+', 'Zoë_7 x', 'Zoë_7'],
    ['(?a)\\w+', 'Zoë_7', 'Zo'],
    ['[^\\W\\d]+', '7müller9', 'müller'],
    ['[\\w.-]+', ' bücher-1.example ', 'bücher-1.example'],
    ['\\d+', 'x٤٢', '٤٢'],
    ['a\\sb', 'a\x1fb', 'a\x1fb'],
    ['a\\sb', 'a\ufeffb', null],
    ['\\bber\\b', 'über', null],
    ['\\Bber\\b', 'über', 'ber'],
    ['^.$', '😀', '😀'],
    ['(?m)^a$', 'a\r\n', null],
    ['(?m)^b', 'a\rb', null],
    ['\\x41\\u00e4\\U0001f600\\101\\0\\a', 'Aä😀A\0\x07', 'Aä😀A\0\x07'],
    ['\\-\\ \\"{x}]{}', '- "{x}]{}', '- "{x}]{}'],
    ['[(){}/|[&\\b-]+', 'x(){}/|[&\b-', '(){}/|[&\b-'],
    ['(a)\\1(?=b)?', 'aa', 'aa'],
  ])('%s on %j gives %j', (pattern, text, wanted) => {
    expect(readPattern(pattern, plain).regExp.exec(text)?.[0] ?? null).toBe(wanted);
  });
});

describe('catastrophic backtracking is detected or timed out', () => {
  test.each([
    ['(a+)+$', 'repeats a group'],
    ['((a*)b)*', 'repeats a group'],
    ['(a?a)*', 'repeats a group'],
    ['(a|a)*', 'may begin alike'],
    ['(a|A)+', 'may begin alike'],
    ['(\\d|[0-9])*', 'may begin alike'],
    ['(a|)*', 'may begin alike'],
    ['(.|b){5,}', 'may begin alike'],
    ['(a+){30,50}', 'repeats a group'],
  ])('%s', (pattern, message) => {
    expect(backtrackingRisk(pattern)?.message).toContain(message);
  });

  test('a match on a short string times out too', () => {
    const pattern = readPattern('(a+)+$', plain);
    expect(() => matchWithTimeout(pattern, `${'a'.repeat(45)}!`, (regExp, text) => regExp.test(text), 20)).toThrow(
      'takes too long',
    );
  });
});

describe('an invalid or unsupported pattern is rejected', () => {
  test.each([
    ['(?<x>a)', '(?<'],
    ['(?>a)', '(?>'],
    ['(?x)a', '(?x'],
    ['a)', 'cannot be read'],
    ['(a', 'cannot be read'],
    ['[a', 'cannot be read'],
    ['*', 'cannot be read'],
    ['a'.repeat(100_001), 'longer than'],
  ])('%s', (pattern, message) => {
    expect(() => readPattern(pattern, plain)).toThrow(OperandError);
    expect(() => readPattern(pattern, plain)).toThrow(message);
  });
});

test.each([
  ['a*a*a*a*a*a*a*a*a*b', 'a'.repeat(60)],
  [`${'a?'.repeat(40)}${'a'.repeat(40)}b`, 'a'.repeat(60)],
  [`${'(?:a|a)'.repeat(40)}b`, 'a'.repeat(60)],
  ['(a|a)(?#comment){40}b', 'a'.repeat(60)],
  ['\\s+$', `${' '.repeat(1_000_000)}!`],
])('the slow match of %s gets the time limit', (pattern, text) => {
  const match = () => matchWithTimeout(readPattern(pattern), text, regExp => regExp.test(text), 20);
  expect(match).toThrow('takes too long');
});

test.each(['^user', '^(\\w+)=(.*)$', '^(node|head)0*(\\d+)$'])('%s needs no time limit for a line', pattern => {
  expect(readPattern(pattern).mostSteps(80)).toBeLessThan(1e8);
});
