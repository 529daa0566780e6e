// After older data were restored, a run's observation of the abandoned empty cluster is not evidence of data loss.
// Other observations still are.
import { expect, test } from 'vitest';
import { readHistory } from '../../src/diagnosis/evidence/history.ts';
import { memoryText, parseMemory } from '../../src/diagnosis/evidence/memory.ts';
import { viewOf } from '../../src/etcd/guards/view.ts';
import { revisionOf } from '../../src/etcd/model/cluster.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { checkStatusOn } from '../support/memory-cluster/status.ts';

test.each([
  ['the cluster that began empty', 0, {}],
  ['a third cluster', 1, { clusterId: 'third' }],
  ['an earlier cluster with the same ID', 1, { foundedMs: 30 }],
  ['as much data as the older ones', 1, { olderRevision: 2 }],
  ['the empty cluster, while the older data are not back', 1, { olderRevision: 1000 }],
])('a run that has seen %s leaves %i observations that may indicate data loss', async (_, count, difference) => {
  const site = await memoryCluster({ voters: 1 });
  for (let writes = 0; writes < 5; writes += 1) site.write();
  const { cluster } = (await checkStatusOn(site)).recording.situation;
  const emptyStart = { clusterId: 'empty', foundedMs: 10, olderRevision: revisionOf(cluster), ...difference };
  const records = {
    memory: parseMemory(memoryText({ ...parseMemory(''), emptyStart })),
    views: [{ run: 'refused', atMs: 20, view: { ...viewOf(cluster), clusterId: 'empty', revision: 2 } }],
    restores: [],
    stoppedForBackup: [],
    snapshots: () => undefined,
    isDead: async () => true,
    unfinishedRun: async () => undefined,
  };
  const { sightings } = await readHistory(records, {
    name: 'etcd',
    cluster,
    nodes: [],
    schedule: undefined,
    askedMs: 40,
  });
  expect(sightings).toHaveLength(count);
});
