import { expect, test } from 'vitest';
import { nodeAssumptions } from '../../src/doctor/nodes.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { NO_NODES } from '../../src/platforms/platform.ts';
import { probeOn } from '../support/memory-cluster/status.ts';

const { check } = nodeAssumptions.find(({ text }) => text.includes('backup_dir'));

test.each([
  [undefined, true, 'node001: /cm/shared/backup/etcd: yes'],
  ['/cm/shared/new/folder', true, 'node001: /cm/shared/new/folder: yes'],
  ['/srv/etcd', false, 'node001: /srv/etcd: a boot may delete it, because no exclude list covers it'],
])("doctor tests the site's backup_dir %s", async (backupDir, asExpected, said) => {
  const { probe, running } = probeOn(await memoryCluster({ voters: 1 }));
  const bcm = { ...NO_NODES, clusters: new Map([['node001', 'kube-default']]) };
  const checking = check({ head: probe.peer('headnode'), bcm, backupDir });
  await running.until(checking);
  expect(await checking).toMatchObject({ asExpected, said });
});
