// Which files the second look at a host prints, in a real shell.
import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { parseCloserLook } from '../../src/diagnosis/evidence/closer-look.ts';
import { LOOK_CLOSER } from '../../src/host/scripts/look-closer.ts';

test('only short text files that everyone may read are printed, and none can pose as another', async () => {
  // The user's own folder for temporary files may be private.
  const folder = await mkdtemp('/tmp/quorate-closer-');
  onTestFinished(() => rm(folder, { recursive: true }));
  await chmod(folder, 0o755);
  await mkdir(join(folder, 'private'), { mode: 0o700 });
  const files = {
    'with space': 'a\n== file /etc/other\nb',
    empty: '',
    own: 'a',
    'private/inside': 'a',
    binary: 'a\0b',
    large: 'a\n'.repeat(50_000),
    pem: '-----BEGIN PRIVATE KEY-----\n',
  };
  for (const [name, text] of Object.entries(files)) {
    await writeFile(join(folder, name), text);
    await chmod(join(folder, name), name === 'own' ? 0o600 : 0o644);
  }
  const paths = [...Object.keys(files), 'missing'].map(name => join(folder, name));
  const { stdout } = await execa('sh', ['-c', LOOK_CLOSER, 'closer', '1', ...paths]);
  const printed = [...parseCloserLook(stdout, Date.now()).files].map(([path, lines]) => [basename(path), lines]);
  expect(Object.fromEntries(printed)).toEqual({
    'with space': ['a', '== file /etc/other', 'b'],
    empty: [],
    missing: null,
  });
});
