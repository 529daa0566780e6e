// The comparison of two databases, on pairs that a real etcd has written.
import { cp, mkdtemp, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { findMissingWrites, type MissingWrites } from '../../../src/etcd/model/database/compare.ts';
import { type Database, readDatabase } from '../../../src/etcd/model/database/database.ts';
import { programsOfEtcd35 } from '../../support/lab.ts';
import { startEtcd } from '../../support/loopback-etcd.ts';

/** Each state is made from an earlier one: by going on with its data directory, or by a restore of its database. */
interface State {
  readonly from?: string;
  /** The options of `etcdutl snapshot restore`. Each restore gets a token of its own, and so other member IDs. */
  readonly restore?: readonly string[];
  /** Commands of etcdctl. `compact` compacts up to the present revision. */
  readonly commands: readonly string[];
}

const LOCK = ['put quorate/lock x', 'del quorate/lock'];
const BUMP = ['--bump-revision=1000000000', '--mark-compacted'];

const STATES: Record<string, State> = {
  empty: { commands: [] },
  unrelated: { commands: ['put /x 1', 'put /y 1', 'put /z 1', 'put /z 2', 'put /z 3'] },
  original: { commands: ['put /settings 1', 'put /token 1', 'put /lease 1'] },
  locked: { from: 'original', commands: LOCK },
  later: { from: 'original', commands: ['put /a 1', 'put /b 1'] },
  'later and compacted': { from: 'later', commands: ['put /a 2', 'put /b 2', 'put /lease 2', 'compact'] },
  'after a deletion': { from: 'original', commands: ['del /token'] },
  'after a compacted deletion': { from: 'after a deletion', commands: [...LOCK, 'compact'] },
  'with alice': { from: 'original', commands: ['user add alice --no-password'] },
  'with bob': { from: 'original', commands: ['user add bob --no-password'] },
  'without alice again': { from: 'with alice', commands: ['user delete alice'] },
  restored: { from: 'original', restore: [], commands: [] },
  'restored and written': { from: 'original', restore: [], commands: ['put /c 1'] },
  'restored and rewritten': {
    from: 'original',
    restore: [],
    commands: ['put /settings 2', 'put /token 2', 'put /lease 2', 'compact'],
  },
  'restored with carol': { from: 'original', restore: [], commands: ['user add carol --no-password'] },
  bumped: { from: 'original', restore: BUMP, commands: [] },
  'bumped and locked': { from: 'original', restore: BUMP, commands: LOCK },
  'bumped and written': { from: 'original', restore: BUMP, commands: ['put /c 1'] },
};

const some = (count: number, lastKey: string) => ({ kind: 'some', count, lastKey }) as const;
const unknown = (why: string) => ({ kind: 'unknown', why: expect.stringContaining(why) }) as const;
const NONE = { kind: 'none', isOtherHistory: false } as const;

const PAIRS: readonly (readonly [data: string, copy: string, missing: Partial<MissingWrites>])[] = [
  ['empty', 'original', NONE],
  ['original', 'empty', some(3, '/lease')],
  ['original', 'unrelated', { ...some(3, '/lease'), isOtherHistory: true }],
  ['original', 'later', NONE],
  ['later', 'original', { ...some(2, '/b'), isOtherHistory: false }],
  ['locked', 'original', NONE],
  ['later', 'later and compacted', NONE],
  ['after a deletion', 'original', some(1, '/token')],
  ['after a compacted deletion', 'original', unknown('compacted')],
  ['after a compacted deletion', 'restored and written', unknown('compacted')],
  ['after a compacted deletion', 'after a compacted deletion', NONE],
  ['original', 'after a compacted deletion', NONE],
  ['with alice', 'original', some(1, 'user alice')],
  ['with alice', 'with bob', { kind: 'some' }],
  ['with alice', 'restored with carol', some(1, 'user alice')],
  ['restored with carol', 'with alice', some(1, 'user carol')],
  ['restored', 'with alice', unknown('users or roles')],
  ['with alice', 'without alice again', NONE],
  ['without alice again', 'original', NONE],
  ['original', 'restored', NONE],
  ['restored', 'original', NONE],
  ['restored', 'after a deletion', { kind: 'none', isOtherHistory: true }],
  ['later', 'restored and written', { ...some(2, '/b'), isOtherHistory: true }],
  ['restored and written', 'later', { ...some(1, '/c'), isOtherHistory: true }],
  ['original', 'restored and rewritten', unknown('no longer has the revisions')],
  ['bumped', 'original', NONE],
  ['bumped and locked', 'original', NONE],
  ['original', 'bumped', NONE],
  ['later', 'bumped', unknown('no longer has the revisions')],
  ['later', 'bumped and written', unknown('no longer has the revisions')],
  ['bumped and written', 'later', some(1, '/c')],
];

const databases = new Map<string, Database>();
let root = '';

const dataOf = (state: string): string => join(root, state, 'data');
const databaseOf = (state: string): string => join(dataOf(state), 'member/snap/db');

async function make(name: string, { from, restore, commands }: State): Promise<void> {
  const token = `--initial-cluster-token=${name}`;
  if (from !== undefined && restore) {
    const words = ['snapshot', 'restore', databaseOf(from), '--skip-hash-check', `--data-dir=${dataOf(name)}`];
    await execa(join(await programsOfEtcd35(), 'etcdutl'), [...words, token, ...restore]);
  } else if (from !== undefined) await cp(dataOf(from), dataOf(name), { recursive: true });
  await using etcd = await startEtcd(join(root, name), token, '--heartbeat-interval=10', '--election-timeout=100');
  for (const command of commands) {
    const { header } = JSON.parse(await etcd.etcdctl('get', 'any', '--write-out=json'));
    await etcd.etcdctl(...command.replace('compact', `compact --physical ${header.revision}`).split(' '));
  }
}

beforeAll(async () => {
  root = await mkdtemp('/tmp/quorate-test-');
  for (const [name, state] of Object.entries(STATES)) {
    await make(name, state);
    const bytes = await readFile(databaseOf(name));
    databases.set(name, await readDatabase(async (position, length) => bytes.subarray(position, position + length)));
  }
});

afterAll(() => rm(root, { recursive: true }));

test.each(PAIRS)('the writes of "%s" that "%s" lacks', async (data, copy, missing) => {
  expect(await findMissingWrites(databases.get(data), databases.get(copy))).toMatchObject(missing);
});

test('writes that a running etcd has not stored yet are unknown, or do not count as missing from it', async () => {
  const [original, later] = [databases.get('original'), databases.get('later')];
  expect(await findMissingWrites(original, original, { dataRevision: 6 })).toMatchObject(unknown('not stored yet'));
  expect(await findMissingWrites(later, original, { copyRevision: 6 })).toMatchObject(NONE);
});
