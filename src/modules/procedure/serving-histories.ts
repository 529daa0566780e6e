// A doubt about which history is the right one must not stop the backups of a cluster that serves.
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { cacheKey } from '../../etcd/client/client.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { surveyCluster } from '../../etcd/client/survey/survey.ts';
import type { History } from '../../etcd/model/histories/decide.ts';
import { serves } from '../../etcd/model/histories/describe.ts';

/** Returns the histories that serve clients. The list is empty if the data have only one. */
export async function readServingHistories(probe: Probe): Promise<readonly History[]> {
  const { access } = probe.cluster;
  const view = await orNothing(() => readCluster(probe, access));
  if (view && !probe.clusterCache.rivalHosts.get(cacheKey(access))?.size) return [];
  return (await surveyCluster(probe, access)).histories.filter(serves);
}
