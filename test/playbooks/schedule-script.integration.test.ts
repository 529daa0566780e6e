// The script that the timer of a schedule runs on a member's host, in a real shell and a temporary folder.

import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import {
  chmod,
  copyFile,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  rm,
  statfs,
  symlink,
  utimes,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { CHECK_ROOM } from '../../src/host/scripts/snapshots.ts';
import { fixturePath } from '../compatibility/fixtures.ts';
import { SYSTEM_PATH } from '../support/system-path.ts';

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

function runScript(
  variables: Readonly<Record<string, string>> = {},
  wrapper: readonly string[] = [],
  script = 'script',
) {
  const env = {
    ...CLUSTER,
    ...variables,
    SNAPSHOT: join(folder, 'source'),
    PATH: `${join(folder, 'bin')}:${SYSTEM_PATH}`,
  };
  const [program = '', ...words] = [...wrapper, 'sh', join(folder, script), 'etcd', directory, '1'];
  return execa(program, words, { env, reject: false });
}

/** Runs the script with `keep` 1, and returns the snapshots other than the new one. */
async function takeSnapshot(cluster = CLUSTER): Promise<{ readonly older: string[]; readonly stderr: string }> {
  const { stdout, stderr, exitCode } = await runScript(cluster);
  expect(exitCode, stderr).toBe(0);
  const taken = /(etcd-etcd-\d{14}) is a complete snapshot/.exec(stdout)?.[1];
  const snapshots = (await readdir(directory)).filter(name => /^etcd-etcd-\d{14}$/.test(name));
  expect(snapshots).toContain(taken);
  return { older: snapshots.filter(name => name !== taken), stderr };
}

test("the schedule's script deletes older snapshots of the same history", async () => {
  await leave('etcd-etcd-20200101000000', historyOf({ ...CLUSTER, REVISION: '10' }));
  await leave('etcd-etcd-20200102000000', historyOf({ ...CLUSTER, REVISION: '20' }));
  expect(await takeSnapshot()).toEqual({ older: [], stderr: '' });
});

test.each([
  ['has another identity', historyOf({ ...CLUSTER, IDENTITY: 'bbbb', REVISION: '10' })],
  ['is of another cluster', historyOf({ ...CLUSTER, CLUSTER_ID: '12', REVISION: '10' })],
  ['has a higher revision', historyOf({ ...CLUSTER, REVISION: '51' })],
  ['cannot be examined', undefined],
])('the script keeps and names a snapshot that %s', async (_, history) => {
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
])('the `.history` files of a release are understood if the cluster %s', async (_, change, remaining) => {
  const stored = fixturePath('stored/history');
  let text = '';
  for (const [i, file] of (await readdir(stored)).entries()) {
    text = await readFile(join(stored, file), 'utf8');
    await leave(`etcd-etcd-2020010${i + 1}000000`, text);
  }
  const field = (name: string): string => new RegExp(`^${name}=(.*)`, 'm').exec(text)?.[1] ?? '';
  const cluster = { IDENTITY: field('identity'), CLUSTER_ID: field('cluster_id'), REVISION: '50', ...change };
  expect((await takeSnapshot(cluster)).older).toHaveLength(remaining);
});

/** Starts a program that is called etcd, with a file open in the folder, and waits until it runs. */
async function startNamesake(...wrapper: string[]): Promise<void> {
  const app = join(folder, 'app');
  await mkdir(app);
  await copyFile('/bin/sh', join(app, 'etcd'));
  await symlink(resolve('test/playbooks/schedule-script/etcdctl.sh'), join(app, 'etcdctl'));
  await chmod(folder, 0o755);
  const [program = '', ...words] = [
    ...wrapper,
    join(app, 'etcd'),
    '-c',
    'exec 3< "$0"; echo ready; read line',
    join(folder, 'source'),
  ];
  const running = execa(program, words, { reject: false });
  onTestFinished(() => void running.kill());
  await once(running.stdout, 'data');
}

test('the script fails if the member does not answer', async () => {
  const { exitCode, stderr } = await runScript({ CLUSTER_ID: '' });
  expect([exitCode, stderr, await readdir(directory)]).toEqual([1, expect.stringContaining('does not answer'), []]);
});

test.each([
  ['this cluster', '11', 'another member has just taken'],
  ['another cluster of the same name', '12', 'is a complete snapshot'],
])('the script checks the cluster of a fresh snapshot that another host took of %s', async (_, id, said) => {
  const fresh = await leave('etcd-etcd-20200101000000', `${historyOf({ ...CLUSTER, CLUSTER_ID: id })}host=elsewhere\n`);
  await utimes(join(directory, fresh), new Date(), new Date());
  expect(await runScript()).toMatchObject({ exitCode: 0, stdout: expect.stringContaining(said) });
});

test("a cluster's snapshots are pruned although those of another one lie between them", async () => {
  await leave('etcd-etcd-20200101000000', historyOf({ ...CLUSTER, REVISION: '10' }));
  const foreign = await leave('etcd-etcd-20200102000000', historyOf({ ...CLUSTER, CLUSTER_ID: '12' }));
  expect((await takeSnapshot()).older).toEqual([foreign]);
});

test('no snapshot takes the room that etcd needs on its disk, and the last good one stays', async () => {
  const old = await leave('etcd-etcd-20200101000000', historyOf({ ...CLUSTER, REVISION: '10' }));
  const { bavail, bsize } = await statfs(directory);
  const DB_SIZE = String(Math.round(0.6 * bavail * bsize));
  await startNamesake();
  const { exitCode, stderr } = await runScript({ DB_SIZE });
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining('there is no room for a snapshot')]);
  expect((await readdir(directory)).filter(name => /\d$/.test(name))).toEqual([old]);
});

describe.skipIf(process.getuid?.() !== 0)('as root, on a small disk on which no etcd can be seen', () => {
  const SCRIPTS = {
    "the schedule's script": 'sh "$1/script" etcd "$1/snapshots" 1',
    'a run': `${CHECK_ROOM} check_room "$1/snapshots" 4096`,
  };

  describe.each(Object.entries(SCRIPTS))('%s', (_, script) => {
    test.each([
      ['uses a local one', 'backups', 0],
      ['keeps the room for an etcd on the server that exports it', 'headnode:/cm/shared', 1],
    ])('%s', async (_, device, exitCode) => {
      const mounted = `mount -t tmpfs -o size=50m ${device} "$1/snapshots" || exit 2\n${script}`;
      const env = { ...CLUSTER, SNAPSHOT: join(folder, 'source'), PATH: `${join(folder, 'bin')}:${SYSTEM_PATH}` };
      const out = await execa('unshare', ['--mount', 'sh', '-c', mounted, 'sh', folder], { env, reject: false });
      expect([out.exitCode, out.stderr.includes('there is no room')]).toEqual([exitCode, exitCode === 1]);
    });
  });
});

describe.skipIf(process.getuid?.() !== 0)("as root, when the host's etcdctl is gone", () => {
  /** Runs a command in a network of this test. The script would take the real etcd of another test for the member. */
  let onHost: readonly string[];

  beforeEach(async () => {
    const holder = execa('unshare', ['--net', 'sh', '-c', 'echo ready; read line'], { reject: false });
    onTestFinished(() => void holder.kill());
    await once(holder.stdout, 'data');
    onHost = ['nsenter', `--net=/proc/${holder.pid}/ns/net`];
    await writeFile(join(folder, 'key'), 'key', { mode: 0o600 });
    await writeFile(join(folder, 'script.env'), `etcdctl=/gone/etcdctl\nexport ETCDCTL_KEY=${join(folder, 'key')}\n`);
  });

  test("the script uses the etcdctl beside the member's binary", async () => {
    await startNamesake(...onHost);
    expect((await runScript({}, onHost)).exitCode).toBe(0);
  });

  test.each([
    ['has a network of its own', ['unshare', '--net']],
    ['may not read the key', ['setpriv', '--reuid', '1001']],
    [
      "does not see the host's key",
      ['unshare', '--mount', 'sh', '-c', 'mount --bind /dev/null "$(dirname "$1")/../key" && exec "$@"', 'sh'],
    ],
  ])('the script does not use the etcdctl beside an etcd that %s', async (_, wrapper) => {
    await startNamesake(...onHost, ...wrapper);
    expect(await runScript({}, onHost)).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('no etcdctl beside'),
    });
  });
});

test.each([
  ['succeeds', '/bin/true', 0],
  ['fails', '/bin/false', 1],
])('a trial whose command %s prunes nothing, and leaves no file', async (_, command, exitCode) => {
  await leave('etcd-etcd-20200101000000', historyOf({ ...CLUSTER, REVISION: '10' }));
  const before = await readdir(directory);
  for (const suffix of ['', '.env'])
    await copyFile(join(folder, `script${suffix}`), join(folder, `script.trial${suffix}`));
  await writeFile(join(folder, 'script.trial.command'), `${command}\n`);
  expect(await runScript({}, [], 'script.trial')).toMatchObject({
    exitCode,
    stdout: expect.stringContaining('complete'),
  });
  expect(await readdir(directory)).toEqual(before);
});
