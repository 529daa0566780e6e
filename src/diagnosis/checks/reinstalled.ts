// Recognises a control plane of which nothing is left, even if this machine has never seen the cluster.
import { joinAdvice } from '../../core/commands/advice.ts';
import { WAY_BACK } from '../../platforms/kubernetes/way-back.ts';
import { platformOf } from '../../platforms/registry.ts';
import type { Finding } from '../finding.ts';
import type { ClusterEvidence } from './check.ts';

export function reinstalledControlPlane({ site, cluster, nodes }: ClusterEvidence): Finding | undefined {
  if (!platformOf(site.cluster).traits.local_api_servers || cluster.members.length > 0) return undefined;
  if (!nodes.every(({ report }) => report?.unit.exists === false && !report.data.owner)) return undefined;
  return {
    kind: 'members-unknown',
    text: 'no node has a manifest of etcd or its data, as after a reinstallation',
    ...joinAdvice('Check that the hosts are those of the cluster', WAY_BACK),
  };
}
