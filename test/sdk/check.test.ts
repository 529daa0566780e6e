import { describe, expect, test } from 'vitest';
import { isModule, whyNoModule } from '../../src/sdk/custom/check.ts';

const schema = { type: 'object', properties: {} };
const good = {
  kind: 'act',
  name: 'greet',
  summary: 'Greets.',
  description: '',
  params: schema,
  returns: schema,
  examples: [],
  guarded: false,
  repeat: () => 'safe',
  risks: () => [],
  apply: async () => ({}),
};
const without = (field: string) => Object.fromEntries(Object.entries(good).filter(([name]) => name !== field));

describe('the export of a module file', () => {
  test('is accepted if it has all properties that its kind needs', () => {
    expect(whyNoModule(good, 'greet')).toBeUndefined();
    expect(isModule(good, 'greet')).toBe(true);
    expect(isModule(good, 'greets')).toBe(false);
  });

  test.each([
    ['nothing', undefined, /no default export/],
    ['a function', () => good, /no default export/],
    ['a list', [good], /no default export/],
    [
      'an unknown kind',
      { ...good, kind: 'toString' },
      /has the kind "toString", not one of observe, converge, act, control/,
    ],
    ['another name', { ...good, name: 'salute' }, /defines "salute"; a module is called as its file is: `greet`/],
    ['no summary', without('summary'), /lacks the string `summary`/],
    ['no examples', without('examples'), /lacks the list `examples`/],
    ['no schema of its result', without('returns'), /lacks the schema `returns`/],
    ['parameters that are a text', { ...good, params: { type: 'string' } }, /`Type.Object/],
    ['no risks', without('risks'), /is of the kind act and lacks the function `risks`/],
    ['no word on weighing', without('guarded'), /lacks the switch \(true or false\) `guarded`/],
    ['a converge that does not observe', { ...good, kind: 'converge' }, /lacks the function `observe`/],
    ['an observe without foresees', { ...good, kind: 'observe', observe: () => ({}) }, /`foresees`/],
    ['a control without control', { ...good, kind: 'control' }, /`control`/],
  ])('is rejected with a reason: %s', (_what, value, why) => expect(whyNoModule(value, 'greet')).toMatch(why));
});
