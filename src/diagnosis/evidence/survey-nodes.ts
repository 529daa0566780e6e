// Surveys the hosts to find other clusters, and the members of a cluster that has no quorum.

import type { Probe } from '../../core/host.ts';
import {
  chosenCluster,
  runningForeignClusters,
  storedClusterIn,
  surveyCluster,
} from '../../etcd/client/survey/survey.ts';
import type { Installation } from '../../etcd/model/survey/host.ts';
import { valueIfRead } from '../../etcd/model/value-or-reason.ts';
import { installationIn } from '../../facts/host/installation.ts';
import type { ForeignCluster, NodeState, PlacedCluster, Situation } from '../situation.ts';
import type { Memory } from './memory.ts';
import { withPlacedMembers } from './read-members.ts';

export interface SurveyedNodes extends Pick<Situation, 'storedCluster' | 'undecided'> {
  /** The surveyed nodes. If no member list is available, each includes the status reported by its own etcd. */
  readonly nodes: readonly NodeState[];
  readonly strangers: readonly ForeignCluster[];
  /** The nodes with a member or with data of another cluster, whether its etcd runs or not. */
  readonly foreignNodes?: readonly string[];
}

/**
 * Surveys the nodes for other clusters and stored member lists. The survey is skipped if there is a quorum and every
 * running etcd is a healthy member.
 */
export async function surveyNodes(
  probe: Probe,
  cluster: PlacedCluster | undefined,
  nodes: readonly NodeState[],
): Promise<SurveyedNodes> {
  const isHealthyMember = ({ name }: NodeState): boolean =>
    cluster?.members.some(({ node, health }) => node === name && health === 'healthy') === true;
  // A hanging member has already timed out once, so it does not trigger a survey.
  const hangs = ({ name, report }: NodeState): boolean =>
    cluster?.members.some(({ node, status }) => node === name && status === undefined) === true &&
    (report?.data.owner?.clusterId ?? cluster.id) === cluster.id;
  const examined = nodes.filter(({ report }) => report !== undefined);
  const running = examined.filter(({ report }) => report?.unit.hasProcess);
  const isOrderly = running.every(node => isHealthyMember(node) || hangs(node));
  if (cluster?.linearizable && cluster.leaderId !== undefined && isOrderly) return { nodes, strangers: [] };

  const silentHosts = nodes.filter(node => !examined.includes(node)).map(({ name }) => name);
  const survey = await surveyCluster(probe, probe.cluster.access, {
    hosts: examined.map(({ name }) => name),
    silentHosts,
    installations: new Map(examined.flatMap(installationOf)),
  });
  if (survey.choice.kind === 'undecided') return { nodes, strangers: [], undecided: survey.choice.candidates };
  const strangers = runningForeignClusters(survey).map(other => ({
    cluster: other,
    nodes: running.filter(({ name }) => other.hosts.includes(name)),
  }));
  const foreignNodes = survey.clusters.filter(one => one !== chosenCluster(survey)).flatMap(({ hosts }) => hosts);
  if (cluster) return { nodes, strangers, foreignNodes };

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
    storedCluster: stored && withPlacedMembers(stored, probe),
  };
}

export function installationOf({ name, report, clockOffsetMs }: NodeState): readonly [string, Installation][] {
  const installation = report && installationIn(report, clockOffsetMs);
  return installation ? [[name, installation]] : [];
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
