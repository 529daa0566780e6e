import { expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { addUnstartedMember } from '../../src/stage/by-hand.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { memoryStage } from '../support/stage/memory-stage.ts';

test.each([
  { wasChecked: true, isVoterStopped: false },
  { wasChecked: false, isVoterStopped: false },
  { wasChecked: true, isVoterStopped: true },
])('a learner that bootstraps its own cluster beside the only voter is not reported as data loss: %o', async scene => {
  const cluster = await memoryCluster({ voters: 1 });
  const stage = memoryStage(cluster, runOn);
  cluster.write();
  if (scene.wasChecked) await stage.status();
  await addUnstartedMember(stage, 'node002', 'learner', stage.peerUrl('node002'));
  await cluster.pass(60);
  await stage.enlist('node002');
  if (scene.isVoterStopped) await stage.stop('node001');

  const report = await stage.status();
  expect(report.causes.map(({ kind }) => kind)).toContain('cluster-apart');
  expect(JSON.stringify(report)).not.toMatch(/started-empty|cluster-reset|restore-cluster/);
});
