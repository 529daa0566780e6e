import { expect, test } from 'vitest';
import { conditionsIn } from './conditions.ts';
import { locate, readSample } from './sample.ts';

test.each(readSample())('the mutation $id still applies', mutation => {
  expect(() => locate(mutation)).not.toThrow();
});

test('a condition is weakened by each of its operands, or replaced by a constant', () => {
  const source = `const é = '“';
    if (a && (b || c) &&
      d) run(all.filter(one => one.isUp), isOn ? 1 : 2);`;
  expect(conditionsIn(source).map(({ text, weakenings }) => [text, weakenings])).toEqual([
    ['a && (b || c) && d', ['(b || c) && d', 'a && d', 'a && (b || c)']],
    ['one.isUp', ['true']],
    ['isOn', ['false']],
  ]);
});

test('a mutation whose condition is no longer in the source gets an error with a hint', () => {
  const mutation = { id: 'guards-1', file: 'src/guard.ts', from: 'isDown', to: 'false' };
  expect(() => locate(mutation, 'if (isUp) run();')).toThrow('node test/mutations/draw.ts guards-1');
  expect(() => locate(mutation, 'if (isDown) run(isDown ? 1 : 2);')).toThrow('more than once');
});
