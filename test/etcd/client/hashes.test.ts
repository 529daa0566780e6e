import { expect, test } from 'vitest';
import { openClient } from '../../../src/etcd/client/client.ts';
import { readHashes } from '../../../src/etcd/client/hashes.ts';
import { scriptedHost } from '../../../src/sdk/testing/scripted-host.ts';

type Progress = readonly [appliedIndex: number, revision: number];

/** The hashes of three members with the same history, of which the third is at `first`, and at `then` if it is asked again. */
async function hashesWith(first: Progress, then: Progress): Promise<readonly number[] | undefined> {
  const url = (at: number): string => `http://10.0.0.${at}:2379`;
  const { host } = scriptedHost({ name: '', params: {}, hosts: { node001: {} }, expect: {} });
  const read: typeof host.read = async ({ argv }) => {
    const [index, revision] = argv.includes(`--endpoints=${url(3)}`) ? then : [100, 50];
    const hash = Number(argv.find(word => word.startsWith('--rev='))?.slice('--rev='.length));
    const answer = { Status: { header: { revision }, raftAppliedIndex: index }, HashKV: { hash } };
    return { code: 0, stdout: JSON.stringify([answer]), stderr: '', durationMs: 0 };
  };
  const client = await openClient({ ...host, read }, { endpoints: [url(1)] });
  const voters = [[100, 50], [100, 50], first].map(([raftAppliedIndex, revision], at) => ({
    id: `${at + 1}`,
    name: `etcd${at + 1}`,
    peerUrls: [],
    clientUrls: [url(at + 1)],
    status: { raftAppliedIndex, revision },
  }));
  return (await readHashes(client, voters))?.map(({ hash }) => hash);
}

test('a voter with the same applied index and a lower revision does not hold the same data', async () => {
  expect(await hashesWith([100, 40], [100, 40])).toEqual([50, 50, 40]);
});

test('a voter that is only behind is compared at the revision that it has', async () => {
  expect(await hashesWith([90, 40], [90, 40])).toEqual([40, 40, 40]);
});

test('a write that is being applied is no difference', async () => {
  expect(await hashesWith([100, 49], [100, 50])).toEqual([49, 49, 49]);
});

test('it is also found while entries that write nothing move the index', async () => {
  expect(await hashesWith([99, 40], [102, 40])).toEqual([50, 50, 40]);
});
