import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { expireCertificateSoon } from '../../../src/memory-cluster/events.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { filesOf } from './certificate-site.ts';
import { undoOf } from './watch.ts';

test('if BCM issues no certificate, the member gets its old one back, and the run says why', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  expireCertificateSoon(cluster, 'node003');
  cluster.bcm.state.faults.certificateNeverIssued = true;
  const before = filesOf(cluster);
  const run = await runOn(cluster, 'renew-certificate', { node: 'node003' });
  expect(run.error?.message).toContain('node003: BCM issued no new certificate');
  expect(undoOf(run)).toMatchObject({ done: ['Renew the certificate of node003'], left: [] });
  expect(filesOf(cluster)).toEqual(before);
  await cluster.pass(30);
  expect(cluster.healthyVoters).toHaveLength(3);
});

test('the phases of renew-certificate say which certificates are renewed, and which are kept', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  expireCertificateSoon(cluster, 'node003');
  const { events } = await runOn(cluster, 'renew-certificate');
  const started = events.filter(event => event.type === 'task-started');
  const waits = started.filter(({ module }) => module === 'wait_for_member');
  expect(waits.map(({ phase, name }) => `${phase}: ${name}`).sort()).toEqual([
    'Keep the certificate of node001: Wait until node001 is healthy',
    'Keep the certificate of node002: Wait until node002 is healthy',
    'Renew the certificate of node003: Wait until node003 is healthy',
  ]);
  expect(started.map(({ name }) => name)).toContain('Check the certificate of each node');
});
