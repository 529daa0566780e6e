import { expect, test } from 'vitest';
import { lastWholeLine } from '../../../src/host/transports/live-output.ts';

test.each([
  ['', undefined],
  ['half', undefined],
  ['one\n', 'one'],
  ['one\ntwo\nhal', 'two'],
  ['one\n\n  \n', 'one'],
  ['10 %\r20 %\r30', '20 %'],
  // What was cut off at its beginning is no whole line either.
  [`${'x'.repeat(1999)}\n`, undefined],
  [`${'x'.repeat(1990)}\nwhole\nha`, 'whole'],
])('of %j the last whole line is %j', (tail, line) => {
  expect(lastWholeLine(tail)).toBe(line);
});
