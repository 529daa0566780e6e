import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { surveyCluster } from '../../etcd/client/survey/survey.ts';
import { describeCluster } from '../../etcd/model/survey/clusters.ts';
import { acceptedAt, type Memory } from './memory.ts';

/**
 * Returns a fresh record that marks the cluster on `host` as the user's cluster. Throws Failure `no-hosts` if that host
 * has no member.
 */
export async function acceptClusterOn(probe: Probe, host: string): Promise<Memory> {
  const { clusters } = await surveyCluster(probe, probe.cluster.access);
  const cluster = clusters.find(({ hosts }) => hosts.includes(host));
  if (!cluster) {
    const found = clusters.map(describeCluster).join('; ') || 'none';
    throw new Failure('no-hosts', `--accept: no member of a cluster was found on ${host}`, {
      hint: `name a host of one of the clusters that were found: ${found}`,
    });
  }
  const atMs = probe.clock.now();
  return {
    ...acceptedAt(atMs),
    seen: { clusterId: cluster.id, revision: 0, atMs },
    memberIds: cluster.memberIds,
    hosts: cluster.hosts.map(name => ({ name, address: name })),
  };
}
