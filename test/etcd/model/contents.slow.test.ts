// The reader of whole databases, on damaged files and against a plain model of the keys.

import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readContents } from '../../../src/etcd/model/contents/contents.ts';
import { keyText, objectPlaceOf } from '../../../src/etcd/model/contents/key-names.ts';
import { KeyTable } from '../../../src/etcd/model/contents/key-table.ts';
import type { DatabaseFile } from '../../../src/etcd/model/contents/scan.ts';
import { scanBucket } from '../../../src/etcd/model/contents/scan.ts';
import { openBolt } from '../../../src/etcd/model/database/bolt.ts';
import { pagesOf } from '../../../src/memory-cluster/commands/bolt.ts';
import { EMPTY_DATABASE } from '../../../src/memory-cluster/database.ts';
import { unlessInUse } from '../../../src/snapshots/inspect/in-use.ts';
import { exhaustive } from '../../support/sweeps.ts';

/** A database of etcd 3.5 with a tree of three levels, overflow pages, history and deletions. */
const REAL = gunzipSync(readFileSync(new URL('tree.db.gz', import.meta.url)));
const PAGE_BYTES = 4096;
const ALL = { prefix: '', top: 10 };

/** Counts the bytes that are read, so that a loop fails the test instead of hanging it. */
function fileOf(bytes: Buffer): DatabaseFile {
  let readBytes = 0;
  return {
    sizeBytes: bytes.length,
    skipBytes: 0,
    async readAt(position, length) {
      readBytes += length;
      if (readBytes > 4 * REAL.length) throw new Error('the reader does not end');
      return bytes.subarray(position, position + length);
    },
  };
}

const outcomeOf = (bytes: Buffer): Promise<unknown> =>
  readContents(fileOf(bytes), ALL).then(
    () => 'read',
    error => (error instanceof RangeError ? 'refused' : error),
  );

test('an intact database file is read completely', async () => {
  expect(await readContents(fileOf(REAL), ALL)).toMatchObject({ keys: 447, revision: 14 });
});

test('the database reader rejects or overlooks damage anywhere, but never crashes or loops', async () => {
  const pageCount = Math.floor(REAL.length / PAGE_BYTES);
  const page = fc.oneof(fc.nat(1), fc.nat(pageCount - 1));
  // Most of the structure is at the beginning of a page.
  const offset = fc.oneof(fc.nat(80), fc.nat(PAGE_BYTES - 4));
  const word = fc.oneof(fc.nat(pageCount), fc.nat(2 ** 32 - 1), fc.constant(2 ** 32 - 1));
  const outcomes = new Set<unknown>();
  await fc.assert(
    fc.property(fc.array(fc.tuple(page, offset, word), { minLength: 1, maxLength: 8 }), async edits => {
      const bytes = Buffer.from(REAL);
      for (const [id, at, value] of edits) bytes.writeUInt32LE(value, id * PAGE_BYTES + at);
      const outcome = await outcomeOf(bytes);
      outcomes.add(outcome);
      expect(outcome).toBeOneOf(['read', 'refused']);
    }),
    { numRuns: exhaustive ? 1000 : 100 },
  );
  expect(outcomes.size).toBe(2);
});

test('the database reader rejects a file that is truncated anywhere in its pages', async () => {
  const usedBytes = Number(REAL.readBigUInt64LE(56)) * PAGE_BYTES;
  await fc.assert(
    fc.property(fc.nat(usedBytes - 1), async length => {
      expect(await outcomeOf(REAL.subarray(0, length))).toBe('refused');
    }),
  );
});

test('the database reader rejects a branch page that points back to itself', async () => {
  const bytes = Buffer.from(REAL);
  for (let at = 0; at + PAGE_BYTES <= bytes.length; at += PAGE_BYTES)
    if (bytes.readUInt16LE(at + 8) === 1) bytes.writeUInt32LE(at / PAGE_BYTES, at + 24);
  await expect(readContents(fileOf(bytes), ALL)).rejects.toThrow(/is used twice/);
});

test('the table of keys finds the last change of each key, in any order of the changes', async () => {
  const change = fc.record({ name: fc.nat(2000), size: fc.nat(5), isDeletion: fc.boolean(), order: fc.nat() });
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 3000, size: 'max' }), drawn => {
      const changes = drawn.map(({ name, size, isDeletion, order }, i) => ({
        ...{ key: Buffer.from(`key-${name}`), value: Buffer.alloc(isDeletion ? 0 : size), isDeletion, order },
        ...{ revision: 1 + (i >> 2), subRevision: i % 4, version: 1, hasLease: false },
      }));
      const table = new KeyTable();
      for (const { key, value, ...one } of changes.toSorted((a, b) => a.order - b.order)) {
        const page = Buffer.concat([value, key]);
        table.add({ ...one, page, valueAt: 0, valueBytes: value.length, keyAt: value.length, keyBytes: key.length });
      }
      const sizes = changes.map(({ key, value, isDeletion }) => [`${key}`, isDeletion ? 0 : key.length + value.length]);
      expect(Object.fromEntries([...table].map(({ key, bytes }) => [key, bytes]))).toEqual(Object.fromEntries(sizes));
    }),
    { numRuns: 20 },
  );
});

test.each([
  ['/registry/pods/shop/web', 'pods', 'shop'],
  ['/registry/minions/node001', 'nodes', ''],
  ['/registry/services/specs/shop/web', 'services', 'shop'],
  ['/registry/services/endpoints/shop/web', 'endpoints', 'shop'],
  ['/registry/cert-manager.io/certificates/shop/web', 'certificates.cert-manager.io', 'shop'],
  [
    '/registry/apiextensions.k8s.io/customresourcedefinitions/a.b.c',
    'customresourcedefinitions.apiextensions.k8s.io',
    '',
  ],
])('the key %s belongs to the Kubernetes resource %s', (key, resource, namespace) => {
  expect(objectPlaceOf(key)).toEqual({ resource, namespace });
});

test('different keys are never displayed as the same string', () => {
  const keys = ['a\n', 'a\\x0a', 'a\xff', 'a\\xff', Buffer.from('aÿ').toString('latin1')];
  expect(keys.map(keyText)).toEqual(['a\\x0a', 'a\\x5cx0a', 'a\\xff', 'a\\x5cxff', 'aÿ']);
});

/** A database with these keys and values. */
function databaseOf(pairs: readonly (readonly [string, string])[], roles: readonly string[] = []): DatabaseFile {
  const entries = pairs.map(
    ([key, value], i) =>
      [key, { value, revision: i + 2, createRevision: i + 2, version: 1, lease: undefined }] as const,
  );
  const bytes = pagesOf({ ...EMPTY_DATABASE, revision: pairs.length + 1, keys: new Map(entries), roles });
  return {
    sizeBytes: bytes.length,
    skipBytes: 0,
    readAt: async (position, length) => bytes.subarray(position, position + length),
  };
}

const many = (count: number, keyOf: (n: number) => string, value = 'x') =>
  Array.from({ length: count }, (_, n) => [keyOf(n), value] as const);

test.each(['', '/tenants/'])(
  'the largest of very many prefixes below %j is listed, and the list says that it is short',
  async start => {
    const large = many(900, n => `${start}large/logs/${n}`, 'x'.repeat(200));
    const file = databaseOf([...large.slice(0, 100), ...many(1100, n => `${start}t${n}/name`), ...large.slice(100)]);
    const { prefixes, shortened } = await readContents(file, { prefix: '', top: 3 });
    expect(prefixes).toContainEqual(expect.objectContaining({ prefix: `${start}large/logs/`, keys: 900 }));
    expect(shortened).toEqual(['prefixes']);
  },
);

test.each([
  ['default', 'k8s\0\n\x0f\n\x02v1\x12\tNamespace', ['widgets.example.com', 'namespaces']],
  ['kube-system', 'k8s:enc:aescbc:v1:key:', ['widgets.example.com', 'namespaces']],
  ['shop', '{"kind":"Namespace"}', []],
])(
  'under a custom Kubernetes prefix, the namespace %s with the value %j makes readContents list %j',
  async (name, value, resources) => {
    const file = databaseOf([
      [`/k8s/one/namespaces/${name}`, value],
      ['/k8s/one/example.com/widgets/shop/blue', '{}'.repeat(50)],
    ]);
    expect((await readContents(file, ALL)).resources.map(one => one.name)).toEqual(resources);
  },
);

test('a page of more than 64 MiB is read', async () => {
  const file = databaseOf([['a', 'b']], ['x'.repeat(2 ** 25)]);
  expect(await (await (await openBolt(file.readAt))('authRoles')).entries()).toHaveLength(1);
});

test('all entries of a bucket are read, however deep its tree is', async () => {
  let count = 0;
  await scanBucket(fileOf(REAL), 'key', () => {
    count += 1;
  });
  expect(await (await (await openBolt(fileOf(REAL).readAt))('key')).entries()).toHaveLength(count);
});

test.each([0, 1])('the database reader uses the other header page if the header %i is torn', async page => {
  const bytes = Buffer.from(REAL).fill(0xff, page * PAGE_BYTES + 32, page * PAGE_BYTES + 72);
  expect(await readContents(fileOf(bytes), ALL)).toMatchObject({ keys: 447 });
});

test('a database that is written while it is read is reported as changing, not as damaged', async () => {
  const bytes = Buffer.from(REAL.subarray(0, -32));
  const reading = unlessInUse(fileOf(bytes), { name: 'db', hasChecksum: false }, async () => {
    pagesOf(EMPTY_DATABASE).copy(bytes);
    throw new RangeError('a page is damaged');
  });
  await expect(reading).rejects.toThrow(/db is being written by a running etcd/);
});
