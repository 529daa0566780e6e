import { expect, test } from 'vitest';
import { plainView } from '../../../../src/cli/output/plain.ts';
import { patchLines } from '../../../../src/cli/output/text/patch.ts';
import { stampEvents, where } from '../../../support/run-events.ts';

const change = (before: string, after: string) => ({ what: '/a: content', texts: { before, after } });

test('a patch shows the changed lines with their context', () => {
  const before = 'a\nb\nc\nd\ne\nf\ng\n';
  expect(patchLines(change(before, before.replace('e', 'E\tx\u001b[31m')))).toEqual([
    '@@ -2,6 +2,6 @@',
    ' b',
    ' c',
    ' d',
    '-e',
    '+E  x',
    ' f',
    ' g',
  ]);
});

test('a patch shows a new file, an emptied file and a missing final newline', () => {
  expect(patchLines(change('', 'a\n'))).toEqual(['@@ -0,0 +1,1 @@', '+a']);
  expect(patchLines(change('a\n', ''))).toEqual(['@@ -1,1 +0,0 @@', '-a']);
  expect(patchLines(change('a', 'a\n')).join('\n')).toContain('No newline at end of file');
});

test('a patch is empty if the change has no texts, or equal ones', () => {
  expect(patchLines({ what: 'a service' })).toEqual([]);
  expect(patchLines(change('a', 'a'))).toEqual([]);
});

test('a patch is cut off after 200 lines', () => {
  const lines = patchLines(change('', 'x\n'.repeat(500)));
  expect(lines).toHaveLength(201);
  expect(lines.at(-1)).toBe('@@ 301 more lines @@');
});

test('the log prints a patch below its change', () => {
  let text = '';
  const view = plainView(
    t => {
      text += t;
    },
    { patch: patchLines },
  );
  const [event] = stampEvents([{ type: 'changing', where: where('write'), changes: [change('a\n', 'b\n')] }]);
  if (event) view.event(event);
  expect(text.split('\n').map(line => line.trim())).toEqual(
    expect.arrayContaining(['/a: content', '@@ -1,1 +1,1 @@', '-a', '+b']),
  );
});
