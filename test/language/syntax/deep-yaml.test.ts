// The depth at which the parser's stack overflows varies from call to call, so no message may depend on it.
import { describe, expect, test } from 'vitest';
import { parseYaml } from '../../../src/language/syntax/yaml.ts';

const TOO_DEEP = 'the file is nested more than 100 deep';
const messagesOf = (text: string) => parseYaml({ name: 'a.yml', text }).diagnostics.map(({ message }) => message);

describe.each([101, 9000])('at a depth of %i', depth => {
  test('an error that comes before the deep part is reported as itself', () => {
    expect(messagesOf('a: b: c\n'.repeat(depth))).toEqual(messagesOf('a: b: c\n'));
  });

  test('brackets that are never closed are too deep', () => {
    expect(messagesOf('['.repeat(depth))).toEqual([TOO_DEEP]);
  });

  test('brackets that are closed are too deep', () => {
    expect(messagesOf('['.repeat(depth) + ']'.repeat(depth))).toEqual([TOO_DEEP]);
  });
});

test('an error at the deepest level that is allowed is reported as itself', () => {
  expect(messagesOf(`${'['.repeat(100)}"a`)).toEqual(['the quote that is opened here is never closed']);
});
