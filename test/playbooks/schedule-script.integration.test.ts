// The script that the timer of a schedule runs on a member's host, in a real shell and a temporary folder.
import { createHash, randomBytes } from 'node:crypto';
import { copyFile, mkdir, mkdtemp, readdir, readFile, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { fixturePath } from '../compatibility/releases.ts';

const CLUSTER = { IDENTITY: 'aaaa', CLUSTER_ID: '11', REVISION: '50' };

let folder: string;
let directory: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-schedule-'));
  directory = join(folder, 'snapshots');
  await Promise.all([mkdir(directory), mkdir(join(folder, 'bin'))]);
  await copyFile('playbooks/files/etcd-snapshot', join(folder, 'script'));
  await writeFile(join(folder, 'script.env'), 'etcdctl=etcdctl\n');
  await symlink(resolve('test/playbooks/schedule-script/etcdctl.sh'), join(folder, 'bin/etcdctl'));
  // The script only asks whether an etcd runs.
  await symlink('/bin/true', join(folder, 'bin/pgrep'));
  const database = randomBytes(4096);
  await writeFile(join(folder, 'source'), Buffer.concat([database, createHash('sha256').update(database).digest()]));
});
afterEach(() => rm(folder, { recursive: true }));

/** Puts an old snapshot into the directory, with the text of its `.history` file if it has one. */
async function leave(name: string, history?: string): Promise<string> {
  await writeFile(join(directory, name), 'snapshot');
  await utimes(join(directory, name), 0, 0);
  if (history !== undefined) await writeFile(join(directory, `${name}.history`), history);
  return name;
}

const historyOf = ({ IDENTITY, CLUSTER_ID, REVISION }: typeof CLUSTER) =>
  `identity=${IDENTITY}\ncluster_id=${CLUSTER_ID}\nrevision=${REVISION}\n`;

/** Runs the script with `keep` 1, and returns the snapshots other than the new one. */
async function takeSnapshot(cluster = CLUSTER): Promise<{ readonly older: string[]; readonly stderr: string }> {
  const env = { ...cluster, SNAPSHOT: join(folder, 'source'), PATH: `${join(folder, 'bin')}:/usr/bin:/bin` };
  const { stdout, stderr } = await execa('sh', [join(folder, 'script'), 'etcd', directory, '1'], { env });
  const taken = /(etcd-etcd-\d{14}) is a complete snapshot/.exec(stdout)?.[1];
  const snapshots = (await readdir(directory)).filter(name => /^etcd-etcd-\d{14}$/.test(name));
  expect(snapshots).toContain(taken);
  return { older: snapshots.filter(name => name !== taken), stderr };
}

test('older snapshots of the same history are deleted', async () => {
  await leave('etcd-etcd-20200101000000', historyOf({ ...CLUSTER, REVISION: '10' }));
  await leave('etcd-etcd-20200102000000', historyOf({ ...CLUSTER, REVISION: '20' }));
  expect(await takeSnapshot()).toEqual({ older: [], stderr: '' });
});

test.each([
  ['has another identity', historyOf({ ...CLUSTER, IDENTITY: 'bbbb', REVISION: '10' })],
  ['is of another cluster', historyOf({ ...CLUSTER, CLUSTER_ID: '12', REVISION: '10' })],
  ['has a higher revision', historyOf({ ...CLUSTER, REVISION: '51' })],
  ['cannot be examined', undefined],
])('a snapshot that %s stays, and is named', async (_, history) => {
  const old = await leave('etcd-etcd-20200101000000', history);
  expect(await takeSnapshot()).toEqual({ older: [old], stderr: expect.stringContaining(old) });
});

test('a snapshot from before an empty start stays when the revision has caught up, even without an identity', async () => {
  const unnamed = { ...CLUSTER, IDENTITY: '' };
  const old = await leave('etcd-etcd-20200101000000', historyOf({ ...unnamed, REVISION: '40' }));
  await leave('etcd-etcd-20200102000000', historyOf({ ...unnamed, REVISION: '2' }));
  expect((await takeSnapshot(unnamed)).older).toEqual([old]);
});

test.each([
  ['continues them', {}, 0],
  ['has another identity', { IDENTITY: 'bbbb' }, 2],
])('the `.history` files of 89a3474f are understood if the cluster %s', async (_, change, remaining) => {
  const stored = fixturePath('../later-releases/89a3474f', 'stored/systemd/snapshots');
  let text = '';
  for (const [i, file] of (await readdir(stored)).entries()) {
    text = await readFile(join(stored, file), 'utf8');
    await leave(`etcd-etcd-2020010${i + 1}000000`, text);
  }
  const field = (name: string): string => new RegExp(`^${name}=(.*)`, 'm').exec(text)?.[1] ?? '';
  const cluster = { IDENTITY: field('identity'), CLUSTER_ID: field('cluster_id'), REVISION: '50', ...change };
  expect((await takeSnapshot(cluster)).older).toHaveLength(remaining);
});
