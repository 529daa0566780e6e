import { expect, test } from 'vitest';
import { hashOf, keysOf, votersOf } from '../../src/lab/writer/answers.ts';
import { CannotCheck, check, readAcknowledgements } from '../../src/lab/writer/check.ts';
import { fromBase64, type Gateway, type WriteResult } from '../../src/lab/writer/gateway.ts';
import { write } from '../../src/lab/writer/write.ts';

const members = {
  members: [
    { ID: '1', name: 'node001', clientURLs: ['https://10.141.0.1:2379'] },
    { ID: '2', name: 'node002', clientURLs: ['https://10.141.0.2:2379'], isLearner: true },
    { ID: '3', peerURLs: ['https://10.141.0.3:2380'] },
  ],
};

test("the lab's writer counts only started members that are not learners as voters", () => {
  expect(votersOf(members)).toEqual([{ name: 'node001', endpoint: 'https://10.141.0.1:2379' }]);
  expect(votersOf({})).toEqual([]);
  expect(votersOf(null)).toEqual([]);
});

test.each([
  [
    'no member lists the members (https://10.141.0.1:2379: connect ECONNREFUSED)',
    (): WriteResult => ({ kind: 'refused', why: 'connect ECONNREFUSED' }),
  ],
  [
    'the keys of node001 cannot be read: etcdserver: request timed out, as when there is no quorum',
    (path: string): WriteResult =>
      path.endsWith('/list')
        ? { kind: 'answer', body: members }
        : { kind: 'unknown', why: '503 {"error":"x","message":"etcdserver: request timed out","code":14}' },
  ],
])('the check of the writes explains why it cannot run: %s', async (message, answer) => {
  const gateway: Gateway = { post: async (_, path) => answer(path), close: () => {} };
  const checking = check(gateway, ['https://10.141.0.1:2379'], 'prefix', new Map(), async () => '');
  await expect(checking).rejects.toEqual(new CannotCheck(message));
});

test('keys and hashes are parsed although etcd omits fields that are zero', () => {
  expect(keysOf({ kvs: [{ key: 'YQ==', mod_revision: '7' }], more: true })).toEqual({
    keys: [{ base64Key: 'YQ==', revision: '7' }],
    more: true,
  });
  expect(keysOf({ header: {} })).toEqual({ keys: [], more: false });
  expect(hashOf([{ Endpoint: 'x', HashKV: { hash: 5, compact_revision: 3 } }])).toBe('5 since 3');
  expect(hashOf([{ Endpoint: 'x', HashKV: { hash: 5 } }])).toBe('5 since 0');
  expect(hashOf([{ Endpoint: 'x', hash: 5 }])).toBe(undefined);
});

test("an incomplete line in the writer's log does not count as an acknowledged write", () => {
  expect([...readAcknowledgements('100 a/1 5\n101 a/2 6\n102 a/3 7')]).toEqual([
    ['a/1', '5'],
    ['a/2', '6'],
  ]);
  expect(readAcknowledgements('').size).toBe(0);
});

/** Runs the writer with stubbed responses and a fake clock. Each put takes 100 ms. */
async function writeAgainst(answers: readonly WriteResult[]) {
  const stop = new AbortController();
  const asked: string[] = [];
  const acknowledged: string[] = [];
  let nowMs = 0;
  let turn = 0;
  const gateway: Gateway = {
    async post(endpoint, path, body) {
      if (path !== '/v3/kv/put') return { kind: 'unknown', why: 'nobody says who the members are' };
      const answer = answers[turn++];
      if (turn === answers.length) stop.abort();
      nowMs += 100;
      asked.push(`${endpoint} ${fromBase64('key' in body ? String(body.key) : '')}`);
      return answer ?? { kind: 'refused', why: '' };
    },
    close() {},
  };
  const report = await write({
    gateway,
    endpoints: ['A', 'B'],
    prefix: 'p',
    writers: 1,
    pauseMs: 0,
    timeoutMs: 1000,
    signal: stop.signal,
    nowMs: () => nowMs,
    sleep: () => new Promise(resolve => setImmediate(resolve)),
    acknowledged: ({ key, revision }) => acknowledged.push(`${key} ${revision}`),
  });
  return { report, asked, acknowledged };
}

const put = (revision: string): WriteResult => ({ kind: 'answer', body: { header: { revision } } });
const refused: WriteResult = { kind: 'refused', why: 'ECONNREFUSED' };
const unknown: WriteResult = { kind: 'unknown', why: 'no answer within 1000 ms' };

test('the writer puts each key once, rotates through the endpoints, and logs only acknowledged writes', async () => {
  const { report, asked, acknowledged } = await writeAgainst([put('2'), refused, unknown, put('3')]);
  expect(asked).toEqual(['A p/0/000000000', 'B p/0/000000001', 'A p/0/000000002', 'B p/0/000000003']);
  expect(acknowledged).toEqual(['p/0/000000000 2', 'p/0/000000003 3']);
  expect(report).toMatchObject({ acknowledged: 2, refused: 1, unknown: 1, seconds: 0.4 });
});

test('the longest gap between writes includes failures at the start and at the end', async () => {
  const gap = async (...answers: WriteResult[]) => {
    const { report } = await writeAgainst(answers);
    return `${report.longestGapMs} from ${report.longestGapAt.slice(17, 23)}`;
  };
  expect(await gap(put('2'), refused, refused, put('3'))).toBe('300 from 00.100');
  expect(await gap(refused, refused, put('2'), put('3'))).toBe('300 from 00.000');
  expect(await gap(put('2'), put('3'), unknown, unknown)).toBe('200 from 00.200');
});
