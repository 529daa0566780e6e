import type { Probe } from '../../core/host.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { readPeersWithoutData } from '../../etcd/client/survey/last-write.ts';
import type { Database } from '../../etcd/model/database/database.ts';
import { type OlderDataSearch, searchOlderData } from '../../facts/older-data.ts';
import type { PlatformNodes } from '../../platforms/platform.ts';
import { nodesOf } from '../finding.ts';
import type { Situation } from '../situation.ts';
import { installationOf } from './survey-nodes.ts';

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
): Promise<Situation> {
  const { cluster, nodes, settledMs = 0 } = situation;
  if (!cluster?.linearizable) return situation;
  const comparison = { access: probe.cluster.access, installations: new Map(nodes.flatMap(installationOf)), settledMs };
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
