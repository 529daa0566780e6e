import { describe, expect, test } from 'vitest';
import { locate } from '../../../src/etcd/guards/locate.ts';
import { MODULE_ENVIRONMENT } from '../../../src/host/read-command.ts';
import { bcmCluster } from '../../../src/platforms/bcm/cluster.ts';
import { scriptedHost } from '../../../src/sdk/testing/scripted-host.ts';
import { SETTINGS_COMMAND, settingsPrinted } from '../../support/settings-printed.ts';

const [first, second] = [bcmCluster('kube-default'), bcmCluster('second', 'etcd_second')];
const stop = (hosts, access = {}) => ({ kind: 'service', effect: 'stop', hosts, together: true, access });
const etcdWith = (...flags) => ({ [SETTINGS_COMMAND]: settingsPrinted({ flags }) });
const noEtcd = { [SETTINGS_COMMAND]: settingsPrinted({}) };
const secondModule = {
  [`bash -lc ${MODULE_ENVIRONMENT} bash etcd/second`]:
    'ETCDCTL_ENDPOINTS=https://a:2379\0QUORATE_ETCDCTL=/cm/etcdctl\0',
};

function located(risk, answers, on = 'headnode') {
  const others = Object.fromEntries(Object.entries(answers).map(([name, ofHost]) => [name, { answers: ofHost }]));
  const hosts = { headnode: {}, node001: {}, ...others };
  const { host } = scriptedHost({
    name: '',
    params: {},
    hosts,
    groups: { etcd: ['node001'], etcd_second: ['node004'] },
    expect: {},
  });
  return locate(risk, { ...host.peer(on), clusters: [first, second] });
}

describe('the cluster of a change', () => {
  test.each([[{}], [first.access]])(
    'is the cluster of the affected host, whatever the task names: %j',
    async access => {
      expect(await located(stop(['node004'], access), { node004: secondModule })).toEqual([
        stop(['node004'], second.access),
      ]);
    },
  );

  test('is determined for each host if the hosts belong to several clusters', async () => {
    expect(await located(stop(['node001', 'node004']), { node004: secondModule })).toEqual([
      stop(['node001'], first.access),
      stop(['node004'], second.access),
    ]);
  });

  test('of etcdctl without endpoints is that of the host on which it runs', async () => {
    const removal = { kind: 'membership', change: 'remove', member: { id: 'a' }, access: {} };
    expect(await located(removal, { node004: secondModule }, 'node004')).toEqual([
      { ...removal, access: second.access },
    ]);
  });

  test('is read through the settings of an etcd that the inventory does not know', async () => {
    const flags = ['--advertise-client-urls=https://e:2379', '--cert-file=/c', '--key-file=/k', '--trusted-ca-file=/a'];
    const [risk] = await located(stop(['node005']), { node005: etcdWith(...flags) });
    expect(risk.access).toEqual({
      ...{ endpoints: ['https://e:2379'], via: ['node005'], cacert: '/a', cert: '/c', key: '/k' },
      etcdctl: '/cm/local/apps/etcd/current/bin/etcdctl',
    });
  });

  test("is the run's own for a host without etcd, even in a group that looks like that of a cluster", async () => {
    expect(await located(stop(['node004']), { node004: noEtcd })).toEqual([stop(['node004'], first.access)]);
  });
});

describe('a folder that looks like the data of a member', () => {
  const wipe = path => ({ ...stop(['node001'], first.access), effect: 'wipe', path });
  const resolving = (path, real, ...flags) => ({
    node001: {
      ...etcdWith('--data-dir=/data/etcd', '--wal-dir=/wal', ...flags),
      [`readlink -m -- ${path} /data/etcd /wal`]: `${real}\n/disk/etcd\n/wal\n`,
    },
  });

  test('is no risk if etcd keeps its data elsewhere', async () => {
    expect(await located(wipe('/var/tmp/drill'), resolving('/var/tmp/drill', '/var/tmp/drill'))).toEqual([]);
  });

  test.each([
    ['the data directory', '/data/etcd', '/disk/etcd'],
    ['a folder around it', '/data', '/data'],
    ['the place that it links to', '/disk/etcd/member', '/disk/etcd/member'],
    ['a link to it', '/var/tmp/link', '/disk/etcd'],
    ['the folder of the log', '/wal', '/wal'],
  ])('is guarded if it is %s', async (_, path, real) => {
    expect(await located(wipe(path), resolving(path, real))).toEqual([wipe(path)]);
  });

  test('is guarded if the host does not report where etcd keeps its data', async () => {
    expect(await located(wipe('/var/tmp/drill'), { node001: noEtcd })).toEqual([wipe('/var/tmp/drill')]);
  });
});
