import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { cut, fitLines, fittedTable, width, wrap } from '../../../../src/cli/output/text/columns.ts';
import { changeLine } from '../../../../src/cli/output/text/format.ts';

test('long lines break between words, and lose none', async () => {
  const word = fc.stringMatching(/^w[a-z0-9/.,-]{0,19}$/);
  await fc.assert(
    fc.property(fc.array(word, { minLength: 1, maxLength: 30 }), fc.integer({ min: 30, max: 80 }), (words, columns) => {
      const fitted = fitLines(`    ${words.join(' ')}`, columns);
      expect(fitted.trim().split(/\s+/)).toEqual(words);
      expect(Math.max(...fitted.split('\n').map(width))).toBeLessThanOrEqual(columns);
    }),
  );
});

test('a wide character takes two columns, and a combining one none', () => {
  expect(['失敗', 'e\u0301', '\u001b[31mred\u001b[39m'].map(width)).toEqual([4, 1, 3]);
  expect(cut('ディスクが一杯です', 9)).toBe('ディスク…');
});

test.each([
  'quorate run restore-cluster -e nodes=node001 -e snapshot=/cm/shared/backup/etcd/etcd-1 --allow quorum-lost --yes',
  "quorate run site.yml -i hosts.yml -e 'text=two  words, or more'",
  "QUORATE_STATE_DIR='/srv/my state' quorate runs show 20270101-040717-remove-member-198f --follow",
  'cmsh -c "device; power -n node003 reset"',
  'ssh node001 systemctl restart --no-block etcd && ssh node002 systemctl restart --no-block etcd',
  'module load etcd/kube-default; etcdctl member remove 4a336cbcb0bafdc0',
])('wrapping never breaks the command %s, at any width', command => {
  const texts = [`  ${command}`, `  \u001b[1m${command}\u001b[0m`, `  → To go on, type this: ${command}. Then wait.`];
  for (const text of texts)
    for (let columns = 20; columns <= 130; columns += 1) {
      expect(fitLines(text, columns)).toContain(command);
      expect(wrap(text, columns).join('\n')).toContain(command);
    }
});

test('the text around a command is still wrapped', () => {
  expect(fitLines('To see why: ssh node001 journalctl -u etcd. Then repair it, and go on', 24)).toBe(
    'To see why:\n  ssh node001 journalctl -u etcd.\n  Then repair it, and go\n  on',
  );
});

test('a table gives up its optional columns, one after the other, until it fits', () => {
  const rows = [
    ['NAME', 'ID', 'URL'],
    ['node001', '7', 'https://10.141.0.1'],
  ];
  const at = (columns: number) => fittedTable(rows, { columns, right: [1], optional: [2, 1] })[1];
  expect([at(31), at(30), at(10)]).toEqual(['node001   7  https://10.141.0.1', 'node001   7', 'node001']);
});

test('wrapping does not join the lines of a script', () => {
  expect(changeLine({ what: 'echo one\necho two\n' })).toBe('echo one ⏎ echo two');
});
