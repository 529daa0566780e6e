import { expect, test } from 'vitest';
import { lastWholeLine } from '../../../src/host/transports/live-output.ts';

test.each([
  ['', undefined],
  ['half', undefined],
  ['one\n', 'one'],
  ['one\ntwo\nhal', 'two'],
  ['one\n\n  \n', 'one'],
  ['10 %\r20 %\r30', '20 %'],
  // A line whose beginning was cut off is not complete either.
  [`${'x'.repeat(1999)}\n`, undefined],
  [`${'x'.repeat(1990)}\nwhole\nha`, 'whole'],
])('the last complete line of the output %j is %j', (tail, line) => {
  expect(lastWholeLine(tail)).toBe(line);
});
