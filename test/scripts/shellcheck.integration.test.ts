import { existsSync } from 'node:fs';
import { execa } from 'execa';
import { expect, test } from 'vitest';

const missing = !existsSync('/usr/bin/shellcheck');
if (missing && process.env.CI === 'true') throw new Error('shellcheck is missing: apt-get install shellcheck');

const { stdout } = await execa('git', [
  'ls-files',
  'src',
  'test/support',
  'test/playbooks',
  'playbooks/files',
  'bin',
  'scripts',
  '.ci',
]);
const { stdout: found } = await execa('grep', ['-lE', '^#(!.*sh$| shellcheck shell=)', ...stdout.split('\n')]);

// SC3013: dash and busybox have -nt and -ef, though POSIX has not.
test.skipIf(missing).each(found.split('\n'))('%s', async script => {
  const { all } = await execa('shellcheck', ['-x', '-e', 'SC3013', script], { all: true, reject: false });
  expect(all).toBe('');
});

test('the program for hosts is among them', () => expect(found).toContain('driver.sh'));
