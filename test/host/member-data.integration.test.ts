// Reads the origin of a member's data from the log of a real etcd, with a real shell.
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { parseFields, parseMemberData } from '../../src/etcd/client/survey/member-data.ts';
import { READ_MEMBER_DATA } from '../../src/host/scripts/read-member-data.ts';
import { startEtcd } from '../support/loopback-etcd.ts';

async function dataIn(directory: string) {
  const { stdout } = await execa('sh', ['-c', READ_MEMBER_DATA, 'data', directory, `${directory}/member/wal`]);
  return parseMemberData(parseFields(stdout), undefined, Date.now());
}

test("a cluster's founding time is read from a member's log or a copy of it, and a restore does not count as a founding", async () => {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-member-data-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const beforeMs = Date.now();
  await using etcd = await startEtcd(folder);
  const historyMs = (await dataIn(`${folder}/data`))?.historyMs;
  expect(historyMs).toBeGreaterThanOrEqual(beforeMs);
  expect(historyMs).toBeLessThanOrEqual(Date.now());

  await cp(`${folder}/data`, `${folder}/copy`, { recursive: true });
  expect(await dataIn(`${folder}/copy`)).toMatchObject({ historyMs });

  await etcd.etcdctl('snapshot', 'save', `${folder}/snapshot`);
  await execa(join(etcd.programs, 'etcdutl'), [
    'snapshot',
    'restore',
    `${folder}/snapshot`,
    `--data-dir=${folder}/restored/data`,
  ]);
  await using _restored = await startEtcd(`${folder}/restored`);
  expect(await dataIn(`${folder}/restored/data`)).toMatchObject({
    historyMs: undefined,
    createdMs: expect.any(Number),
  });
});

test('a host that lacks a required program is not mistaken for a host without etcd data', async () => {
  const out = await execa('/bin/sh', ['-c', READ_MEMBER_DATA], { env: { PATH: '/nowhere' }, reject: false });
  expect(out).toMatchObject({ exitCode: 127, stdout: '', stderr: 'awk is not installed' });
});
