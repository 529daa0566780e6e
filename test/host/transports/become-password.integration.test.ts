import { chmod, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { siteWithFakeSsh } from '../../support/ansible-site.ts';

const PASSWORD = "it's $wordfish";

/** As in sudo(8), `-n` fails if a password is needed, and `-S` reads one line for each of three attempts. */
const SUDO = `#!/bin/sh
folder=$(dirname "$0")
echo "$*" >> "$folder/calls"
while [ "$1" != -- ]; do [ "$1" = -S ] && reads=yes; shift; done; shift
[ -e "$folder/no-password" ] && exec env BECAME=yes "$@"
[ -n "$reads" ] || { echo 'sudo: a password is required' >&2; exit 1; }
for attempt in 1 2 3; do
  IFS= read -r typed || break
  [ "$typed" = "$(cat "$folder/password")" ] && exec env BECAME=yes "$@"
  echo wrong >> "$folder/failures"
done
echo 'sudo: 1 incorrect password attempt' >&2; exit 1
`;

async function runWith(files: Readonly<Record<string, string>>, ...flags: readonly string[]) {
  const here = await siteWithFakeSsh({
    'bin/sudo': SUDO,
    'bin/password': PASSWORD,
    'hosts.ini': 'web1\nhere ansible_connection=local\n',
    'site.yml': '- hosts: all\n  tasks:\n    - shell: test "$BECAME" = yes\n',
    ...files,
  });
  await chmod(join(here.folder, 'bin/sudo'), 0o755);
  const said = await here.quorate('run', 'site.yml', '-i', 'hosts.ini', '-b', ...flags);
  const { stdout: leaks } = await execa('grep', ['-rl', 'wordfish', 'state', 'bin/calls'], {
    cwd: here.folder,
    reject: false,
  });
  const failures = await readFile(join(here.folder, 'bin/failures'), 'utf8').catch(() => '');
  return { ...said, leaks, failures };
}

const FROM_FILE = ['--become-password-file', 'bin/password'];

test.each([
  ['a file', {}, FROM_FILE],
  ['a file, where sudo needs none', { 'bin/no-password': '' }, FROM_FILE],
  ['the inventory', { 'group_vars/all.yml': `ansible_become_password: "${PASSWORD}"\n` }, []],
  [
    'a play',
    {
      'site.yml': `- hosts: all\n  vars: { ansible_become_pass: "${PASSWORD}" }\n  tasks: [{ shell: 'test "$BECAME" = yes' }]\n`,
    },
    [],
  ],
])('the password from %s reaches sudo, and no command line or journal', async (_, files, flags) => {
  const { exitCode, said, leaks } = await runWith(files, ...flags);
  expect({ exitCode, leaks }, said).toEqual({ exitCode: 0, leaks: '' });
});

test('a wrong sudo password is tried only once', async () => {
  const { exitCode, said, failures } = await runWith(
    { typed: 'another' },
    '-l',
    'web1',
    '--become-password-file',
    'typed',
  );
  expect({ exitCode, failures }).toEqual({ exitCode: 4, failures: 'wrong\n' });
  expect(said).toContain('sudo on web1 does not accept the password');
});

test('-K without a terminal fails with a hint', async () => {
  const { exitCode, stderr } = await runWith({}, '-K');
  expect(exitCode).toBe(3);
  expect(stderr).toContain('--become-password-file FILE');
});
