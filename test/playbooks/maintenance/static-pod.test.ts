import { expect, test } from 'vitest';
import { ETCD_MANIFEST, STOPPED_ETCD_MANIFEST } from '../../../src/host/scripts/static-pod.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { said } from './watch.ts';

test('a restart that is killed between the starts of etcd and of the API server is resumed', async () => {
  const cluster = await memoryCluster({ platform: 'kubeadm', voters: 3 });
  const node = cluster.machine('node002');
  const start = `mv -- ${STOPPED_ETCD_MANIFEST} ${ETCD_MANIFEST}`;
  const at: AtMoment = moment => ('job' in moment && moment.job.argv.join(' ') === start ? 'kill' : undefined);
  const killed = await runOn(cluster, 'rolling-restart', { nodes: [node.name] }, { at });
  await cluster.pass(200);
  expect([cluster.healthyVoters.length, cluster.isApiServerReadyOn(node)]).toEqual([3, false]);
  expect(said(await killed.resume())).toBe('');
  expect(cluster.isApiServerReadyOn(node)).toBe(true);
});
