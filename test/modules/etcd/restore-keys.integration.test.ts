// Restores keys into a real etcd on loopback.
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import type { Host } from '../../../src/core/host.ts';
import type { Connection } from '../../../src/core/transport.ts';
import { etcdRestoreKeys } from '../../../src/modules/etcd/keys/etcd_restore_keys.ts';
import { etcdRestoreKeysPlan } from '../../../src/modules/etcd/keys/etcd_restore_keys_plan.ts';
import { fieldOf } from '../../../src/platforms/kubernetes/manifest.ts';
import { describeOnLab } from '../../support/lab.ts';
import { localHost } from '../../support/local-host.ts';
import { type LoopbackEtcd, startEtcd } from '../../support/loopback-etcd.ts';

const EVERY_BYTE = Buffer.from(Array.from({ length: 256 }, (_, i) => i));
const AWKWARD = [
  [Buffer.concat([Buffer.from('/odd/'), EVERY_BYTE]), EVERY_BYTE],
  ['/odd/empty', ''],
  ['/odd/flag', '--lease=1'],
  ['/odd/") = "0', 'two\n\nparagraphs "quoted" \\'],
  ['/odd/ünï', 'x'.repeat(1_400_000)],
] as const;

describeOnLab('restore-keys', () => {
  let folder: string;
  let etcd: LoopbackEtcd;
  let host: Host;
  let connection: Connection;

  const valuesBelow = async (prefix: string): Promise<unknown> => {
    const { kvs = [] } = JSON.parse(await etcd.etcdctl('get', '--prefix', '--write-out=json', '--', prefix));
    return kvs.map(({ key, value }: Record<string, string>) => [key, value]);
  };
  const paramsFor = (prefix: string, overwrite: boolean) => ({
    ...{ snapshot: 'snapshot', directory: folder, offsite_key: '', scratch_dir: folder },
    ...{ prefix, overwrite },
  });
  const save = () => etcd.etcdctl('snapshot', 'save', join(folder, 'snapshot'));

  /** Makes the plan, and returns it with a function that carries it out. */
  async function plan(prefix: string, overwrite = false) {
    const planned = await etcdRestoreKeysPlan.apply(host, paramsFor(prefix, overwrite));
    const fromPlan = { sha256: fieldOf(planned, 'sha256'), revision: fieldOf(planned, 'revision') };
    return { planned, apply: () => etcdRestoreKeys.apply(host, { ...paramsFor(prefix, overwrite), ...fromPlan }) };
  }

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'quorate-keys-'));
    etcd = await startEtcd(folder, '--max-txn-ops=100', '--quota-backend-bytes=30000000');
    const local = await localHost(basename(folder));
    const access = { endpoints: [etcd.url], etcdctl: join(etcd.programs, 'etcdctl') };
    host = { ...local.host, cluster: { ...local.host.cluster, access } };
    connection = local.connection;
  }, 300_000);
  beforeEach(() => etcd.etcdctl('del', '', '--from-key'));
  afterAll(async () => {
    await connection.close();
    await etcd[Symbol.asyncDispose]();
    await rm(folder, { recursive: true });
  });

  test('keys and values come back byte for byte', async () => {
    await etcd.put(AWKWARD);
    const before = await valuesBelow('/odd/');
    await save();
    await etcd.etcdctl('del', '--prefix', '/odd/');
    expect(await (await plan('/odd/')).apply()).toMatchObject({ restored_count: AWKWARD.length });
    expect(await valuesBelow('/odd/')).toEqual(before);
    expect((await plan('/odd/', true)).planned).toMatchObject({ create_count: 0, overwrite_count: 0 });
  });

  test('keys that exist, had a lease, were deleted before the snapshot or belong to quorate are not restored', async () => {
    const [, lease] = (await etcd.etcdctl('lease', 'grant', '600')).split(' ');
    await etcd.etcdctl('put', `--lease=${lease}`, 'q/leased', 'old');
    await etcd.put(['q/gone', 'q/exists', 'q/deleted', 'quorate/identity'].map(key => [key, 'old']));
    await etcd.etcdctl('del', 'q/deleted');
    await save();
    await etcd.etcdctl('del', '--prefix', 'q');
    await etcd.put([['q/exists', 'new']]);
    const { planned, apply } = await plan('q');
    const reasons = [/1 that exist/, /1 that had a lease/, /1 of quorate's own/].map(why => expect.stringMatching(why));
    expect(planned).toMatchObject({ summary: ['create q/gone', ...reasons] });
    await apply();
    expect((await etcd.etcdctl('get', '--prefix', 'q')).split('\n')).toEqual(['q/exists', 'new', 'q/gone', 'old']);
  });

  test('no write after the plan is overwritten, even while the keys are being put, or by a second attempt', async () => {
    const keys = Array.from({ length: 300 }, (_, n) => `-app/${String(n).padStart(3, '0')}`);
    const putAll = async (some: readonly string[], value: string) => {
      for (let n = 0; n < some.length; n += 100) await etcd.put(some.slice(n, n + 100).map(key => [key, value]));
    };
    await putAll(keys, 'old');
    await save();
    await etcd.etcdctl('del', '--prefix', '--', '-app/2');
    await putAll(keys.slice(0, 10), 'wrong');
    const { planned, apply } = await plan('-app/', true);
    expect(planned).toMatchObject({ create_count: 100, overwrite_count: 10 });
    await putAll(['-app/001', '-app/100', '-app/200'], 'later');
    await etcd.etcdctl('del', '--', '-app/002');
    const { run } = host;
    host.run = async (argv, options) => {
      host.run = run;
      await putAll(['-app/003', '-app/250'], 'later');
      return await run(argv, options);
    };
    const outcome = { restored_count: 105, kept: ['-app/001', '-app/002', '-app/003', '-app/200', '-app/250'] };
    expect(await apply()).toMatchObject(outcome);
    expect(await apply()).toMatchObject({ restored_count: 105, kept_count: 5 });
    const values = (await etcd.etcdctl('get', '--prefix', '--print-value-only', '--', '-app/')).split('\n');
    expect([values.length, values.filter(value => value === 'later').length]).toEqual([299, 5]);
  });

  test.each([
    ['/registry/pods/shop/web', 'any', '/'],
    ['/kubernetes.io/pods/shop/web', 'k8s\0object', '/kubernetes.io/'],
  ])('%s is refused as an object of Kubernetes', async (key, value, prefix) => {
    await etcd.put([[key, value]]);
    await save();
    await expect(plan(prefix)).rejects.toMatchObject({ hint: expect.stringContaining('export-objects') });
  });

  test('a custom resource is refused under any prefix of Kubernetes', async () => {
    await etcd.put([
      ['/k8s/namespaces/kube-system', 'k8s:enc:aescbc:v1:key:'],
      ['/k8s/example.com/widgets/shop/blue', '{}'],
    ]);
    await save();
    await expect(plan('/k8s/example.com/')).rejects.toMatchObject({ hint: expect.stringContaining('export-objects') });
  });

  test('values that etcdctl or etcd would not accept are named, and the others come back', async () => {
    await mkdir(join(folder, 'generous'));
    await using generous = await startEtcd(join(folder, 'generous'), '--max-request-bytes=10485760');
    await generous.put([
      ['/app/a', 'x'.repeat(3_000_000)],
      ['/app/b', 'x'.repeat(1_800_000)],
      ['/app/c', 'x'],
    ]);
    await generous.etcdctl('snapshot', 'save', join(folder, 'snapshot'));
    const { planned, apply } = await plan('/app/');
    expect(planned).toMatchObject({
      about: [expect.stringContaining('has 3 keys at revision 2')],
      summary: expect.arrayContaining([expect.stringContaining('cannot write /app/a (3.0 MB)')]),
    });
    await expect(apply()).rejects.toThrow(/1 key is restored.*: \/app\/a \(3.0 MB\), \/app\/b/);
    expect(await etcd.etcdctl('get', '--prefix', '/app/')).toBe('/app/c\nx');
  });

  test('large values are compared in short pages, and keys that would exceed the quota are refused', async () => {
    for (let n = 0; n < 13; n += 1) await etcd.put([[`/large/${n}`, 'x'.repeat(1_000_000)]]);
    await save();
    expect((await plan('/large/', true)).planned).toMatchObject({ create_count: 0, overwrite_count: 0 });
    await etcd.etcdctl('del', '--prefix', '/large/');
    await expect(plan('/large/')).rejects.toThrow(
      /the keys need up to 26 MB, and default uses \d+ MB of its quota of 30 MB/,
    );
    expect(await valuesBelow('/large/')).toEqual([]);
  });
});
