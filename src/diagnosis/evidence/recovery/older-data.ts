import type { Probe } from '../../../core/host.ts';
import { otherHost } from '../../../etcd/client/client.ts';
import type { ClusterView } from '../../../etcd/client/read-cluster.ts';
import { readPeersWithoutData } from '../../../etcd/client/survey/last-write.ts';
import type { Database } from '../../../etcd/model/database/database.ts';
import { type OlderDataSearch, searchOlderData } from '../../../facts/older-data.ts';
import type { PlatformNodes } from '../../../platforms/platform.ts';
import { nodesOf } from '../../finding.ts';
import type { Situation } from '../../situation.ts';
import { installationOf } from '../survey-nodes.ts';

/** Searches for older data outside the cluster, if the examination of its members shows that it has started empty. */
export async function readOlderData(
  probe: Probe,
  { cluster, nodes, settledMs = 0 }: Situation,
  { statuses }: PlatformNodes,
): Promise<OlderDataSearch | undefined> {
  if (!cluster?.linearizable) return undefined;
  const healthy = nodesOf(cluster.members.filter(({ health }) => health === 'healthy'));
  return await searchOlderData(probe, {
    memberNodes: nodesOf(cluster.members),
    installations: new Map(nodes.filter(({ name }) => healthy.includes(name)).flatMap(installationOf)),
    settledMs,
    isOff: node => statuses.get(node) === 'DOWN',
  });
}

/** Adds to the node of each stopped member whether the serving cluster lacks its data. */
export async function withStoppedCompared(
  probe: Probe,
  situation: Situation,
  databases: ReadonlyMap<string, Database | undefined>,
  view: ClusterView | undefined,
): Promise<Situation> {
  const { nodes, settledMs = 0 } = situation;
  if (!view?.cluster.linearizable) return situation;
  const examined = new Map(nodes.flatMap(installationOf));
  const installations = new Map(
    nodes.map(({ name }) => {
      const value = examined.get(name);
      return [name, value ? { value } : { why: `${name} could not be examined` }];
    }),
  );
  const comparison = { access: probe.cluster.access, installations, settledMs, view };
  const compared = nodes.map(async node => {
    const database = databases.get(node.name);
    if (!database) return node;
    return {
      ...node,
      peersWithoutData: await readPeersWithoutData(otherHost(probe, node.name), { ...comparison, database }),
    };
  });
  return { ...situation, nodes: await Promise.all(compared) };
}
