import { readFile } from 'node:fs/promises';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { hasBuckets } from '../../../src/etcd/model/database/bolt.ts';
import { readDatabase } from '../../../src/etcd/model/database/database.ts';

/** A snapshot of etcd 3.5.16 with a founder, a member that was promoted, and a learner that never started. */
const PROMOTED = gunzipSync(await readFile(new URL('promoted.db.gz', import.meta.url)));

test('a promoted member is a started voter, although etcd has not updated its record', async () => {
  const { members } = await readDatabase(async (position, length) => PROMOTED.subarray(position, position + length));
  expect(members.map(({ peerUrls, role, name }) => [...peerUrls, role, name]).sort()).toEqual([
    ['http://127.0.47.1:2380', 'voter', 'm1'],
    ['http://127.0.47.2:2380', 'voter', '127.0.47.2'],
    ['http://127.0.47.3:2380', 'learner', ''],
  ]);
});

test('a member that --force-new-cluster has dropped counts as removed, although etcd 3.5.16 has kept its record', async () => {
  const forced = gunzipSync(await readFile(new URL('forced.db.gz', import.meta.url)));
  const database = await readDatabase(async (position, length) => forced.subarray(position, position + length));
  expect(database).toMatchObject({
    memberIds: ['7e5a9e25d7c78ec0'],
    removedIds: ['f90df4ab5ebe4c6e', 'a73d0cbaefc47bab'],
  });
});

test('the database that etcd 3.4.13 leaves after a failed join has no buckets', async () => {
  const blank = gunzipSync(await readFile(new URL('failed-join.db.gz', import.meta.url)));
  const answers = [blank, PROMOTED].map(file =>
    hasBuckets(async (position, length) => file.subarray(position, position + length)),
  );
  expect(await Promise.all(answers)).toEqual([false, true]);
});
