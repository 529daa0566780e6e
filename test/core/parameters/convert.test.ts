import { describe, expect, test } from 'vitest';
import { convertParameters, ignoredParameters, parameterName } from '../../../src/core/parameters/convert.ts';
import { Type } from '../../../src/core/schema.ts';
import type { Json } from '../../../src/core/value.ts';

const module = {
  params: Type.Object({
    path: Type.String({ 'x-quorate-aliases': ['dest', 'name'] }),
    mode: Type.String({ 'x-quorate-mode': true }),
    text: Type.String(),
    flag: Type.Boolean({ 'x-quorate-ignored': 'it is always so', 'x-quorate-same': [true] }),
    count: Type.Integer(),
    seconds: Type.Number(),
    words: Type.Array(Type.String()),
    either: Type.Union([Type.String(), Type.Array(Type.String())]),
    state: Type.Enum(['a', '1']),
    anything: Type.Unknown(),
    coded: Type.String({ pattern: '^0' }),
  }),
};

describe('parameters are converted as in Ansible', () => {
  test.each<[string, Json, Json]>([
    ['text', 5, '5'],
    ['text', true, 'True'],
    ['text', { a: 1 }, { a: 1 }],
    ['flag', 'yes', true],
    ['flag', 'Off', false],
    ['flag', 1, true],
    ['flag', 'perhaps', 'perhaps'],
    ['count', '7', 7],
    ['count', '7.5', '7.5'],
    ['seconds', ' 0.5 ', 0.5],
    ['words', 'a,b', ['a', 'b']],
    ['words', 3, ['3']],
    ['words', ['a', 3], ['a', '3']],
    ['either', 'a,b', 'a,b'],
    ['either', 3, '3'],
    ['state', 1, '1'],
    ['anything', null, null],
    ['coded', 12, 12],
    ['other', 5, 5],
  ])('%s: %j', (name, value, converted) => {
    const given = { [name]: value };
    convertParameters(module, given);
    expect(given).toEqual({ [name]: converted });
  });

  test("an alias is replaced by the parameter's name, and a null parameter is dropped", () => {
    const given = { dest: '/a', text: null };
    convertParameters(module, given);
    expect(given).toEqual({ path: '/a' });
    expect(parameterName(module, 'unknown')).toBe('unknown');
  });
});

// YAML 1.2 reads 0644 as 644, and 0o644 as 420.
test.each([
  [644, '0644'],
  [7, '0007'],
  [0, '0000'],
  [1777, '1777'],
  [420, '0644'],
  [493, '0755'],
  [384, '0600'],
  [400, '0400'],
])('the numeric mode %i is converted to an octal string', (mode, octal) => {
  const given = { mode };
  convertParameters(module, given);
  expect(given).toEqual({ mode: octal });
});

test('an ignored parameter causes a warning, unless its value matches what the module does anyway', () => {
  expect(ignoredParameters(module, { flag: 'no' })).toEqual([
    { at: ['flag'], severity: 'warning', message: '`flag` has no effect: it is always so' },
  ]);
  expect(ignoredParameters(module, { flag: 'yes', text: 'a' })).toEqual([]);
});
