// Reads what the table of node states needs to know about the nodes that a procedure names.

import type { Probe } from '../../core/host.ts';
import { reachableHosts } from '../../etcd/client/ask-hosts.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { nodeOf } from '../../etcd/client/find-member.ts';
import { readInstallation, startSettings } from '../../etcd/client/survey/member-data.ts';
import { readStoredCluster, surveyHosts } from '../../etcd/client/survey/survey.ts';
import type { HostReading } from '../../etcd/model/node-table.ts';
import { membersMeant } from '../../etcd/model/preconditions/membership.ts';
import type { Procedure } from '../../etcd/model/preconditions/procedures.ts';
import { type Inputs, labelOf, memberOn, type StartingState } from '../../etcd/model/preconditions/situation.ts';
import { groupClusters, isEmpty } from '../../etcd/model/survey/clusters.ts';

type Given = Pick<Inputs, 'node' | 'nodes' | 'id' | 'replacement' | 'from' | 'to'> & { readonly of: Procedure };

/** The procedures that clean up their nodes. */
const CLEANING: readonly Procedure[] = [
  'add-member',
  'cancel-add',
  'extend-to-three',
  'migrate-member',
  'remove-member',
  'replace-failed-member',
];

/**
 * Adds what the named nodes themselves show. A healthy member has its data and runs, so its node is not read. After
 * assumed changes, no node shows the state that it would have.
 */
export async function withNodesRead(
  probe: Probe,
  given: Given,
  listed: StartingState,
  via: readonly string[] | undefined,
): Promise<StartingState> {
  const startsWithoutQuorum = given.of === 'start-member' && !listed.linearizable;
  if (probe.assumed.length > 0 || !(CLEANING.includes(given.of) || startsWithoutQuorum)) return listed;
  const situation = listed.members.length > 0 ? listed : await withStoredMembers(probe, listed, via);
  const byId = given.id === '' ? [] : membersMeant(given, situation).map(member => labelOf(member, situation));
  const named = new Set([given.node, ...given.nodes, given.replacement, given.from, given.to, ...byId]);
  const nodes = [...named].filter(
    node => probe.hostAt(node) === node && memberOn(node, situation)?.health !== 'healthy',
  );
  const readings = await Promise.all(reachableHosts(probe, nodes).map(node => readNode(otherHost(probe, node))));
  return { ...situation, hosts: new Map(readings.flat()) };
}

/** From version 3.5 on, etcd lists its members only with a quorum. */
async function withStoredMembers(
  probe: Probe,
  situation: StartingState,
  via: readonly string[] | undefined,
): Promise<StartingState> {
  const stored = await readStoredCluster(probe, { ...probe.cluster.access, ...(via && { via }) });
  if (!stored) return situation;
  const members = stored.members.map(member => ({ ...member, node: nodeOf(probe, member) }));
  return { ...situation, members, clusterId: stored.id };
}

async function readNode(host: Probe): Promise<readonly [string, HostReading][]> {
  const answer = await readInstallation(host);
  if ('why' in answer) return [];
  const { settings, data } = answer.value;
  const runs = settings.running !== undefined || settings.unit.state === 'activating';
  const initialState = startSettings(settings)?.values.get('initial-cluster-state')?.value;
  return [[host.name, { owner: data, runs, initialState }]];
}

/** Returns those of `nodes` on which etcd runs as another cluster, unless that cluster is proven to be empty. */
export async function nodesWithOtherKeys(
  probe: Probe,
  nodes: readonly string[],
  { hosts, clusterId }: StartingState,
): Promise<string[]> {
  const foreign = [...new Set(nodes)].filter(node => {
    const { runs, owner } = hosts?.get(node) ?? {};
    return runs && owner !== undefined && owner.clusterId !== clusterId;
  });
  if (foreign.length === 0) return [];
  const clusters = groupClusters(await surveyHosts(probe, probe.cluster.access, { hosts: foreign }));
  return foreign.filter(node => !clusters.some(cluster => cluster.hosts.includes(node) && isEmpty(cluster)));
}
