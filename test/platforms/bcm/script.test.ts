import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseCommands } from '../../../src/lab/standin/cmsh/tokens.ts';
import { command, invocation, isName, isValue, scriptText } from '../../../src/platforms/bcm/script.ts';

describe('command', () => {
  it('joins names, and quotes values', () => {
    expect(command(['append', 'nodes', 'node003'])).toBe('append nodes node003');
    expect(command(['append', 'options'], ['--initial-cluster-state=existing'])).toBe(
      'append options "--initial-cluster-state=existing"',
    );
    expect(command(['set', 'priority', '-1'])).toBe('set priority -1');
  });

  it.each(['', 'a b', 'a;b', 'a"b', 'a`b', 'a\nb', '-f', '!x', 'a|b', 'a>b', '(x)', '$1', '*', '^f', 'ä'])(
    'rejects %j as a name',
    text => {
      expect(isName(text)).toBe(false);
      expect(() => command(['use', text])).toThrow(RangeError);
    },
  );

  it.each(['', 'a"b', 'a`b', 'a;b', 'a\nb', 'a\rb', 'a\u0000b', '--x=$1'])('cannot quote %j', text => {
    expect(isValue(text)).toBe(false);
    expect(() => command(['append', 'options'], [text])).toThrow(RangeError);
  });

  it('always yields exactly one cmsh command with the same words', async () => {
    const anything = fc.array(fc.string({ unit: 'grapheme' }), { minLength: 1, maxLength: 3 });
    await fc.assert(
      fc.property(anything, anything, (words, values) => {
        if (!words.every(isName) || !values.every(isValue)) return;
        const parsed = parseCommands(scriptText([command(words, values)]));
        expect(parsed.map(({ words: read }) => read.map(word => word.text))).toEqual([[...words, ...values]]);
      }),
    );
  });
});

it('cmsh is called with a script file, without start-up files or prompts, and stops at the first error', () => {
  expect(invocation('/tmp/x', 'cmsh')).toEqual('cmsh -n -Q -q --color no --hide-events -f /tmp/x'.split(' '));
});
