// A playbook does what it is named for, or fails and leaves things as they were.
import { expect, test } from 'vitest';
import { CERTIFICATE_DIR } from '../../src/lab/standin/cmdaemon/etcd-unit.ts';
import { leadingServer } from '../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { withKey } from '../../src/memory-cluster/database.ts';
import { expireCertificateSoon } from '../../src/memory-cluster/events.ts';
import { stopForGood } from '../support/changes-by-hand.ts';
import { runOn } from '../support/memory-cluster/runs.ts';

const BACKUP = '/cm/shared/backup/etcd';
const ROLE = 'configurationoverlay; use kube-default-etcd; roles; use etcd::host';
const CERTIFICATE = `${CERTIFICATE_DIR}/member.pem`;

async function withOtherNames(): Promise<MemoryCluster> {
  const cluster = await memoryCluster({ voters: 3 });
  await cluster.cmsh(`${ROLE}; set membername etcd-$hostname; commit`);
  await cluster.pass(90);
  expect(leadingServer(cluster).data.log.members.map(({ name }) => name)).toContain('etcd-node001');
  return cluster;
}

test('snapshot saves every member, whatever it is called', async () => {
  const cluster = await withOtherNames();
  expect(await runOn(cluster, 'snapshot')).toMatchObject({ outcome: 'done' });
  expect(cluster.machine('headnode').disk.names(BACKUP)).toHaveLength(3);
});

test('move-leader takes the name of a node, and fails for a name that it does not know', async () => {
  const cluster = await withOtherNames();
  const away_from = leadingServer(cluster).host.name;
  expect(await runOn(cluster, 'move-leader', { away_from })).toMatchObject({ outcome: 'done' });
  expect(leadingServer(cluster).host.name).not.toBe(away_from);
  expect(await runOn(cluster, 'move-leader', { away_from: 'node01' })).toMatchObject({ outcome: 'failed' });
});

test('remove-member removes the member on the node', async () => {
  const cluster = await withOtherNames();
  expect((await runOn(cluster, 'remove-member', { node: 'node003' })).error).toBeUndefined();
  expect(leadingServer(cluster).data.log.members).toHaveLength(2);
});

test('an overlay that would force a new cluster is not committed', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  const role = '{ name: Etcd::Host, options_present: [--force-new-cluster] }';
  const tasks = `[etcd_snapshot: {}, cmsh_overlay: { overlays: [{ name: kube-default-etcd, roles: [${role}] }] }]`;
  const { error } = await runOn(cluster, `- hosts: headnode\n  tasks: ${tasks}\n`);
  expect(error).toMatchObject({ code: 'guard-refused', message: expect.stringContaining('(new-cluster') });
});

test('renew-certificate leaves the files in place if the stop is refused', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  const { disk } = cluster.machine('node002');
  expireCertificateSoon(cluster, 'node002');
  const expiring = disk.text(CERTIFICATE);
  const ask = async (): Promise<boolean> => {
    await stopForGood(cluster, 'node003');
    return true;
  };
  const run = await runOn(
    cluster,
    'renew-certificate',
    { node: ['node002'] },
    { prompts: { ask }, allow: ['cluster-changed'] },
  );
  expect(run.error).toMatchObject({ code: 'guard-refused', message: expect.stringContaining('quorum-lost') });
  expect(disk.text(CERTIFICATE)).toBe(expiring);
});

test.each([
  ['3.4.23', true],
  ['3.5.16', false],
])('the plan of renew-certificate with etcd %s announces a pause: %s', async (version, announces) => {
  const cluster = await memoryCluster({ voters: 5, version });
  expireCertificateSoon(cluster, 'node005');
  const { events } = await runOn(cluster, 'renew-certificate', {}, { check: true });
  expect(JSON.stringify(events).includes('writes may pause for up to 10 s')).toBe(announces);
});

test('defragment takes its snapshot before it compacts the history', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  const value = 'x'.repeat(2 ** 20);
  for (let i = 0; i < 30; i += 1) cluster.etcd.write(leadingServer(cluster), old => withKey(old, 'filling', value));
  expect(await runOn(cluster, 'defragment', { full_at: 1 })).toMatchObject({ outcome: 'done' });
  const { disk } = cluster.machine('headnode');
  expect(disk.get(`${BACKUP}/${disk.names(BACKUP)[0]}`)).toMatchObject({ database: { compactedAt: 0 } });
  expect(leadingServer(cluster).data.database.compactedAt).toBeGreaterThan(0);
});
