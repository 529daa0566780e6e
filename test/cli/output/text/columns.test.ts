import fc from 'fast-check';
import { expect, test } from 'vitest';
import { fitLines, fittedTable, width } from '../../../../src/cli/output/text/columns.ts';
import { changeLine } from '../../../../src/cli/output/text/format.ts';

test('long lines break between words, and lose none', () => {
  const word = fc.stringMatching(/^[a-z0-9/.,-]{1,20}$/);
  fc.assert(
    fc.property(fc.array(word, { minLength: 1, maxLength: 30 }), fc.integer({ min: 30, max: 80 }), (words, columns) => {
      const fitted = fitLines(`    ${words.join(' ')}`, columns);
      expect(fitted.trim().split(/\s+/)).toEqual(words);
      expect(Math.max(...fitted.split('\n').map(width))).toBeLessThanOrEqual(columns);
    }),
  );
});

test('a long command can still be copied', () => {
  expect(fitLines('  quorate run add-member -e node=node004 --yes', 30)).toBe(
    '  quorate run add-member -e \\\n    node=node004 --yes',
  );
  const quoted = "  quorate run site.yml -e 'text=two words, or more'";
  expect(fitLines(quoted, 30)).toBe(quoted);
});

test('a table gives up its optional columns, one after the other, until it fits', () => {
  const rows = [
    ['NAME', 'ID', 'URL'],
    ['node001', '7', 'https://10.141.0.1'],
  ];
  const at = (columns: number) => fittedTable(rows, { columns, right: [1], optional: [2, 1] })[1];
  expect([at(31), at(30), at(10)]).toEqual(['node001   7  https://10.141.0.1', 'node001   7', 'node001']);
});

test('the lines of a script stay apart', () => {
  expect(changeLine({ what: 'echo one\necho two\n' })).toBe('echo one ⏎ echo two');
});
