import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { readDatabase } from '../../src/etcd/model/database/database.ts';
import { chooseBackups, type Snapshot } from '../../src/facts/snapshots/choose.ts';
import { listSnapshotFiles, whyChecksumFails } from '../../src/facts/snapshots/files.ts';
import { randomFrom } from '../campaigns/random.ts';

/** A snapshot of etcd 3.5.16, for which `etcdutl snapshot status` reports the revision 302. */
const WHOLE = gunzipSync(await readFile(new URL('snapshot.db.gz', import.meta.url)));
const MEMBER_IDS = ['14feed9c9283fc95', '1d74e49e8f71efa1', '392d55e86fd84428'];
const lineage = { memberIds: MEMBER_IDS.slice(1), addresses: ['node001'], names: ['kube-default', 'node001'] };

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-backups-'));
});
afterEach(() => rm(folder, { recursive: true }));

async function backupsAmong(files: Readonly<Record<string, Buffer>>) {
  for (const [name, bytes] of Object.entries(files)) await writeFile(join(folder, name), bytes);
  return await chooseBackups(
    { folders: [folder], list: () => listSnapshotFiles([folder]), verify: whyChecksumFails },
    lineage,
  );
}

test("a snapshot's revision, members and time are read from its file", async () => {
  expect(await backupsAmong({ 'etcd-node001-20261225231100': WHOLE })).toMatchObject({
    newest: { revision: 302, memberIds: MEMBER_IDS, takenMs: Date.UTC(2026, 11, 25, 23, 11) },
    unusable: undefined,
  });
});

test.each([
  ['it is empty', Buffer.alloc(0)],
  ['it is truncated', WHOLE.subarray(0, 50_000)],
  ['without a checksum', WHOLE.subarray(0, -32)],
  ["it can't be read", Buffer.alloc(WHOLE.length)],
  ['does not match its checksum', Buffer.from(WHOLE.toString('latin1').replace('aaaa', 'aaab'), 'latin1')],
])('the newest snapshot is reported as unusable (%s), and the one before it is chosen', async (why, bytes) => {
  expect(
    await backupsAmong({ 'etcd-node001-20261225231100': WHOLE, 'etcd-kube-default-20261226000000': bytes }),
  ).toMatchObject({
    newest: { path: expect.stringContaining('node001') },
    unusable: { path: expect.stringContaining('kube-default'), why: expect.stringContaining(why) },
  });
});

test('status recognizes a snapshot under any file name, and ignores other files', async () => {
  const files = {
    'nightly.db': WHOLE,
    'nightly.db.part': WHOLE.subarray(0, 50_000),
    'notes.tar': Buffer.alloc(50_000, 1),
  };
  expect(await backupsAmong(files)).toMatchObject({
    all: [{ path: join(folder, 'nightly.db'), revision: 302 }],
    newest: { revision: 302 },
    unusable: undefined,
  });
});

test('status ignores a snapshot of another cluster, even if it is named like one of this cluster', async () => {
  await writeFile(join(folder, 'etcd-node001-20261225231100'), WHOLE);
  const store = { folders: [folder], list: () => listSnapshotFiles([folder]), verify: whyChecksumFails };
  const elsewhere = { memberIds: ['1'], addresses: ['192.0.2.1'], names: ['node001'] };
  expect(await chooseBackups(store, elsewhere)).toMatchObject({ all: [], newest: undefined, former: undefined });
});

test('changeUpTo finds every change in a database by its revision', async () => {
  const database = await readDatabase(async (position, length) => WHOLE.subarray(position, position + length));
  for (let revision = 2; revision <= 302; revision += 1)
    expect(await database.changeUpTo(revision)).toMatchObject({ revision, key: expect.stringMatching(/^[ -~]+$/) });
  expect(await database.changeUpTo(1)).toBeUndefined();
});

test('status ignores a broken snapshot if it is older, or belongs to another cluster', async () => {
  const empty = Buffer.alloc(0);
  const files = {
    'etcd-node001-20261225231100': WHOLE,
    'etcd-node001-20260101000000': empty,
    'etcd-second-20270101000000': empty,
  };
  expect((await backupsAmong(files)).unusable).toBeUndefined();
});

test('the newest snapshot is the one of this cluster with the highest revision', async () => {
  const snapshot = (revision: number, takenMs: number, memberIds = MEMBER_IDS): Snapshot => ({
    ...{ path: `/b/etcd-node001-2026010100000${takenMs}`, sizeBytes: 1 },
    ...{ revision, takenMs, writtenMs: takenMs, memberIds, peerUrls: ['https://node001:2380'] },
  });
  const list = async () => [snapshot(9, 3), snapshot(1640, 2), snapshot(5000, 1, ['before a restore'])];
  const store = { folders: [], list, verify: async () => undefined };
  expect(await chooseBackups(store, lineage)).toMatchObject({ newest: { revision: 1640 }, former: undefined });
  expect(await chooseBackups(store, { ...lineage, memberIds: [] })).toMatchObject({
    newest: undefined,
    former: { revision: 5000 },
  });
});

test('reading a database with damaged pages ends with an error or a result after a few reads', async () => {
  const random = randomFrom(1);
  for (let trial = 0; trial < 300; trial += 1) {
    const bytes = Buffer.from(WHOLE);
    for (let at = 0; at < bytes.length - 4096; at += 4096)
      if (random() < 0.3) bytes[at + Math.floor(random() * 64)] = random() * 256;
    let reads = 0;
    const read = async (position: number, length: number) => {
      reads += 1;
      return bytes.subarray(position, position + length);
    };
    await readDatabase(read).catch((error: unknown) => expect(error).toBeInstanceOf(RangeError));
    expect(reads).toBeLessThan(1200);
  }
});

test.each([
  ['ahead of the newest snapshot', { revision: 9, takenMs: 2 }, '/b/replaced/etcd-node001-2'],
  ['not ahead of it', { revision: 5, takenMs: 2 }, undefined],
  ['from before it, when the cluster had another history', { revision: 9, takenMs: 0 }, undefined],
])('status offers data that a restore has replaced only if they are newer: they are %s', async (_, fields, path) => {
  const newest = { path: '/b/etcd-node001-1', revision: 5, takenMs: 1, memberIds: MEMBER_IDS, peerUrls: [] };
  const list = async () => [newest, { ...newest, path: '/b/replaced/etcd-node001-2', ...fields }];
  const backups = await chooseBackups({ folders: ['/b'], list, verify: async () => undefined }, lineage);
  expect([backups.newest, backups.all, backups.replaced?.path]).toEqual([newest, [newest], path]);
});

test.each<[string, readonly (readonly [revision: number, members: string])[], object]>([
  [
    'has started empty',
    [
      [400, 'own'],
      [5, 'own'],
    ],
    { newest: { revision: 400 }, doubt: undefined, passedOver: expect.stringContaining('revision 5') },
  ],
  [
    'has started empty and caught up',
    [
      [400, 'own'],
      [5, 'own'],
      [500, 'own'],
    ],
    { doubt: expect.stringContaining('started empty') },
  ],
  [
    'has new members and a lower revision',
    [
      [400, 'old'],
      [5, 'own'],
    ],
    { doubt: expect.stringContaining('several clusters') },
  ],
  [
    'was restored by quorate',
    [
      [400, 'old'],
      [1_000_000_390, 'own'],
    ],
    { newest: { revision: 1_000_000_390 }, doubt: undefined },
  ],
])(
  'chooseBackups applies the rule for choosing a copy to the snapshots of a cluster that %s',
  async (_, taken, backups) => {
    const snapshots = taken.map(
      ([revision, members], i): Snapshot => ({
        path: `/b/etcd-node001-2026010100000${i}`,
        sizeBytes: 1,
        revision,
        takenMs: i,
        writtenMs: i,
        memberIds: members === 'own' ? MEMBER_IDS : [members],
        peerUrls: ['https://node001:2380'],
      }),
    );
    const store = { folders: [], list: async () => snapshots, verify: async () => undefined };
    expect(await chooseBackups(store, lineage)).toMatchObject(backups);
  },
);
