// The severity with which `status` reports a run whose process is gone.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { after, operatorAt } from './operator.ts';

test.each([
  ['backup-member -e node=node003', 'Wait until etcd has stopped', 'error'],
  ['migrate-member -e from=node003 -e to=node004', 'Add node004 as a learner', 'warning'],
])('after %s was killed at "%s", the unfinished run has the severity %s', async (playbook, task, severity) => {
  const cluster = await memoryCluster({ voters: 3 });
  const operator = operatorAt(cluster);
  await operator.type(
    `quorate run ${playbook}`,
    after(task, () => 'kill'),
  );
  await cluster.pass(150);
  expect((await operator.status()).causes).toContainEqual(
    expect.objectContaining({ kind: 'run-unfinished', severity }),
  );
});
