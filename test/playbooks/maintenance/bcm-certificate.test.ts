import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { expireCertificateSoon } from '../../../src/memory-cluster/events.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';

test('if BCM issues no certificate, the member gets its old one back, and the run says why', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  expireCertificateSoon(cluster, 'node003');
  cluster.bcm.state.faults.certificateNeverIssued = true;
  const { error } = await runOn(cluster, 'renew-certificate', { node: 'node003' });
  expect(error?.message).toContain('node003: the old certificate is back, because BCM issued no new one');
  await cluster.pass(30);
  expect(cluster.healthyVoters).toHaveLength(3);
});
