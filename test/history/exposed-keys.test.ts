import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { renderStatus, statusReport } from '../../src/cli/status/status-report.ts';
import { foldersWithKeys } from '../../src/history/exposed-keys.ts';
import { after, NOW_MS } from '../diagnosis/edits.ts';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-keys-'));
});
afterEach(() => rm(folder, { recursive: true, force: true }));

test.each<[string, readonly string[], boolean]>([
  ['a key beside the copy of a member', ['node003/etc/member.key', 'node003/etcd/member/snap/db'], true],
  ['certificates alone', ['node003/etc/member.pem'], false],
  ['the copy of a member alone', ['node003/etcd/member/snap/db'], false],
  ['a key behind a link', ['node003/etc -> ../elsewhere', '../elsewhere/member.key'], false],
  ['nothing', [], false],
])('a backup folder is reported only if it holds a private key: %s', async (_name, files, found) => {
  const copies = join(folder, 'copies');
  for (const file of files) {
    const [path = '', target] = file.split(' -> ');
    await mkdir(dirname(join(copies, path)), { recursive: true });
    await (target === undefined
      ? writeFile(join(copies, path), '')
      : symlink(join(folder, 'elsewhere'), join(copies, path)));
  }
  expect(await foldersWithKeys([`${copies}/`, join(folder, 'nowhere'), 'relative'])).toEqual(found ? [copies] : []);
});

test('status names exposed keys, with a command that removes only them', () => {
  const report = statusReport({ ...after(), exposedKeys: ['/cm/shared/etcd-backups'] }, {}, NOW_MS);
  expect(renderStatus(report)).toContain(
    "left in /cm/shared/etcd-backups; to remove them: find /cm/shared/etcd-backups -path '/cm/shared/etcd-backups/*/etc/*' -delete\n",
  );
});
