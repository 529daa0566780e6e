// The guard of the last copy on hosts that give less evidence than Debian does, and without an earlier record.
import { describe, expect, test } from 'vitest';
import { leadingServer } from '../../src/memory-cluster/by-hand.ts';
import { type ClusterOptions, type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import type { MissingEvidence } from '../../src/memory-cluster/machine.ts';
import { setLogin, startEtcd } from '../support/cluster-events.ts';
import { acceptOn } from '../support/memory-cluster/record.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { statusOn } from '../support/memory-cluster/status.ts';
import { memoryStage } from '../support/stage/memory-stage.ts';
import { compact, foundAgain, OTHERS, put, restoreByHand, snapshotOf, stopFirst } from './lost-majority.ts';
import { errorsIn, followAdvice } from './operator.ts';

const RHEL_7: readonly MissingEvidence[] = ['creation-times', 'lasting-journal'];
const ONLY_CONTENTS: readonly MissingEvidence[] = [...RHEL_7, 'first-segment'];

async function clusterWithout(
  lacks: readonly MissingEvidence[],
  options: Partial<ClusterOptions> = {},
): Promise<MemoryCluster> {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd', ...options });
  for (const machine of cluster.machines) for (const lack of lacks) machine.lacks.add(lack);
  // kubeadm adds members one by one. Only those that an earlier restore has made get the same IDs from the next.
  if (options.platform === 'kubeadm') {
    ['node001', ...OTHERS].forEach(snapshotOf(cluster));
    startEtcd(cluster, 'node001', ...OTHERS);
  }
  put(cluster, 'a', 'b', 'lease');
  await cluster.pass(60);
  return cluster;
}

async function expectRefusals(cluster: MemoryCluster): Promise<void> {
  for (const playbook of ['start-member', 'remove-member']) {
    const { error } = await runOn(cluster, playbook, { node: 'node001' });
    expect(error?.message).toContain('node001 may have the only copy');
  }
}

async function expectProtected(cluster: MemoryCluster): Promise<void> {
  await expectRefusals(cluster);
  expect((await statusOn(cluster)).advice.command).toContain('snapshot-without-quorum -e node=node001');
}

describe.each([
  ['without times of creation or a lasting journal', RHEL_7],
  ['where only the contents of the data are left to compare', ONLY_CONTENTS],
])('%s', (_, lacks) => {
  test.each(['bcm', 'systemd', 'local'])(
    'the last copy is protected from a cluster that has overtaken it, under %s',
    async platform => {
      const cluster = await clusterWithout(lacks, { platform });
      await foundAgain(cluster);
      put(cluster, 'v', 'w', 'x', 'y', 'z');
      await expectProtected(cluster);
    },
  );

  test('the last copy is protected from a cluster that is still empty', async () => {
    const cluster = await clusterWithout(lacks);
    await foundAgain(cluster);
    await expectProtected(cluster);
  });

  test('the last copy is protected after the new cluster has compacted its history', async () => {
    const cluster = await clusterWithout(lacks);
    await foundAgain(cluster);
    put(cluster, 'lease', 'w', 'x', 'y', 'lease');
    compact(cluster);
    await expectProtected(cluster);
  });

  test.each(['start-member', 'replace-failed-member'])(
    '%s accepts a leader that crashed with uncommitted entries',
    async playbook => {
      const cluster = await clusterWithout(lacks);
      const { data, host } = leadingServer(cluster);
      const machine = cluster.machine(host.name);
      machine.stop();
      machine.save({ ...data, log: { ...data.log, index: data.log.index + 50 } });
      await cluster.pass(60);
      put(cluster, 'lease', 'later');
      compact(cluster);

      expect(errorsIn(await statusOn(cluster)).map(({ kind }) => kind)).toEqual(['etcd-stopped']);
      const inputs = playbook === 'start-member' ? { node: host.name } : { node: host.name, despite_data: true };
      expect(await runOn(cluster, playbook, inputs)).toMatchObject({ outcome: 'done', error: undefined });
    },
  );
});

test('if nothing shows that it was a restore by hand, the user decides, and can keep the restored data', async () => {
  const cluster = await clusterWithout(ONLY_CONTENTS);
  const stage = memoryStage(cluster, runOn);
  await restoreByHand(cluster);
  await expectProtected(cluster);

  expect(await stage.type((await stage.status()).advice.command ?? '')).toMatchObject({ exitCode: 0 });
  const { advice } = await stage.status();
  expect(advice.command).toBeNull();
  const [replace = ''] = /quorate run replace-failed-member.*?--allow only-copy/.exec(advice.reason) ?? [];
  expect(await stage.type(replace), advice.reason).toMatchObject({ exitCode: 0, said: '' });
  expect(cluster.healthyVoters.map(({ data }) => data.database.keys.has('mistake'))).toEqual([false, false, false]);
});

test('after a restore by hand, status has both histories saved, and the user can keep the restored data', async () => {
  const cluster = await clusterWithout(RHEL_7);
  await restoreByHand(cluster);
  await expectRefusals(cluster);
  const { advice, causes } = await statusOn(cluster);
  expect(advice.run.playbook).toBe('snapshot-without-quorum');
  expect(causes[0].hint).toContain('(gives up 2 writes on node001): quorate status --accept node002');

  await acceptOn(cluster, 'node002');
  const { report } = await followAdvice(cluster, undefined, { isOpen: ({ kind }) => kind !== 'backup-missing' });
  expect(errorsIn(report)).toEqual([]);
  expect(cluster.healthyVoters.map(({ data }) => data.database.keys.has('mistake'))).toEqual([false, false, false]);
});

describe.each(['bcm', 'systemd', 'kubeadm', 'local'])(
  'after a restore by hand and a compaction, under %s',
  platform => {
    async function restoredCluster(options) {
      const cluster = await clusterWithout([], { platform, version: '3.5.16' });
      await restoreByHand(cluster, options);
      put(cluster, 'lease', 'lease', 'lease', 'lease');
      compact(cluster);
      return cluster;
    }

    test.each([{ bump: 0 }, { bump: 1e9, isChecked: true }])('the survivor is protected: %j', async options => {
      await expectProtected(await restoredCluster(options));
    });

    test('a member that was restored with the others can start late', async () => {
      const cluster = await restoredCluster({ nodes: ['node001', ...OTHERS] });
      expect(await runOn(cluster, 'start-member', { node: 'node001' })).toMatchObject({
        outcome: 'done',
        error: undefined,
      });
    });
  },
);

test.each([
  ['systemd', { command: 'systemctl restart etcd' }],
  ['systemd', { systemd_service: { name: 'etcd', state: 'restarted' } }],
  ['systemd', { reboot: {} }],
  ['bcm', { command: 'cmsh -c "device use node001; services; start etcd"' }],
  ['kubeadm', { command: 'mv /etc/kubernetes/etcd.yaml.stopped /etc/kubernetes/manifests/etcd.yaml' }],
  [
    'kubeadm',
    {
      copy: { src: '/etc/kubernetes/etcd.yaml.stopped', dest: '/etc/kubernetes/manifests/etcd.yaml', remote_src: true },
    },
  ],
  ['kubeadm', { etcd_pod: { state: 'restarted' } }],
])('under %s, %j does not start the survivor', async (platform, task) => {
  const cluster = await clusterWithout([], { platform });
  await restoreByHand(cluster);
  const { error } = await runOn(cluster, `- ${JSON.stringify({ hosts: 'node001', tasks: [task] })}\n`);
  expect([error?.message, cluster.etcd.servers.has('node001')]).toEqual([expect.stringContaining('(only-copy'), false]);
});

function refuseLogins(cluster: MemoryCluster, hosts: readonly string[]): void {
  for (const host of hosts) setLogin(cluster, host, 'refused');
}

function slowDownDisks(cluster: MemoryCluster, hosts: readonly string[]): void {
  cluster.hangs = (host, { argv }) => hosts.includes(host) && argv[3] === 'data';
}

describe.each([
  ['refuse the login', refuseLogins],
  ['are slow to read their data', slowDownDisks],
])('beside serving hosts that %s', (_, hide) => {
  test('the survivor of an empty start stays stopped, even if no other host can be read', async () => {
    const cluster = await clusterWithout([], { platform: 'bcm' });
    await foundAgain(cluster);
    hide(cluster, OTHERS);
    const { error } = await runOn(
      cluster,
      '- hosts: node001\n  tasks: [systemd_service: { name: etcd, state: started }]\n',
    );
    expect(error?.message).toContain('(only-copy');
  });

  test('the survivor of a restore by hand stays stopped', async () => {
    const cluster = await clusterWithout([]);
    await restoreByHand(cluster);
    hide(cluster, ['node002']);
    const { error } = await runOn(cluster, 'start-member', { node: 'node001' });
    expect(cluster.etcd.servers.has('node001')).toBe(false);
    expect(error?.message).toContain('(only-copy');
    expect(JSON.stringify((await statusOn(cluster)).plan)).not.toContain('start-member');
  });

  test('an ordinary stopped member starts', async () => {
    const cluster = await clusterWithout([]);
    await stopFirst(cluster);
    put(cluster, 'later');
    hide(cluster, ['node002']);
    expect(await runOn(cluster, 'start-member', { node: 'node001' })).toMatchObject({ outcome: 'done' });
  });
});

test('start-member fails if the member then serves other data', async () => {
  const cluster = await clusterWithout([]);
  const machine = cluster.machine('node001');
  const { data } = machine.server;
  machine.stop();
  machine.save({ ...data, database: { ...data.database, flaw: 'a changed byte' } });
  await cluster.pass(10);
  const { error } = await runOn(cluster, 'start-member', { node: 'node001' });
  expect(error?.message).toContain('node001 serves other data');
});

test.each([
  ['/var/lib/etcd/etcd', 'mv /var/lib/etcd/etcd/member /var/lib/etcd/member'],
  ['/cm/shared/etcd-backups/node001/etcd/etcd', 'mv /var/lib/etcd/member'],
])('data that lie one folder too deep are found in %s', async (directory, command) => {
  const cluster = await clusterWithout(RHEL_7, { voters: 1, platform: 'bcm' });
  const machine = cluster.machine('node001');
  machine.stop();
  machine.disk.makeDirectory(directory);
  machine.disk.move('/var/lib/etcd/member', `${directory}/member`);
  await cluster.pass(60);

  const report = await statusOn(cluster);
  expect(errorsIn(report)).toMatchObject([{ kind: 'empty-members-run', text: expect.stringContaining(directory) }]);
  expect(report.advice.command).toContain(command);
});

test('the advice of status brings back misplaced data after an earlier check too, and then reports no loss', async () => {
  const cluster = await clusterWithout(RHEL_7, { voters: 1, platform: 'bcm' });
  const stage = memoryStage(cluster, runOn);
  await stage.status();
  const machine = cluster.machine('node001');
  machine.stop();
  machine.disk.makeDirectory('/var/lib/etcd/etcd');
  machine.disk.move('/var/lib/etcd/member', '/var/lib/etcd/etcd/member');
  await cluster.pass(60);

  for (const expected of ['mv /var/lib/etcd/etcd/member', 'start-member']) {
    const { command } = (await stage.status()).advice;
    expect(command).toContain(expected);
    expect(await stage.type(command)).toMatchObject({ exitCode: 0 });
    await stage.settle();
  }
  expect(errorsIn(await stage.status())).toEqual([]);
  expect(leadingServer(cluster).data.database.keys.has('lease')).toBe(true);
});
