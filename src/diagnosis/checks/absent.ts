// Reports the members and future members that cannot be examined, because their host is unknown or not up.

import type { Advice } from '../../core/commands/advice.ts';
import { offer } from '../../core/commands/choice.ts';
import type { AdvisedNode } from '../../core/manual-steps.ts';
import type { Shutdown } from '../../core/survey/cluster-memory.ts';
import { isStarted, votersOf } from '../../etcd/model/cluster.ts';
import { quorumStatusOf } from '../../etcd/model/quorum-status.ts';
import type { LoginProblem } from '../../facts/host/examine.ts';
import { deviceStatusOf } from '../../platforms/device-status.ts';
import { platformOf } from '../../platforms/registry.ts';
import { manualSteps, onNode, type SiteInputs } from '../commands.ts';
import { HOST_FACTS, lateFacts } from '../facts.ts';
import type { Finding } from '../finding.ts';
import type { HostFact, NodeState, PlacedMember } from '../situation.ts';
import { isReinstalling } from '../unfinished-run.ts';
import { timeOf } from '../words.ts';
import { type ClusterEvidence, isExamined, labelOf, memberReference, nodeOfMember, possibleHosts } from './check.ts';

/**
 * Reports a voter whose host is unknown. This does not prove the member faulty: the inventory may be incomplete, or
 * etcd may use addresses that only the host itself knows.
 */
export function hostUnknown({ name, peerUrls }: PlacedMember, evidence: ClusterEvidence): Finding {
  const text = `the voter ${name} does not answer, and no host that answers has its address, ${peerUrls.join(', ')}`;
  const silent = possibleHosts(evidence).map(node => node.name);
  const reinstalled = evidence.spares.find(node => node === name && isReinstalling(evidence.unfinishedRun, node));
  if (reinstalled !== undefined)
    return {
      kind: 'host-unknown',
      text: `${reinstalled} has come back from its installation without the address of its member, ${peerUrls.join(', ')}`,
      note: 'Give it that address again. If it is to keep its new one, follow the steps under "Only if"',
    };
  if (silent.length === 0)
    return { kind: 'host-unknown', text, note: 'Check etcd on that host, or add the host to the inventory' };
  return {
    kind: 'host-unknown',
    text: `${text}. It may be on ${silent.join(' or ')}, which can't be asked`,
    note: `Check the power, the network and the ssh login of ${silent.join(' and ')}`,
  };
}

/** True if the node runs BCM's installer. It may answer ssh there, but what it shows says nothing about its member. */
export const isInInstaller = ({ deviceStatus = '' }: NodeState): boolean => deviceStatus.startsWith('INSTALL');

/** Reports the nodes that an unfinished run is waiting for, although they are no members. */
export function absentNodes(evidence: ClusterEvidence): readonly Finding[] {
  const { absentNodes: nodes = [], setback } = evidence.unfinishedRun ?? {};
  return setback === 'declined' ? [] : nodes.map(node => ({ ...whyUnexamined(node, evidence), node: node.name }));
}

export const isAbsentNode = ({ node }: Finding, { unfinishedRun: run }: ClusterEvidence): boolean =>
  run?.absentNodes?.some(({ name }) => name === node) === true;

export function whyUnexamined(node: NodeState, evidence: ClusterEvidence): Finding {
  const { site, cluster, unfinishedRun: run, unsavedHosts = [] } = evidence;
  const { name, deviceStatus, isSlow, loginProblem } = node;
  const status = deviceStatusOf(deviceStatus);
  if (status?.meaning === 'installation-failed')
    return {
      kind: 'installation-failed',
      text: `the installation of ${name} has failed (its status is ${deviceStatus})`,
      ...manualSteps(site).repairInstallation?.(node),
    };
  if (node.isInMaintenance)
    return {
      kind: 'installation-failed',
      text: `${name} is in the maintenance mode of its installer, which only another boot ends`,
      ...manualSteps(site).leaveInstaller?.(node),
    };
  if (node.awaitsConfirmation) return installerWaits(node, site);
  const unread = isInInstaller(node) ? undefined : partlyExamined(node);
  if (unread) return unread;
  if (status?.meaning === 'in-transition')
    return {
      kind: 'node-starting',
      text: `${name} ${status.text} (its status is ${deviceStatus})`,
      note:
        deviceStatus === 'GOING_DOWN' ? 'Wait until it is up. If it stays off, switch it on' : 'Wait until it is up',
    };
  if (isSlow)
    return {
      kind: 'node-slow',
      text: `${name} is up, but too slow to be examined`,
      note: 'Wait, then check again',
      choices: [offer('If it stays slow, find out why', onNode(node, 'top'))],
    };
  const shutdown = evidence.shutdowns?.find(one => one.node === name);
  const isBack = cluster.members.some(member => member.node === name && member.health === 'healthy');
  const canStart = platformOf(site.cluster).steps !== '';
  if (shutdown && canStart && node.role !== null && !(loginProblem && isBack))
    return { ...aboutShutdown(shutdown, evidence), evidence: loginProblem ? [describeProblem(loginProblem)] : [] };
  if (loginProblem)
    return {
      kind: 'login-fails',
      text: `etcd on ${name} can't be examined, because ${describeProblem(loginProblem)}`,
      note: loginProblem.fix,
    };
  const absence = whyAway(node);
  const neverStarted = cluster.members.some(member => member.node === name && !isStarted(member));
  const needsNoData = neverStarted || isReinstalling(run, name) || run?.absentNodes?.includes(node);
  // The role is what keeps provisioning from deleting the data directory.
  const hasOwnFinding = unsavedHosts.includes(name);
  if (node.role !== null || needsNoData || hasOwnFinding) return absence;
  return {
    kind: absence.kind,
    text: absence.text,
    note: `It lacks the role that runs etcd, so an ordinary boot would delete any data that it has. Prevent that first, with the command below. ${absence.note}`,
    choices: [offer('To keep its data', { playbook: 'protect-data', inputs: { nodes: [name] } })],
  };
}

/** Without a quorum, the node counts as any other that is off, so that there is a plan in case it never returns. */
function aboutShutdown({ node, user, atMs, note }: Shutdown, { cluster }: ClusterEvidence): Finding {
  const text = `${node} was shut down by ${user} at ${timeOf(atMs)}${note && ` (${note})`}`;
  const command = { playbook: 'start-member', inputs: { node } };
  if (!cluster.linearizable) return { kind: 'node-off', text, command };
  const { spareVoters } = quorumStatusOf(cluster.members);
  const tolerance = spareVoters === 0 ? 'no other voter may fail' : `only ${spareVoters} more may fail`;
  const isVoter = votersOf(cluster.members).some(member => member.node === node);
  return {
    kind: 'member-shut-down',
    text: isVoter ? `${text}; until it is back, ${tolerance}` : text,
    command,
    note: 'When its repair is done, bring it back',
  };
}

export function installerWaits(node: AdvisedNode, site: SiteInputs): Finding {
  return {
    kind: 'installer-waits',
    text: `the installer of ${node.name} waits for a person to confirm its FULL install`,
    ...manualSteps(site).answerInstaller?.(node),
    isLast: true,
  };
}

function describeProblem({ why, lacksRights, isOfScript }: LoginProblem): string {
  return isOfScript ? why : `the login ${lacksRights ? 'lacks rights' : 'fails'}: ${why}`;
}

/** The reason why a host was not examined, and what to do about it. */
type Obstacle = Advice & { readonly why: string };

function failingLog(node: NodeState): Obstacle | undefined {
  const error = node.report?.unit.logError;
  if (error === undefined) return undefined;
  return {
    why: `its log could not be read: ${error}`,
    choices: [offer('Find out why this fails', onNode(node, 'journalctl --unit=etcd'))],
  };
}

function whyAway({ name, deviceStatus }: NodeState): Finding {
  const status = deviceStatusOf(deviceStatus);
  if (deviceStatus !== 'DOWN')
    return {
      kind: 'node-unreachable',
      text: `${name} does not answer over ssh${status?.meaning === 'unwatched' ? `, and ${status.text}` : ''}`,
      note: 'Check its power and its network',
    };
  return {
    kind: 'node-off',
    text: `${name} is off, or has lost its network`,
    note: 'Switch it on. If it is on, check its address and its link at its console',
    shared: nodes => ({
      text: `${nodes.join(', ')} are off, or have lost their network`,
      note: 'Switch them on. If they are on, check their addresses and links at their consoles',
    }),
  };
}

/**
 * The facts outside a host's report that can explain why its member is down. They are listed by name, because an older
 * recording lacks every newer fact, and its hosts would then be reported as too slow.
 */
const TELLING_FACTS: readonly HostFact[] = [
  'isSlow',
  'loginProblem',
  'clockOffsetMs',
  'deviceStatus',
  'role',
  'nextStart',
  'installedVersion',
  'damage',
  'status',
  'revision',
  'database',
];

/** Reports a member that is down, if a fact is missing that could tell why. */
export function partlyExamined(node: NodeState): Finding | undefined {
  const { name } = node;
  const unread = [...lateFacts(node), ...TELLING_FACTS.filter(fact => node.unread?.includes(fact))];
  if (unread.length === 0) return undefined;
  const log = failingLog(node);
  if (log)
    return { kind: 'login-fails', text: `etcd on ${name} does not answer, and ${log.why}`, choices: log.choices };
  return {
    kind: 'node-slow',
    text: `etcd on ${name} does not answer, and these were not read there: ${describeFacts(unread)}`,
    note: 'Check again. If they stay unread, look at the load and the disks of that host',
  };
}

const describeFacts = (facts: readonly HostFact[]): string => facts.map(fact => HOST_FACTS[fact]).join(', ');

/**
 * Warns of the members that serve although little is known of their hosts. A full disk or a lack of memory makes a host
 * slow, so the hosts that miss their examination are the likeliest to have a fault.
 */
export function servingUnexamined(evidence: ClusterEvidence): readonly Finding[] {
  const needsHosts = platformOf(evidence.site.cluster).traits.starts_members;
  return evidence.cluster.members.flatMap((member): Finding[] => {
    const node = nodeOfMember(evidence, member);
    const late = node ? lateFacts(node) : [];
    if (member.health !== 'healthy' || (isExamined(node) && late.length === 0) || !(node || needsHosts)) return [];
    const { why, ...advice } = node ? obstacleToExamination(node, late) : HOST_UNKNOWN;
    const text = `etcd on ${labelOf(member)} serves, but its host was not ${node?.report ? 'fully ' : ''}examined: ${why}`;
    return [{ kind: 'not-examined', ...memberReference(member), text, ...advice }];
  });
}

const HOST_UNKNOWN = {
  why: 'no host that answers has its address',
  note: 'Add its host to the inventory. If it is there, check the ssh login',
};

function obstacleToExamination(node: NodeState, late: readonly HostFact[]): Obstacle {
  if (node.loginProblem) return { why: node.loginProblem.why, note: node.loginProblem.fix };
  const log = failingLog(node);
  if (log) return log;
  if (node.isSlow || late.length > 0)
    return {
      why: node.isSlow ? 'it is too slow' : `${describeFacts(late)} could not be read in time`,
      note: 'Check again',
      choices: [
        offer('If the host stays slow, look at its load and its disks', onNode(node, 'top -b -n 1 | head; df -h')),
      ],
    };
  return { why: 'it does not answer over ssh', choices: [offer('Find out why this fails', onNode(node, 'true'))] };
}
