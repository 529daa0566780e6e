// Checks the connections between members. New connections are tested with probes, and existing ones are read from
// etcd's metrics.

import type { Advice } from '../../../core/commands/advice.ts';
import { offer } from '../../../core/commands/choice.ts';
import { onNode } from '../../../core/manual-steps.ts';
import { describeProperty } from '../../../etcd/model/properties.ts';
import { seeLog, seeSettings, THEN_RESTART } from '../../commands.ts';
import { type Finding, nodesOf } from '../../finding.ts';
import { adviceOnPath, type PathFault } from '../../paths/explain.ts';
import { commonEnd, endsOf, faultsOf, pathEvidence, pathGaps } from '../../paths/faults.ts';
import type { PlacedMember } from '../../situation.ts';
import { certificateObstacles } from '../certificates.ts';
import {
  type Check,
  type ClusterEvidence,
  examinedMembers,
  isExamined,
  labelOf,
  memberReference,
  nodeOfMember,
} from '../check.ts';
import { differencesOf } from '../clues/differences.ts';
import { restartCommand } from '../member/process.ts';
import { quotesFrom } from '../member/quotes.ts';
import { wrongPeerUrl } from '../peer-url.ts';

/**
 * The grace period after a member starts. New connections take a moment, and the peers may not have noticed yet that
 * the old ones are gone.
 */
const CONNECTING_MS = 10_000;

/** True if the metrics of either member report no connection to the other. */
export function isLinkDown({ metrics }: Pick<ClusterEvidence, 'metrics'>, a: PlacedMember, b: PlacedMember): boolean {
  return metrics?.get(a.id)?.links.get(b.id) === false || metrics?.get(b.id)?.links.get(a.id) === false;
}

function isSettled(member: PlacedMember, evidence: ClusterEvidence): boolean {
  const report = nodeOfMember(evidence, member)?.report;
  return member.status !== undefined && (!report || report.clockMs - report.unit.sinceMs > CONNECTING_MS);
}

/**
 * Returns a finding if a member is disconnected from the leader but not from all other members, so that moving the
 * leadership would bring it back.
 */
export function cutFromLeader(member: PlacedMember, evidence: ClusterEvidence): Finding | undefined {
  const peers = evidence.cluster.members.filter(other => other !== member && isSettled(other, evidence));
  const lost = peers.filter(peer => isLinkDown(evidence, member, peer));
  const leader = lost.find(({ id }) => id === evidence.cluster.leaderId);
  if (!leader || !isSettled(member, evidence) || lost.length === peers.length) return undefined;
  return {
    kind: 'cut-from-leader',
    text: `etcd on ${labelOf(member)} serves no client, because it can't reach the leader, ${labelOf(leader)}`,
    note: 'Repair the network between them',
  };
}

export function brokenPeerPaths(evidence: ClusterEvidence): readonly Finding[] {
  const faults = faultsOf('peer', evidence);
  const groups = Map.groupBy(faults, fault => `${fault.layer} ${commonEnd(fault, faults, evidence)}`);
  const findings = [...groups.values()].flatMap(group => aboutPeers(group, faults, evidence) ?? []);
  const isOneCause = new Set(faults.map(({ layer }) => layer)).size === 1 && findings.every(({ node }) => node);
  if (findings.length < 2 || !isOneCause) return findings;
  return findings.map(finding => ({
    ...finding,
    shared: nodes => ({ text: `${finding.text}; those of ${nodes.slice(1).join(', ')} fail likewise` }),
  }));
}

export const checkLinks: Check = evidence => {
  const { cluster, paths = [] } = evidence;
  const isReached = ({ id }: PlacedMember): boolean =>
    paths.filter(({ user, memberId, end }) => user === 'peer' && memberId === id && end === 'open').length > 0;
  const unproven = cluster.members.length > 1 ? cluster.members.filter(member => !isReached(member)) : [];
  return {
    remarks: cluster.members.flatMap(member => describeDeadUrls(member, evidence)),
    gaps: pathGaps('peer', unproven, evidence),
    proof: 'every member can connect to every other',
  };
};

function describeDeadUrls(member: PlacedMember, { paths = [] }: ClusterEvidence): readonly string[] {
  const toMember = paths.filter(({ user, memberId }) => user === 'peer' && memberId === member.id);
  const urls = new Set(toMember.flatMap(({ deadUrls = [] }) => deadUrls));
  return [...urls].map(url => `${labelOf(member)} also has the peer URL ${url}, at which its peers do not reach it`);
}

/** Explains a lost connection by peer URLs that do not work, because etcd uses all those of a member in turn. */
function correctUrls(pair: readonly PlacedMember[], evidence: ClusterEvidence): Advice | undefined {
  const nodes = nodesOf(pair.filter(member => describeDeadUrls(member, evidence).length > 0));
  if (nodes.length === 0) return undefined;
  const updates = nodes.map(node => offer('To remove it', { playbook: 'update-peer-url', inputs: { node } }));
  return {
    note: 'etcd tries all peer URLs of a member in turn, and one of them does not work. Make it reachable, or see that --initial-advertise-peer-urls lacks it and remove it',
    choices: [...updates, { ...THEN_RESTART, purpose: 'If the error stays' }],
  };
}

function aboutPeers(
  group: readonly PathFault[],
  all: readonly PathFault[],
  evidence: ClusterEvidence,
): Finding | undefined {
  const [first] = group;
  if (!first) return undefined;
  const hosts = [...new Set(group.flatMap(({ path }) => endsOf(path, evidence)))].toSorted();
  const members = examinedMembers(evidence).filter(({ node }) => hosts.includes(node.name));
  const odd = members.find(({ node }) => node.name === commonEnd(first, all, evidence));
  const fault = group.find(({ path }) => path.memberId === odd?.member.id) ?? first;
  const { layer, why } = fault;
  const lines = pathEvidence(group, evidence);
  const suspects = [...new Set([odd?.node.name ?? [], hosts].flat())];
  const advice = adviceOnPath(fault, suspects, evidence);
  if (!odd)
    return {
      kind: 'link-down',
      text: `${hosts.join(' and ')} can't reach each other: ${why}`,
      evidence: lines,
      ...advice,
    };
  const { member, node } = odd;
  const text = `connections between ${node.name} and ${hosts.filter(host => host !== node.name).join(', ')} fail: ${why}`;
  const kind = layer === 'connection' ? 'port-blocked' : 'path-broken';
  return { kind, ...memberReference(member), text, evidence: [...lines, ...differencesOf(node, evidence)], ...advice };
}

const PROXY_ERROR = /proxyconnect|Proxy Authentication|Forbidden|Bad Gateway|Service Unavailable|Gateway Time/;

/**
 * Finds members whose connections fail at an HTTP proxy. quorate's own probes use no proxy, so only etcd's log reveals
 * this.
 */
export function behindProxy(evidence: ClusterEvidence): readonly Finding[] {
  return examinedMembers(evidence).flatMap(({ member, node }): readonly Finding[] => {
    // Which of them etcd uses depends on the scheme of the URL, and on the version of Go that it was built with.
    const variables = [...node.report.traits.keys()].filter(trait => /(https?|all)_proxy$/i.test(trait));
    const lines = quotesFrom(node, line => PROXY_ERROR.test(line));
    if (variables.length === 0 || lines.length === 0) return [];
    const { site } = evidence;
    const serves = member.health === 'healthy' && evidence.cluster.linearizable;
    return [
      {
        kind: 'path-broken',
        ...memberReference(member),
        text: `etcd on ${node.name} connects to its peers through a proxy, because of ${variables.map(describeProperty).join(' and ')}, and that fails`,
        evidence: lines,
        note: `Remove ${variables.length === 1 ? 'that variable' : 'these variables'}, or list the members in NO_PROXY`,
        choices: [
          seeSettings(node, site),
          offer('To see those that systemd gives to every service', onNode(node, 'systemctl show-environment')),
          serves ? THEN_RESTART : offer('Then', restartCommand(node, site)),
        ],
      },
    ];
  });
}

/**
 * Reports connections between serving members that etcd's metrics show as down, although the network probes found no
 * fault.
 */
export function lostLinks(evidence: ClusterEvidence): readonly Finding[] {
  const explained = examinedMembers(evidence)
    .filter(({ member, node }) => wrongPeerUrl(member, node) || certificateObstacles(node, evidence).length > 0)
    .map(({ member }) => member);
  const running = evidence.cluster.members
    .filter(member => !explained.includes(member))
    .filter(member => isSettled(member, evidence) && (member.health === 'healthy' || cutFromLeader(member, evidence)));
  const pairs = running.flatMap((a, i) =>
    running
      .slice(i + 1)
      .filter(b => isLinkDown(evidence, a, b))
      .map(b => [a, b]),
  );
  return pairs.map(pair => {
    const nodes = pair.map(member => nodeOfMember(evidence, member)).filter(isExamined);
    const logs = nodes.map(node => seeLog(node, evidence.site, `The log of ${node.name} may show lost packets`));
    return {
      kind: 'link-down',
      concerns: nodesOf(pair),
      text: `${pair.map(labelOf).toSorted().join(' and ')} can't reach each other, according to their metrics`,
      evidence: nodes.flatMap(node => [...quotesFrom(node), ...differencesOf(node, evidence)]),
      ...(correctUrls(pair, evidence) ?? { note: 'The cause was not found', choices: logs }),
    };
  });
}
