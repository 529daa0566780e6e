// Reads what the table of node states needs to know about the nodes that a procedure names.

import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { reachableHosts } from '../../etcd/client/ask-hosts.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { nodeOf } from '../../etcd/client/find-member.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { readInstallation } from '../../etcd/client/survey/member-data.ts';
import { readStoredCluster, surveyHosts } from '../../etcd/client/survey/survey.ts';
import { targetMembers } from '../../etcd/model/preconditions/membership.ts';
import type { Procedure } from '../../etcd/model/preconditions/procedures.ts';
import {
  type HostReading,
  type Inputs,
  labelOf,
  memberOn,
  type StartingState,
  voterLabels,
} from '../../etcd/model/preconditions/situation.ts';
import { groupClusters, isEmpty } from '../../etcd/model/survey/clusters.ts';
import type { Installation } from '../../etcd/model/survey/host.ts';
import { platformOf } from '../../platforms/registry.ts';

type NodeInputs = Pick<Inputs, 'node' | 'nodes' | 'id' | 'replacement' | 'from' | 'to'>;

export function namedNodes(given: NodeInputs, situation: StartingState): string[] {
  const byId = given.id === '' ? [] : targetMembers(given, situation).map(member => labelOf(member, situation));
  return [...new Set([given.node, ...given.nodes, given.replacement, given.from, given.to, ...byId])].filter(Boolean);
}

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
 * Adds what the named nodes themselves show. A healthy member has its data and runs, so only its options are read. After
 * assumed changes, no node shows the state that it would have.
 */
export async function withNodesRead(
  probe: Probe,
  given: NodeInputs & { readonly of: Procedure },
  listed: StartingState,
  via: readonly string[] | undefined,
): Promise<StartingState> {
  const startsWithoutQuorum = given.of === 'start-member' && !listed.linearizable;
  const rejoins = given.of === 'replace-online-member' && memberOn(given.node, listed)?.role === 'learner';
  if (probe.assumed.length > 0 || !(CLEANING.includes(given.of) || rejoins || startsWithoutQuorum)) return listed;
  const situation = listed.members.length > 0 ? listed : await withStoredMembers(probe, listed, via);
  const isHealthy = (node: string): boolean => memberOn(node, situation)?.health === 'healthy';
  const isKnown = (node: string): boolean => probe.hostAt(node) === node;
  const named = namedNodes(given, situation).filter(isKnown);
  const comparesOptions = named.some(isHealthy) && !platformOf(probe.cluster).traits.writes_settings;
  const compared = comparesOptions ? [...new Set([...named, ...voterLabels(situation).filter(isKnown)])] : [];
  const [installations, ofHealthy] = await Promise.all([
    readInstallations(
      probe,
      named.filter(node => !isHealthy(node)),
    ),
    Promise.all(reachableHosts(probe, compared.filter(isHealthy)).map(node => readHealthyMember(probe, node))),
  ]);
  const ofOthers = [...installations].map(([node, found]) => [node, readingOf(found)] as const);
  return { ...situation, hosts: new Map([...ofOthers, ...ofHealthy]) };
}

async function readHealthyMember(probe: Probe, node: string): Promise<readonly [string, HostReading]> {
  const settings = await orNothing(() => readSettings(otherHost(probe, node)));
  return [node, { owner: undefined, runs: true, settings }];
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

/** Reads the settings and the data of those nodes that answer. */
export async function readInstallations(
  probe: Probe,
  nodes: readonly string[],
): Promise<ReadonlyMap<string, Installation>> {
  const readings = reachableHosts(probe, nodes).map(async (node): Promise<readonly [string, Installation][]> => {
    const answer = await readInstallation(otherHost(probe, node));
    return 'value' in answer ? [[node, answer.value]] : [];
  });
  return new Map((await Promise.all(readings)).flat());
}

function readingOf({ settings, data }: Installation): HostReading {
  const runs = settings.running !== undefined || settings.unit.state === 'activating';
  return { owner: data, runs, settings };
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
