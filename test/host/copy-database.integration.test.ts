import { createHash } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import { COPY_DATABASE } from '../../src/host/scripts/move-data.ts';

/** This file has other contents at each read. */
const CHANGING = '/proc/sys/kernel/random/uuid';

const cwd = await mkdtemp(join(tmpdir(), 'quorate-copy-database-'));
afterAll(() => rm(cwd, { recursive: true }));

const copy = (from: string, to: string) =>
  execa('bash', ['-c', COPY_DATABASE, 'bash', from, to], { cwd, reject: false });

test('the copy of an idle database ends with its checksum', async () => {
  await writeFile(join(cwd, 'db'), 'data');
  expect(await copy('db', 'idle')).toMatchObject({ exitCode: 0, stderr: '' });
  const sum = createHash('sha256').update('data').digest();
  expect(await readFile(join(cwd, 'idle'))).toEqual(Buffer.concat([Buffer.from('data'), sum]));
});

test('the copy of a database that changes meanwhile fails, and says why', async () => {
  expect(await copy(CHANGING, 'busy')).toMatchObject({
    exitCode: 1,
    stderr: `${CHANGING} changed while it was copied, because etcd still writes to it; try again`,
  });
});
