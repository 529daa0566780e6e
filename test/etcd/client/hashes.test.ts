import { expect, test } from 'vitest';
import { openClient } from '../../../src/etcd/client/client.ts';
import { readHashes } from '../../../src/etcd/client/hashes.ts';
import { scriptedHost } from '../../../src/sdk/testing/scripted-host.ts';

/** The hashes of three members, of which two are at revision 50. The third was seen at 40, and is at `revision` after a linearizable read. */
async function hashesWith(revision: number | undefined): Promise<readonly number[] | undefined> {
  const url = (at: number): string => `http://10.0.0.${at}:2379`;
  const { host } = scriptedHost({ name: '', params: {}, hosts: { node001: {} }, expect: {} });
  const read: typeof host.read = async ({ argv }) => {
    const hash = Number(argv.find(word => word.startsWith('--rev='))?.slice('--rev='.length));
    const answer = argv.includes('get') ? { header: { revision } } : [{ HashKV: { hash } }];
    const code = argv.includes('get') && revision === undefined ? 1 : 0;
    return { code, stdout: JSON.stringify(answer), stderr: '', durationMs: 0 };
  };
  const client = await openClient({ ...host, read }, { endpoints: [url(1)] });
  const voters = [50, 50, 40].map((seen, at) => ({
    id: `${at + 1}`,
    name: `etcd${at + 1}`,
    peerUrls: [],
    clientUrls: [url(at + 1)],
    status: { raftAppliedIndex: 100, revision: seen },
  }));
  return (await readHashes(client, voters))?.map(({ hash }) => hash);
}

test('the hash comparison reports different data for a voter that has applied everything but has a lower revision', async () => {
  expect(await hashesWith(40)).toEqual([50, 50, 40]);
});

test('the hash comparison uses the earlier revision of a voter that was only behind', async () => {
  expect(await hashesWith(50)).toEqual([40, 40, 40]);
});

test('the hash comparison skips a voter that is behind and cannot be read', async () => {
  expect(await hashesWith(undefined)).toBeUndefined();
});
