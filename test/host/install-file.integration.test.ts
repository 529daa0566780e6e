// Replaces files with the real shell. Python reads and writes the attributes, because setfacl may not be installed.
import { expect, test } from 'vitest';
import { installArgv, installFilesArgv } from '../../src/host/install-file.ts';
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
