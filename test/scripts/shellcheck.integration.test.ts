import { existsSync } from 'node:fs';
import { execa } from 'execa';
import { expect, test } from 'vitest';

const missing = !existsSync('/usr/bin/shellcheck');
if (missing && process.env.CI === 'true') throw new Error('shellcheck is missing: apt-get install shellcheck');

/** The fixtures of releases are never edited. */
const NOT_FIXTURES = ':!test/compatibility/fixtures/*';

async function filesFrom(...words: string[]): Promise<readonly string[]> {
  const { stdout } = await execa('git', words, { lines: true });
  return stdout;
}

const byName = await filesFrom('ls-files', '*.sh', NOT_FIXTURES);
const byFirstLine = await filesFrom('grep', '-lE', '^#!/.*sh$', '--', NOT_FIXTURES, ':!*.ts', ':!*.yml', ':!*.md');
const scripts = [...new Set([...byName, ...byFirstLine])];

test('shell scripts are found by their file name or their shebang', () => {
  expect(scripts).toEqual(expect.arrayContaining(['src/host/transports/driver.sh', 'playbooks/files/etcd-snapshot']));
});

test.skipIf(missing)('every shell script passes shellcheck', async () => {
  // SC3013: dash and busybox have -nt and -ef, although POSIX does not.
  const { all, exitCode } = await execa('shellcheck', ['-x', '-P', 'SCRIPTDIR', '-e', 'SC3013', ...scripts], {
    all: true,
    reject: false,
  });
  expect({ all, exitCode }).toEqual({ all: '', exitCode: 0 });
});
