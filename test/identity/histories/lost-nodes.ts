// A cluster under BCM that was restored without two nodes, whose data are protected.
import { expect } from 'vitest';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { followAdvice } from '../operator.ts';
import { stageRecovery } from './boots.ts';
import { deviceOf } from './mishaps.ts';

export const PROTECTED = { installmode: 'NOSYNC', nextinstallmode: '', datanode: true };
export const AS_BEFORE = { installmode: 'AUTO', datanode: false };

export const kindsIn = async (cluster: MemoryCluster) => (await statusOn(cluster)).causes.map(({ kind }) => kind);

export async function run(cluster: MemoryCluster, playbook: string, inputs: object, allow: string[] = []) {
  const ended = await runOn(cluster, playbook, inputs, { allow });
  expect(ended.error).toBeUndefined();
  await cluster.pass(60);
  return ended;
}

/** Restores the cluster on node001 as `status` advises. node002 and node003 are off, and have writes of their own. */
export async function withLostNodes(): Promise<MemoryCluster> {
  const cluster = await stageRecovery({ recovery: 'none', roles: 'kept' });
  await cluster.cmsh('device; use node002; set installmode AUTO; set nextinstallmode AUTO; commit');
  await followAdvice(cluster, undefined, { givesUpNodes: true });
  expect(deviceOf(cluster, 'node002')).toMatchObject(PROTECTED);
  return cluster;
}
