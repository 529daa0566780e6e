// Surveys the hosts to find other clusters, and the members of a cluster that has no quorum.

import type { Probe } from '../../core/host.ts';
import { withPlacedMembers } from '../../etcd/client/find-member.ts';
import { attemptToRead } from '../../etcd/client/stored-database.ts';
import {
  chosenCluster,
  runningForeignClusters,
  type Survey,
  storedClusterIn,
  surveyCluster,
} from '../../etcd/client/survey/survey.ts';
import type { Database } from '../../etcd/model/database/database.ts';
import { keptHistory, losingHistories, losingHosts, runningLosers } from '../../etcd/model/histories/decide.ts';
import { serves } from '../../etcd/model/histories/describe.ts';
import { type DataHolder, groupSides } from '../../etcd/model/histories/sides.ts';
import { hasLostQuorumOf } from '../../etcd/model/histories/unsaved.ts';
import type { FoundCluster } from '../../etcd/model/survey/clusters.ts';
import type { Installation } from '../../etcd/model/survey/host.ts';
import { valueIfRead } from '../../etcd/model/value-or-reason.ts';
import { installationIn } from '../../facts/host/installation.ts';
import { startsAtBoot } from '../../host/boot.ts';
import type { ForeignCluster, NodeState, PlacedCluster, Situation } from '../situation.ts';
import type { Memory } from './memory.ts';

export interface SurveyedNodes extends Pick<Situation, 'storedCluster' | 'undecided' | 'histories'> {
  /** The surveyed nodes. If no member list is available, each includes the status reported by its own etcd. */
  readonly nodes: readonly NodeState[];
  readonly strangers: readonly ForeignCluster[];
  /** The nodes with a member or with data of another cluster, whether its etcd runs or not. */
  readonly foreignNodes?: readonly string[];
}

/**
 * Surveys the nodes for other clusters and stored member lists. The survey is skipped if there is a quorum, every
 * running etcd is a healthy member, and all data are of one side.
 */
export async function surveyNodes(
  probe: Probe,
  cluster: PlacedCluster | undefined,
  nodes: readonly NodeState[],
  databases: Databases,
): Promise<SurveyedNodes> {
  // A hanging member has already timed out once, so it does not trigger a survey.
  const hangs = ({ name, report }: NodeState): boolean =>
    cluster?.members.some(({ node, status }) => node === name && status === undefined) === true &&
    (report?.data.owner?.clusterId ?? cluster.id) === cluster.id;
  const examined = nodes.filter(({ report }) => report !== undefined);
  const running = examined.filter(({ report }) => report?.unit.hasProcess);
  const isOrderly = running.every(node => servesOn(node.name, cluster) || hangs(node));
  const isWorking = cluster?.linearizable && cluster.leaderId !== undefined && isOrderly;
  if (isWorking && !(await hasSeveralSides(cluster, nodes, databases))) return { nodes, strangers: [] };

  const silentHosts = nodes.filter(node => !examined.includes(node)).map(({ name }) => name);
  const survey = await surveyCluster(probe, probe.cluster.access, {
    hosts: examined.map(({ name }) => name),
    silentHosts,
    installations: new Map(examined.flatMap(installationOf)),
  });
  const histories = survey.histories.length > 0 ? survey.histories : undefined;
  if (survey.choice.kind === 'undecided')
    return { nodes, strangers: [], undecided: survey.choice.candidates, histories };
  const leftOver = leftOverSides(survey);
  const strangers = runningForeignClusters(survey)
    .filter(other => !leftOver.includes(other))
    .map(other => ({ cluster: other, nodes: running.filter(({ name }) => other.hosts.includes(name)) }));
  const foreign = survey.clusters.filter(one => one !== chosenCluster(survey) && !leftOver.includes(one));
  const foreignNodes = foreign.flatMap(({ hosts }) => hosts);
  if (cluster) return { nodes, strangers, foreignNodes, histories };

  const ownHosts = survey.hosts.filter(({ name }) => chosenCluster(survey)?.hosts.includes(name));
  const withStatus = (node: NodeState): NodeState => {
    const answer = ownHosts.find(({ name }) => name === node.name)?.status;
    const status = answer && valueIfRead(answer);
    return status ? { ...node, status } : node;
  };
  const stored = storedClusterIn(survey);
  return {
    nodes: nodes.map(withStatus),
    strangers,
    foreignNodes,
    histories,
    storedCluster: stored && withPlacedMembers(stored, probe),
  };
}

/** Returns the histories that have lost and do not run beside the cluster. Their nodes are like those of any former member. */
function leftOverSides({ histories }: Survey): readonly FoundCluster[] {
  const kept = keptHistory(histories);
  if (!kept || !serves(kept)) return [];
  const idle = losingHistories(histories).filter(history => !runningLosers(histories).includes(history));
  return idle.map(({ cluster }) => cluster);
}

const servesOn = (name: string, cluster: PlacedCluster | undefined): boolean =>
  cluster?.members.some(({ node, health }) => node === name && health === 'healthy') === true;

type Databases = ReadonlyMap<string, Database | undefined>;

/** True if the data of some node may be of another history than the cluster's. Only a survey can tell. */
export async function hasSeveralSides(
  cluster: PlacedCluster,
  nodes: readonly NodeState[],
  databases: Databases,
): Promise<boolean> {
  const holders = nodes.flatMap(({ name, report }): readonly DataHolder[] => {
    const { owner, historyMs, isRestored, createdMs } = report?.data ?? {};
    const database = databases.get(name);
    const isServing = servesOn(name, cluster);
    const members = isServing ? cluster.members : (database?.members ?? []);
    return owner ? [{ ...owner, name, isServing, members, database, historyMs, isRestored, createdMs }] : [];
  });
  const sides = valueIfRead(await attemptToRead('a database', () => groupSides(holders))) ?? [];
  return sides.length > 1;
}

export function installationOf({ name, report, clockOffsetMs }: NodeState): readonly [string, Installation][] {
  const installation = report && installationIn(report, clockOffsetMs);
  return installation ? [[name, installation]] : [];
}

/**
 * Returns the hosts of the last check that may have another history: those of a split that is still open, those whose data
 * are still to be saved or protected, and all of them if the cluster has lost half of its members at once. The platform may no longer list them.
 */
export function hostsOfFormerSides(memory: Memory, cluster: PlacedCluster | undefined): readonly string[] {
  const { splitHosts = [], unsavedHosts = [], protectedHosts = [], hosts } = memory;
  const others = [...protectedHosts, ...(hasLostQuorumOf(memory, cluster) ? hosts : [])];
  return [...splitHosts, ...unsavedHosts, ...others.map(({ name }) => name)];
}

/** Returns the hosts that would start a history which has lost at their next boot. */
export function hostsThatMayReturn({ nodes, histories }: SurveyedNodes): readonly string[] {
  const enabled = nodes.filter(({ report }) => report && startsAtBoot(report.unit.atBoot));
  return enabled.map(({ name }) => name).filter(name => losingHosts(histories).includes(name));
}

/** Leaves out the nodes of other clusters, unless a member of the user's cluster belongs there. */
export function withoutForeignNodes(
  { nodes, foreignNodes = [] }: SurveyedNodes,
  memberNodes: readonly string[],
): readonly NodeState[] {
  return nodes.filter(({ name }) => !foreignNodes.includes(name) || memberNodes.includes(name));
}

/**
 * Returns the nodes that had a member at the previous status check and still have data. A newly founded cluster may not
 * list them.
 */
export function formerMembersWithData(nodes: readonly NodeState[], { hosts }: Memory): readonly string[] {
  const holders = nodes.filter(({ name, report }) => report?.data.owner && hosts.some(host => host.name === name));
  return holders.map(({ name }) => name);
}
