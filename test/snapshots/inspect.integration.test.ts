// `quorate inspect` on the snapshots of a real etcd, compared with what etcdctl reports.
import { copyFile, readFile, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Comparison, Inspection } from '../../src/cli/snapshots/render-contents.ts';
import { UNPACK_SNAPSHOT } from '../../src/host/scripts/snapshots.ts';
import { type Site, site } from '../support/cli.ts';
import { describeOnLab } from '../support/lab.ts';
import { type LoopbackEtcd, startEtcd } from '../support/loopback-etcd.ts';

const SECRET = 'very-secret';
const ODD_KEY = Buffer.from('/odd/\x1b[2J\xff\n', 'latin1');

describeOnLab('inspect', () => {
  let place: Site;
  let etcd: LoopbackEtcd;
  const at = (name: string): string => join(place.folder, name);
  const json = async <T>(...words: string[]): Promise<T> =>
    JSON.parse((await place.quorate('inspect', '--json', ...words)).stdout);
  const putMany = async (count: number, pair: (n: number) => readonly [string, string]) => {
    for (let first = 0; first < count; first += 100)
      await etcd.put(Array.from({ length: Math.min(100, count - first) }, (_, i) => pair(first + i)));
  };
  async function countByEtcdctl(prefix: string): Promise<{ keys: number; bytes: number }> {
    const { kvs }: { kvs: { key: string; value?: string }[] } = JSON.parse(
      await etcd.etcdctl('get', '--prefix', '--write-out=json', prefix),
    );
    const sizes = kvs.map(
      ({ key, value = '' }) => Buffer.byteLength(key, 'base64') + Buffer.byteLength(value, 'base64'),
    );
    return { keys: kvs.length, bytes: sizes.reduce((sum, size) => sum + size, 0) };
  }

  beforeAll(async () => {
    place = await site();
    etcd = await startEtcd(place.folder);
    await putMany(3000, n => [`/app/users/${n}`, SECRET.repeat(100)]);
    await putMany(40, n => [`/app/jobs/${n}`, 'job']);
    await putMany(30, n => [`/registry/secrets/team-${n % 2}/name-${n}`, SECRET]);
    await putMany(5, n => [`/registry/cert-manager.io/clusterissuers/name-${n}`, '{}']);
    await etcd.put([[ODD_KEY, SECRET]]);
    for (let n = 0; n < 8; n += 1) await etcd.put([['/app/large', String(n).repeat(1_200_000)]]);
    await etcd.etcdctl('snapshot', 'save', at('before'));
    await etcd.etcdctl('del', '--prefix', '/app/jobs/3');
    await etcd.put([
      ['/app/users/1', 'other'],
      ['/app/users/2', SECRET.repeat(100)],
      ['/app/new', ''],
    ]);
    await etcd.etcdctl('snapshot', 'save', at('after'));
  }, 300_000);
  afterAll(async () => {
    await etcd[Symbol.asyncDispose]();
    await place.remove();
  });

  test('the figures of `inspect` match those of etcdctl', async () => {
    const found = await json<Inspection>('after');
    expect(found).toMatchObject(await countByEtcdctl(''));
    expect(found.prefixes.map(({ prefix }) => prefix)).toEqual([
      '/app/',
      '/app/users/',
      '/app/jobs/',
      '/registry/',
      '/odd/',
    ]);
    for (const one of found.prefixes) expect(one).toMatchObject(await countByEtcdctl(one.prefix));
    expect(found.resources).toMatchObject([
      { name: 'secrets', ...(await countByEtcdctl('/registry/secrets/')) },
      { name: 'clusterissuers.cert-manager.io', keys: 5 },
    ]);
    expect(found.namespaces.map(({ name, keys }) => `${name} ${keys}`)).toEqual(['team-0 15', 'team-1 15']);
    expect(found.largest[0]).toMatchObject({ key: '/app/large', bytes: 1_200_010 });
    expect(found.mostWritten[0]).toMatchObject({ key: '/app/large', writes: 8, historyBytes: 7 * 1_200_010 });
    const [{ Status }] = JSON.parse(await etcd.etcdctl('endpoint', 'status', '--write-out=json'));
    expect(found).toMatchObject({ revision: Status.header.revision, sizeBytes: Status.dbSize });
  });

  test('`inspect` shows no values, and no key can control the terminal', async () => {
    const { stdout, exitCode } = await place.quorate('inspect', 'after', '--top', '5000');
    expect(exitCode).toBe(0);
    expect(stdout).not.toContain(SECRET);
    expect(stdout).toContain(String.raw`/odd/\x1b[2J\xff\x0a`);
  });

  test('`inspect` lists deleted, new and changed keys, but not one that was rewritten with the same value', async () => {
    const gone = ['3', ...Array.from({ length: 10 }, (_, i) => `3${i}`)].map(n => `/app/jobs/${n}`);
    expect(await json<Comparison>('before', 'after')).toMatchObject({
      gone,
      new: ['/app/new'],
      changed: ['/app/users/1'],
    });
    expect(await json<Comparison>('before', 'after', '--prefix', '/app/n')).toMatchObject({
      gone: [],
      unchangedCount: 0,
    });
  });

  test.each<[string, (path: string) => Promise<unknown>, RegExp]>([
    ['cut', path => truncate(path, 1_000_000), /it has only 1000000 of \d+ bytes/],
    [
      'cut within its checksum',
      async path => writeFile(path, (await readFile(path)).subarray(0, -10)),
      /is not that of a database/,
    ],
    ['empty', path => truncate(path, 0), /it has no header/],
    [
      'flipped',
      async path => writeFile(path, (await readFile(path)).fill(1, 3e6, 3e6 + 1)),
      /does not match its checksum/,
    ],
  ])('`inspect` reports one error for a file that is %s', async (name, damage, why) => {
    await copyFile(at('after'), at(name));
    await damage(at(name));
    const { exitCode, stdout, stderr } = await place.quorate('inspect', name);
    expect([exitCode, stdout, stderr.split('\n').length]).toEqual([4, '', 2]);
    expect(stderr).toMatch(why);
  });

  test.each([
    ['gzip', 'gzip -c after > packed'],
    ['a zip archive with a second file', 'echo state > state; python3 -m zipfile -c packed after state'],
  ])('`inspect` reads a snapshot in %s', async (_, pack) => {
    await execa('sh', ['-ec', pack], { cwd: place.folder });
    const { keys, revision } = await json<Inspection>('after');
    expect(await json<Inspection>('packed', '--scratch-dir', '.')).toMatchObject({ keys, revision, hasChecksum: true });
    await truncate(at('packed'), 5000);
    expect((await place.quorate('inspect', 'packed', '--scratch-dir', '.')).stderr).toMatch(/cannot be unpacked/);
  });

  test('`inspect` does not report a tar archive as a damaged snapshot', async () => {
    await execa('tar', ['-czf', 'after.tgz', 'after'], { cwd: place.folder });
    expect((await place.quorate('inspect', 'after.tgz', '--scratch-dir', '.')).stderr).toMatch(
      /tar archive.*unpack it yourself/s,
    );
  });

  test('unpacking a snapshot stops at the size limit', async () => {
    await execa('sh', ['-ec', 'gzip -c after > large.gz'], { cwd: place.folder });
    const unpacking = execa('sh', ['-c', UNPACK_SNAPSHOT, 'sh', at('large.gz'), at('unpacked'), String(2 ** 20)]);
    await expect(unpacking).rejects.toThrow(/unpacks to more than 1 MiB/);
  });

  test('`inspect` does not count the space that etcd preallocates as free', async () => {
    await writeFile(at('bare'), Buffer.concat([(await readFile(at('after'))).subarray(0, -32), Buffer.alloc(2 ** 24)]));
    const { sizeBytes, freeBytes } = await json<Inspection>('after');
    expect(await json<Inspection>('bare')).toMatchObject({ sizeBytes, freeBytes, hasChecksum: false });
  });

  test('following the advice of `inspect` frees the stated space, and the advice then disappears', async () => {
    const actions = ({ advice }: Inspection) => advice.map(({ action }) => action);
    const full = await json<Inspection>('after');
    expect(actions(full)).toEqual(['delete', 'compact', 'defragment']);
    await etcd.etcdctl('compact', '--physical', String(full.revision));
    await etcd.etcdctl('snapshot', 'save', at('compacted'));
    const compacted = await json<Inspection>('compacted');
    expect(actions(compacted)).toEqual(['delete', 'defragment']);
    expect(compacted.mostWritten[0]).toMatchObject({ writes: 8, historyBytes: 0 });
    await etcd.etcdctl('defrag');
    await etcd.etcdctl('snapshot', 'save', at('defragmented'));
    const small = await json<Inspection>('defragmented');
    expect(actions(small)).toEqual(['delete']);
    expect((compacted.sizeBytes - small.sizeBytes) / compacted.freeBytes).toBeCloseTo(1, 0);
  });
});
