// The HTTP status pages that the quick check between commands reads, from a real etcd with the real script.
import { mkdtemp, rm } from 'node:fs/promises';
import { expect, onTestFinished, test } from 'vitest';
import { mapIn } from '../../../src/core/value.ts';
import { listIn, parseEtcdJson } from '../../../src/etcd/client/json.ts';
import { requestPages } from '../../../src/etcd/client/paths/follow.ts';
import { arePagesGood, type Page } from '../../../src/etcd/client/paths/pages.ts';
import { memberIn, statusIn } from '../../../src/etcd/client/reads.ts';
import { localHost } from '../../support/local-host.ts';
import { freeUrl, startEtcd } from '../../support/loopback-etcd.ts';
import { runName } from '../../support/processes.ts';

const CLIENT_PAGES: readonly Page[] = ['health', 'debug/vars', 'metrics'];

test("etcd's HTTP status pages confirm the state that etcdctl has read, and no other state", async () => {
  const folder = await mkdtemp('/tmp/quorate-test-');
  onTestFinished(() => rm(folder, { recursive: true }));
  const { host, connection } = await localHost(runName('pages'));
  onTestFinished(() => connection.close());
  const peerUrl = await freeUrl();
  await using etcd = await startEtcd(folder, `--listen-peer-urls=${peerUrl}`, '--quota-backend-bytes=100000');
  const read = async (...words: string[]) => parseEtcdJson(await etcd.etcdctl(...words, '--write-out=json'));
  const status = statusIn(mapIn(listIn(await read('endpoint', 'status'))[0]).Status);
  const members = listIn(mapIn(await read('member', 'list')).members).map(entry => ({ ...memberIn(entry), status }));
  const cluster = { id: status.clusterId, leaderId: status.leaderId, members };

  async function badPages({ url = etcd.url, id = cluster.id, memberId = status.memberId } = {}) {
    const requests = [
      { user: 'peer', url: peerUrl, pages: ['members'] },
      { user: 'client', url, pages: CLIENT_PAGES },
    ] as const;
    const { texts: answers } = await requestPages(host, requests);
    const expected = { cluster: { ...cluster, id }, memberId };
    return requests.flatMap(({ pages }, i) => pages.filter(page => !arePagesGood([page], answers[i], expected)));
  }

  expect(await badPages()).toEqual([]);
  expect(await badPages({ id: 'abc' })).toEqual(['members']);
  expect(await badPages({ memberId: 'abc' })).toEqual(['debug/vars']);
  expect(await badPages({ url: await freeUrl() })).toEqual(CLIENT_PAGES);
  await etcd.etcdctl('member', 'add', 'second', '--learner', `--peer-urls=${await freeUrl()}`);
  expect(await badPages()).toEqual(['members']);
  await expect(etcd.put([['large', 'x'.repeat(200_000)]])).rejects.toThrow('space exceeded');
  expect(await badPages()).toContain('health');
});
