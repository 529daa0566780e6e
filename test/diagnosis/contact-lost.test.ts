// BCM lists a node as DOWN whenever its CMDaemon is silent, which does not mean that the node is off.
import { expect, test } from 'vitest';
import { leadingServer, peerUrlOf } from '../../src/memory-cluster/by-hand.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { addMember } from '../../src/memory-cluster/membership.ts';
import { statusOn } from '../support/memory-cluster/status.ts';

async function withNewVoter(version: string) {
  const cluster = await memoryCluster({ voters: 1, version });
  addMember(cluster.etcd, leadingServer(cluster), [peerUrlOf(cluster, 'node002')], false);
  return cluster;
}

test('a node that answers over ssh is examined, and the advice points to its CMDaemon', async () => {
  const cluster = await withNewVoter('3.5.16');
  const state = structuredClone(cluster.bcm.state);
  state.objects.device.find(({ name }) => name === 'node002').values.status = 'DOWN';
  cluster.bcm.load = async () => state;
  const { causes, advice } = await statusOn(cluster);
  expect(causes.map(({ kind }) => kind)).not.toContain('node-off');
  expect(advice.reason).toContain('ssh node002 systemctl status cmd');
});

test('a node that is off has no data to protect if its member never started', async () => {
  const cluster = await withNewVoter('3.4.23');
  cluster.machine('node002').powerOff();
  await cluster.pass(60);
  const report = await statusOn(cluster);
  expect(report.causes.map(({ kind }) => kind)).toContain('node-off');
  expect(JSON.stringify(report)).not.toContain('NOSYNC');
});
