// Watches the members for some seconds if their metrics show that requests have failed or were slow, or if one is silent.
// etcd's counters only grow, so a second reading is needed to tell a problem that lasts from one that is over.

import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { readCommand } from '../../host/read-command.ts';
import { WATCH_LOAD, WATCH_S } from '../../host/scripts/watch-load.ts';
import type { NodeState, PlacedCluster, PlacedMember } from '../situation.ts';
import { type MetricsReading, readAllMetrics, type Sample, troublesSince } from './metrics.ts';
import { type Traffic, trafficBetween } from './requests.ts';
import { type HostLoad, parseHostLoad, type Workload } from './workload.ts';

/** A few failed or slow requests are normal, for example around a restart. */
const LEAST_TROUBLES = 3;

interface Before {
  readonly readings: readonly MetricsReading[];
  readonly samples: readonly Sample[];
}

/** Returns the workload of each member by its ID, or nothing if there is no reason to watch them. */
export async function watchMembers(
  via: Probe,
  cluster: PlacedCluster,
  nodes: readonly NodeState[],
  { readings, samples }: Before,
): Promise<ReadonlyMap<string, Workload>> {
  const isRunning = ({ node }: PlacedMember): boolean =>
    nodes.some(({ name, report }) => name === node && report?.unit.hasProcess);
  // An alarm or a member that is down already explains why requests fail.
  const isExplained = cluster.alarms.length > 0 || !cluster.members.every(one => one.status || isRunning(one));
  const troubles = readings.reduce((sum, reading) => sum + troublesSince(reading, samples), 0);
  // A member that gets no processor time, or whose network is saturated, gives no metrics while the others do.
  const isMissing = ({ id, status }: PlacedMember): boolean =>
    !status || (readings.length > 0 && !readings.some(({ memberId }) => memberId === id));
  const hasSilentMember = cluster.linearizable && cluster.members.some(isMissing);
  if (isExplained || (troubles < LEAST_TROUBLES && !hasSilentMember)) return new Map();
  const watching = cluster.members
    .filter(isRunning)
    .map(async member => [member.id, await orNothing(() => watchHost(via, member))] as const);
  const [loads] = await Promise.all([Promise.all(watching), via.clock.sleep(WATCH_S * 1000, via.signal)]);
  const later = await readAllMetrics(via, cluster, nodes);
  const trafficOf = (id: string): Traffic | undefined => {
    const [first, second] = [readings, later].map(all => all.find(({ memberId }) => memberId === id));
    if (!first || !second || first.startedMs !== second.startedMs) return undefined;
    return trafficBetween(first.requests, second.requests, second.atMs - first.atMs);
  };
  return new Map(cluster.members.map(({ id }) => [id, { traffic: trafficOf(id), host: new Map(loads).get(id) }]));
}

async function watchHost(via: Probe, { node = via.name, clientUrls }: PlacedMember): Promise<HostLoad> {
  const port = URL.parse(clientUrls[0] ?? '')?.port || '2379';
  const command = readCommand(['sh', '-c', WATCH_LOAD, 'sh', port], { timeoutMs: (WATCH_S + 5) * 1000 });
  return parseHostLoad((await otherHost(via, node).read(command)).stdout);
}
