import { expect, test } from 'vitest';
import { isTooLargeRange } from '../../../src/core/units/node-ranges.ts';

test.each([
  ['node[1:5000000]', true],
  ['node[:20000]', true],
  ['rack[1:200]-node[1-200]', true],
  ['node1..node20000', true],
  ['node[1:10000]', false],
  ['node[5000000:1]', false],
  ['node[1:x]', false],
])('the host range %s counts as too large: %s', (text, expected) => {
  expect(isTooLargeRange(text)).toBe(expected);
});
