// Reads what the table of node states needs to know about the nodes that a procedure names.

import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { reachableHosts } from '../../etcd/client/ask-hosts.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { nodeOf } from '../../etcd/client/find-member.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { readInstallation, startSettings } from '../../etcd/client/survey/member-data.ts';
import { readStoredCluster, surveyHosts } from '../../etcd/client/survey/survey.ts';
import type { HostReading } from '../../etcd/model/node-table.ts';
import { membersMeant } from '../../etcd/model/preconditions/membership.ts';
import type { Procedure } from '../../etcd/model/preconditions/procedures.ts';
import {
  type Inputs,
  labelOf,
  memberOn,
  type StartingState,
  voterLabels,
} from '../../etcd/model/preconditions/situation.ts';
import { groupClusters, isEmpty } from '../../etcd/model/survey/clusters.ts';
import type { Installation } from '../../etcd/model/survey/host.ts';
import { readLackingLimits } from '../../facts/members-limits.ts';
import { platformOf } from '../../platforms/registry.ts';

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
 * Adds what the named nodes themselves show. A healthy member has its data and runs, so only its options are read. After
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
  const [installations, lackingOptions] = await Promise.all([
    readInstallations(probe, nodes),
    compareOptions(probe, [...named], situation),
  ]);
  return {
    ...situation,
    lackingOptions,
    hosts: new Map([...installations].map(([node, found]) => [node, readingOf(found)])),
  };
}

/** Compares the healthy members on `nodes` with the other voters. If the platform writes the settings, the role decides. */
async function compareOptions(
  probe: Probe,
  nodes: readonly string[],
  situation: StartingState,
): Promise<StartingState['lackingOptions']> {
  if (platformOf(probe.cluster).traits.writes_settings) return undefined;
  const isHealthy = (node: string): boolean =>
    probe.hostAt(node) === node && memberOn(node, situation)?.health === 'healthy';
  const voters = voterLabels(situation).filter(isHealthy);
  const comparisons = reachableHosts(probe, nodes.filter(isHealthy)).map(async node => {
    const own = (await orNothing(() => readSettings(otherHost(probe, node))))?.running;
    const others = voters.filter(voter => voter !== node);
    return [node, own ? await readLackingLimits(probe, own, others) : {}] as const;
  });
  return new Map((await Promise.all(comparisons)).filter(([, lacking]) => Object.keys(lacking).length > 0));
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
  const initialState = startSettings(settings)?.values.get('initial-cluster-state')?.value;
  return { owner: data, runs, initialState };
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
