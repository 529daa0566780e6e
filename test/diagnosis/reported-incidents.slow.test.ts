// Incidents in which `status` gave harmful advice, or said that all is well.
import { describe, expect, test } from 'vitest';
import { MANIFEST } from '../../src/host/scripts/find-api-server.ts';
import { ETCD_MANIFEST, STOPPED_ETCD_MANIFEST } from '../../src/host/scripts/static-pod.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { faults } from '../faults/on-any-stage.ts';
import { runOn, stageOn } from '../support/memory-cluster/runs.ts';
import { statusOn } from '../support/memory-cluster/status.ts';
import { deletedOn, idOf, inMembers, inReports, NODES, onNodes, statusAfter, stopped } from './edits.ts';

describe('if databases were deleted under running members, status', () => {
  test.each([
    ['was deleted too', NODES],
    ['is still there', ['node001', 'node002']],
  ])('advises saving them first if the only other member is down, and its database %s', (_, nodes) => {
    const { plan } = statusAfter(...nodes.map(deletedOn), stopped('node003'));
    expect(plan).toHaveLength(1);
    expect(plan[0].hint).toMatch(/Save its data: quorate run snapshot-without-quorum -e node=node00[12]/);
  });

  test('advises replacing the members if a serving member still has its database', () => {
    const { plan } = statusAfter(deletedOn('node001'));
    expect(plan[0].command).toBe('quorate run remove-member -e node=node001');
  });
});

test('status does not use a log from before a restore as evidence against the restored data', async () => {
  const cluster = await memoryCluster({ voters: 1, platform: 'kubeadm' });
  const stage = stageOn(cluster);
  await runOn(cluster, 'snapshot');
  await faults['with a damaged database'].strike(stage, 'node001');
  await cluster.pass(60);
  const { run } = (await statusOn(cluster)).plan.find(({ command }) => command?.includes('restore-cluster'));
  expect((await runOn(cluster, run.playbook, run.inputs, { allow: run.allow })).error).toBeUndefined();

  await stage.exec('node001', ['mv', ETCD_MANIFEST, STOPPED_ETCD_MANIFEST]);
  await cluster.pass(60);
  const { causes, plan } = await statusOn(cluster);
  expect(causes.map(({ kind }) => kind)).toEqual(['etcd-stopped']);
  expect(plan[0].command).toContain('start-member');
});

test('an API server whose manifest is gone is named, also at the next check', async () => {
  const cluster = await memoryCluster({ voters: 3, platform: 'kubeadm' });
  await runOn(cluster, 'snapshot');
  await stageOn(cluster).exec('node001', ['rm', MANIFEST]);
  await cluster.pass(60);
  for (const report of [await statusOn(cluster), await statusOn(cluster)])
    expect(report.causes).toMatchObject([{ kind: 'api-server-missing', text: expect.stringContaining('node001') }]);
});

test('status reports peers that advertise https but use no TLS, and advises update-peer-url', () => {
  const plain = (urls: string) => urls.replace('https:', 'http:');
  const { causes } = statusAfter(
    inMembers(NODES, ({ peerUrls }) => ({ peerUrls: peerUrls.map(plain) })),
    inReports(NODES, ({ settings }) => ({
      settings: new Map([...settings, ['listen-peer-urls', plain(settings.get('listen-peer-urls'))]]),
    })),
  );
  expect(causes).toMatchObject([
    { kind: 'peers-unencrypted', text: expect.stringContaining('node001, node002, node003') },
  ]);
  expect(causes[0].hint).toContain('quorate run update-peer-url -e node=node001');
});

test('if all voters have different data, status prints commands that compare their current contents', () => {
  const { causes } = statusAfter(situation => ({
    ...situation,
    hashes: situation.hashes.map(one => ({ ...one, hash: NODES.map(idOf).indexOf(one.memberId) })),
    dumpCommands: new Map(NODES.map(node => [idOf(node), `dump ${node}`])),
  }));
  expect(causes[0].hint.match(/diff -a/g)).toHaveLength(2);
  for (const node of NODES) expect(causes[0].hint).toContain(`<(dump ${node})`);
});

test('status does not report mounts as missing if it has not read them', () => {
  const { causes } = statusAfter(
    inReports(['node003'], () => ({ mountPoints: [] })),
    onNodes(['node003'], () => ({ unread: ['properties'] })),
  );
  expect(causes.map(({ kind }) => kind)).not.toContain('storage-not-shared');
});

test('status advises the mount of the shared storage on a node, and never on the passive head node', () => {
  const unmounted = inReports(['node003'], () => ({ mountPoints: [] }));
  expect(JSON.stringify(statusAfter(unmounted))).toContain('ssh node003 mount /cm/shared');
  const report = statusAfter(
    unmounted,
    onNodes(['node003'], () => ({ isPassiveHead: true })),
  );
  expect(JSON.stringify(report)).not.toContain('ssh node003 mount');
  expect(JSON.stringify(report)).toContain('-e copies_dir=');
});
