// Checks whether clients on other hosts can reach the members.

import { joinAdvice } from '../../../core/commands/advice.ts';
import { isLoopbackHost } from '../../../core/survey/loopback.ts';
import { isBroken, type Path } from '../../../etcd/client/paths/follow.ts';
import { votersOf } from '../../../etcd/model/cluster.ts';
import { certificateFault } from '../../../facts/certificate.ts';
import { seeSettings } from '../../commands.ts';
import type { Finding } from '../../finding.ts';
import { adviceOnPath, isInNetwork } from '../../paths/explain.ts';
import { endsOf, faultsOf, pathEvidence, pathGaps, targetOfPath } from '../../paths/faults.ts';
import type { PlacedMember } from '../../situation.ts';
import { type Check, type ClusterEvidence, isExamined, labelOf, memberReference, nodeOfMember } from '../check.ts';
import { differencesOf } from '../clues/differences.ts';

const clientPaths = ({ paths = [] }: ClusterEvidence): readonly Path[] => paths.filter(({ user }) => user !== 'peer');

const isReached = (memberId: string | undefined, evidence: ClusterEvidence): boolean =>
  clientPaths(evidence).some(path => path.memberId === memberId && path.end === 'open');

export const checkClients: Check = evidence => {
  const voters = votersOf(evidence.cluster.members);
  const unproven = voters.filter(({ id }) => !isReached(id, evidence));
  return {
    gaps: [...pathGaps('client', unproven, evidence), ...onLoopbackOnly(evidence)],
    proof:
      voters.length > 1
        ? 'every voter answers at its client URL, from another host'
        : 'the voter answers at its client URL',
  };
};

/** From another host, such a URL leads to that host's own member, so an answer proves nothing. */
function onLoopbackOnly(evidence: ClusterEvidence): readonly string[] {
  const voters = votersOf(evidence.cluster.members);
  const isLoopback = (url: string): boolean => isLoopbackHost(URL.parse(url)?.hostname ?? '');
  const hidden = voters.filter(
    ({ clientUrls, peerUrls }) => clientUrls.length > 0 && clientUrls.every(isLoopback) && !peerUrls.some(isLoopback),
  );
  if (hidden.length === 0 || voters.length === 1) return [];
  return [
    `etcd on ${hidden.map(labelOf).toSorted().join(', ')} advertises only loopback to clients, so those that take their endpoints from the member list fail on other hosts. For them, put the node's address into --advertise-client-urls`,
  ];
}

export const unreachableMembers = (evidence: ClusterEvidence): readonly Finding[] =>
  evidence.cluster.members.flatMap(member => whyUnreachable(member, evidence) ?? []);

function whyUnreachable(member: PlacedMember, evidence: ClusterEvidence): Finding | undefined {
  const node = nodeOfMember(evidence, member);
  if (!isExamined(node)) return undefined;
  const other = evidence.cluster.members.find(({ id }) => id !== member.id && id === member.status?.memberId);
  // If the node has a copy of that member's data, its settings are not at fault.
  if (other && other.id === node.report.data.owner?.memberId) return undefined;
  if (other)
    return {
      kind: 'clients-blocked',
      ...memberReference(member),
      text: `etcd on ${node.name} advertises ${member.clientUrls.join(', ')} to clients, but ${labelOf(other)} answers there`,
      note: 'Set its --advertise-client-urls to its own address',
      choices: [seeSettings(node, evidence.site)],
    };
  const fault = faultsOf('client', evidence).find(({ path }) => path.memberId === member.id);
  if (!fault || (member.health === 'healthy' && isReached(member.id, evidence))) return undefined;
  const { path, layer, why } = fault;
  // Skip the fault if peer connections between the same two hosts fail in the same way, because the peer check reports
  // that.
  const hosts = faultsOf('peer', evidence)
    .filter(peer => peer.layer === layer || peer.layer === 'source')
    .map(peer => endsOf(peer.path, evidence));
  if (hosts.some(ends => ends.includes(node.name) && ends.includes(path.from)) || hasWrongCertificate(path, evidence))
    return undefined;
  return {
    kind: 'clients-blocked',
    ...memberReference(member),
    text: `clients on other hosts can't reach etcd on ${node.name}: ${why}`,
    evidence: [...pathEvidence([fault], evidence), ...differencesOf(node, evidence)],
    ...adviceOnPath(fault, endsOf(path, evidence), evidence),
  };
}

/** True if the path uses a faulty client certificate, which the certificate check reports. */
function hasWrongCertificate({ from, files }: Path, { clientCertificates = [], nowMs }: ClusterEvidence): boolean {
  return clientCertificates.some(
    ({ node, certificate }) =>
      node === from && certificate.file === files?.cert && certificateFault(certificate, [], nowMs),
  );
}

/** Returns the hosts whose Kubernetes API server cannot reach any of its etcd endpoints. */
export function cutOffApiServers(evidence: ClusterEvidence): readonly string[] {
  const byHost = Map.groupBy(
    clientPaths(evidence).filter(({ user }) => user === 'api-server'),
    ({ from }) => from,
  );
  return [...byHost].filter(([, paths]) => paths.every(isBroken)).map(([host]) => host);
}

export function cutOffFindings(evidence: ClusterEvidence): readonly Finding[] {
  const urls = votersOf(evidence.cluster.members).flatMap(({ clientUrls }) => clientUrls);
  return cutOffApiServers(evidence).flatMap((host): readonly Finding[] => {
    const faults = faultsOf('api-server', evidence).filter(({ path }) => path.from === host);
    const [first] = faults;
    if (!first || hasWrongCertificate(first.path, evidence)) return [];
    const target = targetOfPath(first.path, evidence);
    if (target && whyUnreachable(target.member, evidence)) return [];
    const advice = adviceOnPath(first, endsOf(first.path, evidence).toReversed(), evidence);
    const servers = `The API server has its URLs in --etcd-servers; the members are at ${urls.join(',')}`;
    const finding: Finding = {
      kind: 'api-server-cut-off',
      node: host,
      text: `the API server on ${host} reaches none of its etcd servers: ${first.why}`,
      evidence: pathEvidence(faults, evidence),
      ...(isInNetwork(first.layer) ? advice : { ...joinAdvice(first, servers), suspects: 'anywhere' }),
    };
    return [finding];
  });
}

/**
 * Names who cannot reach a cluster that has a quorum: "clients" if all client connections fail, or "the API servers" if
 * all of theirs do.
 */
export function whoIsLockedOut(paths: readonly Path[]): string | undefined {
  const areBroken = (some: readonly Path[]): boolean =>
    some.length > 0 && some.every(path => isBroken(path) && path.end !== 'answer');
  if (areBroken(paths.filter(({ user }) => user !== 'peer'))) return 'clients';
  return areBroken(paths.filter(({ user }) => user === 'api-server')) ? 'the API servers' : undefined;
}
