import type { Probe } from '../../core/host.ts';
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
