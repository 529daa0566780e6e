// Replaces files with the real shell. Python reads and writes the attributes, because setfacl may not be installed.
import { writeFile } from 'node:fs/promises';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { installArgv, installFilesArgv } from '../../src/host/install-file.ts';
import { WRITE_FILE } from '../../src/host/scripts/write-file.ts';
import { builtProgram } from '../support/built-program.ts';
import { busyboxMissing, busyboxPath } from '../support/busybox.ts';
import { inFolder } from '../support/in-folder.ts';

/** The kernel's form of "user::rw-, user:1234:r--, group::---, mask::r--, other::---". */
const ACL = '0200000001000600ffffffff02000400d204000004000000ffffffff10000400ffffffff20000000ffffffff';
const KEY = `echo old > key
python3 -c "import os; os.setxattr('key', 'system.posix_acl_access', bytes.fromhex('${ACL}')); os.setxattr('key', 'user.site', b'a')"`;
const SHOW = `stat -c '%a %U:%G' key; python3 -c "import os; print(sorted((n, os.getxattr('key', n)) for n in os.listxattr('key')))"`;

test.each([
  ['itself', 'true', 'key', ['key']],
  ['a symbolic link', 'mkdir sub; ln -s ../key sub/link', 'sub/link', ['key', 'sub/link']],
  ['one of two hard links', 'ln key twin', 'twin', ['key', 'twin']],
])('a file that is replaced through %s keeps its ACL, its attributes and its links', async (_, script, path, names) => {
  const { host, sh, at } = await inFolder(`${KEY}\n${script}`);
  const before = await sh(SHOW);
  expect(before).toContain('system.posix_acl_access');
  expect(await host.run(installArgv(at(path)), { input: 'new\n' })).toMatchObject({ code: 0 });
  expect(await sh(SHOW)).toBe(before);
  for (const name of names) expect(await sh(`cat ${name}`)).toBe('new');
  expect(await sh('cat ./*.~1~; find . -name ".*quorate*"')).toBe('old');
});

test('a file also keeps its ACL if the caller passes its current mode, or if `copy` writes it', async () => {
  const { host, sh, at } = await inFolder(KEY);
  const before = await sh(SHOW);
  await host.run(installArgv(at('key'), { mode: '640', owner: await sh('stat -c %U:%G key') }), { input: 'new\n' });
  expect(await sh(SHOW)).toBe(before);
  await host.writeFile(at('key'), new TextEncoder().encode('newer\n'), 0o640);
  expect([await sh(SHOW), await sh('cat key')]).toEqual([before, 'newer']);
});

const NEW = new TextEncoder().encode('new\n');

test('`copy` keeps the ACL and the attributes of a file that gets another mode, as Ansible does', async () => {
  const { host, sh, at } = await inFolder(`${KEY}\ncp -a key twin; chmod 660 twin`);
  await host.writeFile(at('key'), NEW, 0o660);
  expect(await sh(SHOW)).toContain('user.site');
  expect(await sh(SHOW)).toBe(await sh(SHOW.replaceAll('key', 'twin')));
});

/** The kernel's form of "cap_net_bind_service=ep". */
const CAPABILITY = '0100000200040000000000000000000000000000';

test.skipIf(process.getuid?.() !== 0).each([
  ['root:root', { content: 'new' }],
  ['daemon:adm', { content: 'new' }],
  ['root:adm', { src: '/etc/passwd', remote_src: true, owner: 'root' }],
  ['root:root', { content: 'old\n', mode: '0700' }],
])('a program of %s keeps its capabilities after `copy` with %j', async (owner, params) => {
  const { sh, at } = await inFolder(`echo old > key; chown ${owner} key; chmod 750 key
python3 -c "import os; os.setxattr('key', 'security.capability', bytes.fromhex('${CAPABILITY}'))"`);
  const withoutMode = async () => (await sh(SHOW)).slice(4);
  const before = await withoutMode();
  const play = { hosts: 'localhost', connection: 'local', tasks: [{ copy: { dest: at('key'), ...params } }] };
  await writeFile(at('site.yml'), JSON.stringify([play]));
  const env = { QUORATE_STATE_DIR: at('state') };
  const { stdout } = await execa(process.execPath, [builtProgram, 'run', at('site.yml'), '-i', 'localhost,'], { env });
  expect(stdout).toContain('1 change was made');
  expect(before).toContain('security.capability');
  expect(await withoutMode()).toBe(before);
});

test('a file that replaces a symbolic link does not get the attributes of its target', async () => {
  const { host, sh, at } = await inFolder(`${KEY}\nmv key target; ln -s target key`);
  await host.writeFile(at('key'), NEW, 0o777);
  expect(await sh(SHOW)).toMatch(/^777 .*\n\[\]$/);
});

/** Writes the file `key` with the programs of `path`. */
const writeKey = (key: string, path: string) =>
  execa('/bin/sh', ['-c', WRITE_FILE, 'sh', key, '600'], { input: NEW, env: { PATH: path }, reject: false });

/** Puts a `cp` before the real one. */
const withCp = (script: string) =>
  `${KEY}\nmkdir bin; cat > bin/cp <<'END'\n#!/bin/sh\n${script}\nEND\nchmod +x bin/cp`;

test.each([
  ["cp: preserving permissions for 'key': No space left on device", 1, 'old'],
  ["cp: preserving permissions for 'key': Operation not permitted", 1, 'old'],
  ["cp: cannot open 'key' for reading: Permission denied", 1, 'old'],
  ["cp: setting attribute 'user.site' for 'user.site': Disk quota exceeded", 0, 'old'],
  ['', 137, 'old'],
  ["cp: setting attribute 'security.ima' for 'security.ima': Operation not permitted", 0, 'new'],
  ["cp: preserving permissions for 'key': Operation not supported", 1, 'new'],
])('if cp says "%s" and ends with %i, the file has its %s content', async (error, status, content) => {
  const { sh, at } = await inFolder(withCp(`[ "$2" = --version ] && exit; echo "${error}" >&2; exit ${status}`));
  const { failed, stderr } = await writeKey(at('key'), `${at('bin')}:${process.env.PATH}`);
  expect(await sh('cat key; ls -A')).toBe(`${content}\nbin\nkey`);
  expect(failed).toBe(content === 'old');
  if (failed) expect(stderr).toContain(`its ACL and extended attributes cannot be kept: ${error}`);
});

test.each([
  ['exec /bin/cp "$@"', 'new'],
  ['[ "$2" = --version ] || exit 137', 'old'],
])(
  'if the loader warns before each cp, and cp then runs `%s`, the file has its %s content',
  async (script, content) => {
    const warning = 'cp: /lib64/libselinux.so.1: no version information available (required by cp)';
    const { sh, at } = await inFolder(withCp(`echo '${warning}' >&2; export LD_PRELOAD=/missing.so; ${script}`));
    const { failed } = await writeKey(at('key'), `${at('bin')}:${process.env.PATH}`);
    expect([failed, await sh('cat key')]).toEqual([content === 'old', content]);
  },
);

/** The kernel's form of "user::rw-, group::rw-, other::r--". */
const ACL_WITHOUT_SEARCH = '0200000001000600ffffffff04000600ffffffff20000400ffffffff';

test('an ordinary user can write in a directory whose default ACL gives no permission to search', async () => {
  const { sh, at } = await inFolder(`chmod 777 .
python3 -c "import os; os.setxattr('.', 'system.posix_acl_default', bytes.fromhex('${ACL_WITHOUT_SEARCH}'))"`);
  const user = process.getuid() === 0 ? { uid: 65534, gid: 65534 } : {};
  await execa('/bin/sh', ['-c', WRITE_FILE, 'sh', at('key'), '600'], { input: NEW, cwd: '/', ...user });
  expect(await sh('cat key; ls -A')).toBe('new\nkey');
});

test('nobody else can reach the new content while it has the mode of the old file', async () => {
  const { sh, at } = await inFolder(withCp('for last; do :; done; stat -c %a "$(dirname "$last")" > "$0.saw"'));
  await sh('chmod 755 .');
  await writeKey(at('key'), `${at('bin')}:${process.env.PATH}`);
  expect(await sh('cat bin/cp.saw')).toBe('700');
});

test.skipIf(busyboxMissing)('BusyBox replaces a file, and keeps its attributes if the host has Python', async () => {
  const { sh, at } = await inFolder(`${KEY}\nchmod 600 key; mkdir bin; ln -s "$(command -v python3)" bin`);
  const before = await sh(SHOW);
  expect(await writeKey(at('key'), `${busyboxPath()}:${at('bin')}`)).toMatchObject({ exitCode: 0, stderr: '' });
  expect([await sh(SHOW), await sh('cat key; echo old > key')]).toEqual([before, 'new']);
  expect(await writeKey(at('key'), busyboxPath())).toMatchObject({ exitCode: 0, stderr: '' });
  expect(await sh('cat key; ls -A')).toBe('new\nbin\nkey');
});

test('no file is replaced if one of them cannot be prepared', async () => {
  const { host, sh, at } = await inFolder('echo old > key; echo old > cert');
  const argv = installFilesArgv([{ path: at('key') }, { path: at('cert'), from: at('missing') }], 'no-backup');
  expect((await host.run(argv, { input: 'new\n' })).code).not.toBe(0);
  expect(await sh('cat key cert; ls -A')).toBe('old\nold\ncert\nkey');
});

test('a new file is private unless it is given a mode', async () => {
  const { host, sh, at } = await inFolder('true');
  await host.run(installArgv(at('new/key')), { input: 'a' });
  await host.run(installArgv(at('new/cert'), { mode: '644' }), { input: 'a' });
  expect(await sh('stat -c %a new new/key new/cert')).toBe('755\n600\n644');
});
