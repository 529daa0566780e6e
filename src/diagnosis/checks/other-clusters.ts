// Finds etcd processes on the cluster's hosts that are not members. Clients that reach one see different data.

import { offer } from '../../core/commands/choice.ts';
import { acceptChoice, describeCandidates, howToChoose } from '../../etcd/client/survey/survey.ts';
import { losingHistories, undecidedHistories } from '../../etcd/model/histories/decide.ts';
import { describeCluster, isEmpty } from '../../etcd/model/survey/clusters.ts';
import { isDefaultPeerUrl } from '../../etcd/model/survey/host.ts';
import { manualSteps, onNode } from '../commands.ts';
import { type Finding, subjectsOf } from '../finding.ts';
import type { ForeignCluster, NodeState } from '../situation.ts';
import type { ClusterEvidence } from './check.ts';
import { aboutLosingHistory } from './split/histories.ts';
import { runningLoneFounder } from './split/lone-founder.ts';

export function undecidedCluster({ undecided, histories }: ClusterEvidence): Finding | undefined {
  if (!undecided || undecidedHistories(histories).length > 0) return undefined;
  return { kind: 'cluster-undecided', text: describeCandidates(undecided), ...howToChoose(undecided) };
}

export function separateClusters(evidence: ClusterEvidence): readonly Finding[] {
  const { strangers = [], nodes } = evidence;
  const findings = strangers.flatMap(stranger => {
    const history = losingHistories(evidence.histories).find(({ cluster }) =>
      stranger.nodes.some(({ name }) => cluster.hosts.includes(name)),
    );
    const stop = history && aboutLosingHistory(history, evidence);
    if (stop) return [stranger.nodes.reduce(withOwner, stop)];
    return stranger.nodes.map(node => withOwner(aboutStranger(node, stranger, evidence), node));
  });
  const founder = runningLoneFounder(nodes);
  const isReported = subjectsOf(findings).some(node => node === founder?.name);
  return founder && !isReported ? [...findings, aboutLoneFounder(founder, evidence)] : findings;
}

function separateMember(node: NodeState, { site, overlay }: ClusterEvidence): Finding {
  return {
    kind: 'cluster-apart',
    node: node.name,
    text: `the member on ${node.name} runs as a separate cluster, and answers clients in place of the others`,
    command: manualSteps(site, overlay).stop(node),
    note: `Stop it. Its data stay on ${node.name}: what was written only there is not in the cluster`,
  };
}

/** Replaces the command for an etcd that the platform has not started, because that would not stop it. */
function withOwner(finding: Finding, node: NodeState): Finding {
  const pid = node.report?.host?.conditions?.pid;
  if (!pid || node.report?.unit.state !== 'inactive') return finding;
  const owner = offer('The unit of etcd does not run it. To see what does', onNode(node, `systemctl status ${pid}`));
  return { ...finding, command: undefined, choices: [owner, ...(finding.choices ?? [])] };
}

function aboutLoneFounder(node: NodeState, evidence: ClusterEvidence): Finding {
  const others = evidence.nodes.filter(other => other !== node && other.report?.data.owner);
  const stops = others.map(other => manualSteps(evidence.site, evidence.overlay).stop(other));
  const purpose = `Only if you meant to recover the cluster from ${node.name}, stop the others instead`;
  return { ...separateMember(node, evidence), choices: [offer(purpose, stops.join(' && '))] };
}

const RESTORED_ALONE =
  "its data have etcd's default peer URL, like a snapshot that was restored without --initial-cluster";

function aboutStranger(node: NodeState, { cluster }: ForeignCluster, evidence: ClusterEvidence): Finding {
  const common = separateMember(node, evidence);
  // The default peer URL may also come from the data, although the process has the settings of a member.
  const listening = node.report?.host?.running?.values.get('listen-peer-urls')?.value;
  if (cluster.isUnconfigured && (listening === undefined || isDefaultPeerUrl(listening)))
    return {
      ...common,
      kind: 'stray-etcd',
      text: `${node.name} runs an etcd with default settings, as a package starts it; it is not a member`,
      note: 'Stop it; its data are kept',
    };
  const text = `etcd on ${node.name} runs as a separate cluster: ${describeCluster(cluster)}`;
  if (isEmpty(cluster)) return { ...common, text, note: 'Stop it. No key of the v3 API was ever written to it' };
  return {
    ...common,
    text,
    evidence: cluster.isUnconfigured ? [RESTORED_ALONE] : undefined,
    choices: [offer('If that is the right cluster instead', acceptChoice(cluster).command)],
  };
}

/**
 * True if an interrupted restore has left the old data on some hosts and the new data on others. Resuming the restore
 * resolves this.
 */
export function isHalfRestored({ undecided, unfinishedRun }: ClusterEvidence): boolean {
  const isStopped = undecided?.every(({ servingHosts }) => servingHosts.length === 0) === true;
  return isStopped && unfinishedRun?.playbook === 'restore-cluster';
}
