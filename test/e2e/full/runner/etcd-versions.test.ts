// The checks before an update, and unusual settings, against a real etcd 3.5 on loopback.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { readCluster } from '../../../../src/etcd/client/read-cluster.ts';
import { dataProblemFor36, flagProblem } from '../../../../src/etcd/client/update-checks.ts';
import { etcdSpace } from '../../../../src/modules/etcd/etcd_space.ts';
import { describeOnLab, programsOfEtcd35 } from '../../../support/lab.ts';
import { localHost } from '../../../support/local-host.ts';

const ADDRESS = '127.0.36.1';
const URL = `http://${ADDRESS}:2379`;

describeOnLab('a real etcd', () => {
  let here: Awaited<ReturnType<typeof localHost>>;
  let bin: string;
  let access: { endpoints: string[]; etcdctl: string };
  beforeAll(async () => {
    bin = await programsOfEtcd35();
    access = { endpoints: [URL], etcdctl: `${bin}/etcdctl` };
    here = await localHost('versions');
  });
  afterAll(() => here.connection.close());

  const etcdctl = (...words) => execa(`${bin}/etcdctl`, [`--endpoints=${URL}`, ...words]);
  const serves = () => vi.waitFor(() => etcdctl('put', 'a', 'b'), { timeout: 60_000, interval: 200 });
  const v2 = (method, key) =>
    execa('curl', ['--noproxy', '*', '-fX', method, '-d', 'value=1', `${URL}/v2/keys/${key}`]);

  async function newData() {
    const dataDir = await mkdtemp(`${tmpdir()}/quorate-versions-`);
    onTestFinished(() => rm(dataDir, { recursive: true, force: true }));
    return { dataDir, walDir: `${dataDir}/member/wal` };
  }

  function etcdArgv({ dataDir }, flags) {
    const peer = `http://${ADDRESS}:2380`;
    const urls = [`--listen-client-urls=${URL}`, `--advertise-client-urls=${URL}`, `--listen-peer-urls=${peer}`];
    const cluster = ['--name=one', `--initial-advertise-peer-urls=${peer}`, `--initial-cluster=one=${peer}`];
    return [`${bin}/etcd`, `--data-dir=${dataDir}`, ...urls, ...cluster, ...flags];
  }

  /** Returns a function that stops etcd. */
  async function start(data, ...flags) {
    const etcd = execa('env', etcdArgv(data, flags), { reject: false });
    const stop = async () => {
      etcd.kill();
      await etcd;
    };
    onTestFinished(stop);
    await serves();
    return stop;
  }

  /** Returns a host that sees no other process, such as the etcd of a test that runs at the same time. */
  async function startAlone(data, ...flags) {
    const apart = ['--pid', '--mount-proc', '--kill-child'];
    const etcd = execa('unshare', [...apart, ...etcdArgv(data, flags)], { reject: false });
    onTestFinished(async () => {
      etcd.kill('SIGKILL');
      await etcd;
    });
    await serves();
    const enter = ['nsenter', `--pid=/proc/${etcd.pid}/ns/pid_for_children`, `--mount=/proc/${etcd.pid}/ns/mnt`];
    return { ...here.host, read: command => here.host.read({ ...command, argv: [...enter, ...command.argv] }) };
  }

  test('v2 data are found in the log and in the snapshot, and the advice removes them', async () => {
    const data = await newData();
    const problem = () => dataProblemFor36(here.host, data, []);
    let stop = await start(data, '--enable-v2');
    expect(await problem()).toBeUndefined();
    await v2('PUT', 'k');
    expect(await problem()).toMatch(/^its write-ahead log has writes of the v2 API/);
    await stop();
    stop = await start(data, '--enable-v2', '--snapshot-count=1');
    await vi.waitFor(async () => expect(await problem()).toMatch(/^it has keys of the v2 API/), { timeout: 60_000 });
    await v2('DELETE', 'k');
    await stop();
    await start(data, '--snapshot-count=1');
    await vi.waitFor(async () => expect(await problem()).toBeUndefined(), { timeout: 60_000 });
  });

  test('dataProblemFor36 finds a member that the data list as removed', async () => {
    const data = await newData();
    await start(data);
    await etcdctl('member', 'add', 'two', '--learner', '--peer-urls=http://127.0.36.2:2380');
    const { members } = (await readCluster(here.host, access)).cluster;
    expect(await dataProblemFor36(here.host, data, members)).toBeUndefined();
    await etcdctl('member', 'remove', members.find(({ role }) => role === 'learner').id);
    await vi.waitFor(
      async () =>
        expect(await dataProblemFor36(here.host, data, members)).toMatch(
          /has http:\/\/127.0.36.2:2380 among the removed/,
        ),
      { timeout: 60_000 },
    );
  });

  test('the check before an update reports missing data as unchecked', async () => {
    expect(await dataProblemFor36(here.host, await newData(), [])).toMatch(
      /^its data cannot be checked for 3.6: cannot read/,
    );
  });

  test.each([
    ['name', 'one', undefined],
    ['debug', 'true', expect.stringContaining('not defined: -debug. First remove or correct --debug in')],
    ['snapshot-count', 'many', expect.stringContaining('correct --snapshot-count in')],
  ])('flagProblem agrees with etcd about --%s=%s', async (name, value, expected) => {
    expect(await flagProblem(here.host, `${bin}/etcd`, { flags: new Map([[name, { value }]]) })).toEqual(expected);
  });

  test('etcd_space reports a member without a quota', async () => {
    await start(await newData(), '--quota-backend-bytes=-1');
    expect(await etcdSpace.observe(here.host, access)).toMatchObject({
      percent: 0,
      summary: 'one 0 MiB without a quota',
    });
  });

  test('etcd_space reads the quota of a member whose client URL serves no metrics', async () => {
    const host = await startAlone(
      await newData(),
      `--listen-client-http-urls=http://${ADDRESS}:2381`,
      `--quota-backend-bytes=${2 ** 26}`,
    );
    expect(await etcdSpace.observe(host, access)).toMatchObject({ summary: 'one 0 MiB of 64 MiB' });
  });
});
