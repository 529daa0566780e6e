// Explains why a member that was added has not joined the cluster.

import type { Advice } from '../../../core/commands/advice.ts';
import { isStarted, votersOf } from '../../../etcd/model/cluster.ts';
import { isFlag } from '../../../etcd/model/flags.ts';
import { parseOptions } from '../../../etcd/model/settings.ts';
import { dataFaultIn } from '../../../facts/host/log/node-log.ts';
import { platformOf } from '../../../platforms/registry.ts';
import { manualSteps, seeLog } from '../../commands.ts';
import type { Finding } from '../../finding.ts';
import type { NodeState, PlacedMember } from '../../situation.ts';
import {
  type ClusterEvidence,
  type ExaminedNode,
  examinedMembers,
  isExamined,
  isJoining,
  labelOf,
  nodeOfMember,
} from '../check.ts';
import { stateOf } from '../node-states.ts';
import { currentSymptoms, isRepairedSince } from '../obstacles.ts';
import { isRegisteredOnLoopback } from '../peer-url.ts';
import { MANY_FAILURES } from '../threats.ts';
import { isSetToJoin } from './initial-cluster.ts';
import { mistypedEntry } from './mistyped-entry.ts';
import { restartCommand } from './process.ts';
import { LAUNCH_MS } from './stopped.ts';

/** Decides what becomes of a voter that has never started. Returns nothing while its etcd runs as that member. */
export function whyNotJoined(
  member: PlacedMember,
  node: NodeState | undefined,
  evidence: ClusterEvidence,
): Finding | undefined {
  const mistyped = mistypedEntry(member, evidence);
  if (mistyped !== undefined) return { kind: 'voter-never-started', text: `${mistyped}, so that voter can't join` };
  if (node && needsCleanUp(node, evidence)) return neverStarted(member, node, evidence);
  if (node?.report?.unit.hasProcess) return undefined;
  return aboutToJoin(member, node, evidence) ?? neverStarted(member, node, evidence);
}

/** True if the node has the data of another cluster or member, or a role on its device. A clean-up ends its failures. */
function needsCleanUp(node: NodeState, evidence: ClusterEvidence): boolean {
  const { name } = stateOf(node, evidence);
  return name === 'started as new' || name === 'added on old data' || node.role?.from === 'node';
}

/**
 * Reports a voter that was added but never started. If the cluster has a quorum, the voter should be removed.
 * Otherwise, starting it may restore the quorum.
 */
function neverStarted(
  member: PlacedMember,
  node: NodeState | undefined,
  evidence: ClusterEvidence,
): Finding | undefined {
  const { cluster, site } = evidence;
  const text = `${labelOf(member)} was added as a voter but never started`;
  const started = votersOf(cluster.members).filter(isStarted);
  const isNeeded = started.length * 2 <= votersOf(cluster.members).length;
  // etcd lets a voter join only with the complete member list, which the platform lacks if a second member also never
  // started.
  const isOnlyOne = cluster.members.every(other => other === member || isStarted(other));
  if (!isNeeded || !isOnlyOne || member.node === undefined)
    return { kind: 'voter-never-started', text: `${text}: it only makes the quorum harder to reach` };
  const isolated = examinedMembers(evidence).find(one => isRegisteredOnLoopback(one.member, one.node));
  if (isolated)
    return {
      kind: 'voter-never-started',
      text: `${text}, and it can't join, because ${isolated.node.name} is registered on loopback; only a quorum could correct that`,
    };
  const runs = (other: PlacedMember): boolean =>
    nodeOfMember(evidence, other)?.report?.unit.hasProcess ?? other.status !== undefined;
  if (!started.every(runs))
    return { kind: 'voter-never-started', text: `${text}, and it can't join while the other voters are down` };
  if (!node || !isJoining(node) || needsCleanUp(node, evidence) || misspeltOption(node, evidence))
    return {
      kind: 'voter-not-joined',
      text: `${text}, and there is no quorum without it. Starting it brings the quorum back, with all data`,
      ...howToJoin(member.node, evidence),
    };
  return {
    kind: 'etcd-starting',
    text: `${platformOf(site.cluster).starter} is starting the new voter on ${node.name}, and there is no quorum without it`,
    note: 'Wait until it answers',
    choices: [seeLog(node, site, 'If that takes more than two minutes, see why')],
  };
}

/** `start-member` needs a node that is set up already if etcd is part of the control plane. */
function howToJoin(node: string, { site, overlay, isPresumed }: ClusterEvidence): Advice & Pick<Finding, 'command'> {
  const { traits, starter } = platformOf(site.cluster);
  if (!traits.starts_members || traits.local_api_servers) return manualSteps(site, overlay).join?.(node) ?? {};
  const command = { playbook: 'start-member', inputs: { node } };
  if (!traits.writes_settings) return { command };
  return {
    command: { ...command, allow: [isPresumed ? 'unseen' : 'voters-down'] },
    note: `As it starts ${node}, ${starter} also restarts the other voter`,
  };
}

/** Reports a new voter that needs only a start, because its node has just been set up or repaired. */
function aboutToJoin(
  member: PlacedMember,
  node: NodeState | undefined,
  evidence: ClusterEvidence,
): Finding | undefined {
  if (!isExamined(node) || !evidence.cluster.linearizable || !isSetToJoin(member, node, evidence)) return undefined;
  const { name, report } = node;
  const { lastFailure, unit, clockMs, changedMs } = report;
  const text = `${name} was added as a voter and is set up to join, but its etcd has not started`;
  if (lastFailure !== undefined && !isCauseGone(node, evidence)) return undefined;
  if (unit.state === 'activating' && !unit.needsReload)
    return clockMs - changedMs < LAUNCH_MS
      ? { kind: 'etcd-starting', text, note: 'That can take a minute' }
      : undefined;
  const hasFailed = lastFailure !== undefined && unit.state !== 'inactive';
  return hasFailed ? { kind: 'voter-not-joined', text, command: restartCommand(node, evidence.site) } : undefined;
}

/** True if the failures in the node's log are those of an earlier member or attempt, so that adding it anew ends them. */
function endsWithCleanUp(node: ExaminedNode, evidence: ClusterEvidence): boolean {
  const { role, report } = node;
  const fault = report.data.owner ? undefined : dataFaultIn(currentSymptoms(report));
  return role === null || fault === 'removed' || fault === 'data-gone' || needsCleanUp(node, evidence);
}

/** Describes an option of the learners' overlay that etcd does not know, if the playbooks would drop it. */
export function misspeltOption(node: NodeState | undefined, { description }: ClusterEvidence): string | undefined {
  if (!node || !description || !isJoining(node)) return undefined;
  const kept = parseOptions(description.learner_options ?? description.options);
  const [name] = [...(node.report?.host?.nextStart?.values ?? [])].flatMap(([flag, { form }]) =>
    form === 'flag' && !isFlag(flag) && !kept.has(flag) ? [flag] : [],
  );
  return name && `etcd on ${node.name} does not know the option --${name} of ${node.role?.name}; the playbooks drop it`;
}

/** False for a new member whose node is yet to be set up for it, because nothing there is evidence about that member. */
export function isSetUp(member: PlacedMember, node: NodeState | undefined, evidence: ClusterEvidence): boolean {
  if (isStarted(member)) return true;
  if (!isExamined(node) || misspeltOption(node, evidence)) return false;
  // No start can succeed under a wrong peer URL, and the node is set up anew when the member is added again.
  if (mistypedEntry(member, evidence) !== undefined) return false;
  return !(node.report.unit.hasProcess ? needsCleanUp : endsWithCleanUp)(node, evidence);
}

/** True if etcd has failed on the node of a new member, and would fail again if the member were only added again. */
export function keepsFailingToJoin(node: ExaminedNode, evidence: ClusterEvidence): boolean {
  const { lastFailure, recentFailures } = node.report;
  // BCM starts a new member a few times before it has issued its certificate.
  const isUsual = isJoining(node) && recentFailures <= MANY_FAILURES;
  // Without a quorum, a new member may fail only because the others do not answer.
  return lastFailure !== undefined && !isUsual && evidence.cluster.linearizable && !isCauseGone(node, evidence);
}

/** A new member exits if no peer answers, as while BCM restarts the voters. */
export const hasFoundNoPeer = ({ report }: ExaminedNode): boolean =>
  report.lastFailure?.includes('cannot fetch cluster info') === true;

function isCauseGone(node: ExaminedNode, { paths = [] }: ClusterEvidence): boolean {
  const reachesPeer = paths.some(({ user, from, end }) => user === 'peer' && from === node.name && end === 'open');
  return isRepairedSince(node.report) || (reachesPeer && hasFoundNoPeer(node));
}
