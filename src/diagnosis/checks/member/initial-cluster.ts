// Compares the list of members that a new member is started with to the actual members.

import { joinAdvice } from '../../../core/commands/advice.ts';
import type { EtcdSettings } from '../../../core/platform/settings.ts';
import { writtenSettings } from '../../../etcd/model/restart/obstacles.ts';
import { whereSettingsAre } from '../../commands.ts';
import type { Finding } from '../../finding.ts';
import type { NodeState, PlacedCluster, PlacedMember } from '../../situation.ts';
import { type ClusterEvidence, type ExaminedNode, examinedMembers, isExamined, memberReference } from '../check.ts';
import { wrongPeerUrl } from '../peer-url.ts';
import { mistypedEntry } from './mistyped-entry.ts';

const IS_TURNED_AWAY = /validating peerURLs|initial cluster/;

/** Without a quorum, a new member may have these errors only because the others do not answer. */
const FINDS_NO_CLUSTER = /initial.cluster|cluster info|resolve URL|SRV|discovery (service|token|url)/i;

/**
 * Returns a finding if a member cannot join because its --initial-cluster is wrong or missing. etcd's own error is
 * required too, because etcd accepts a different URL that resolves to the same address.
 */
export function wrongInitialCluster(
  member: PlacedMember,
  node: NodeState | undefined,
  evidence: ClusterEvidence,
): Finding | undefined {
  const { cluster } = evidence;
  if (!isExamined(node)) return undefined;
  const { host, lastFailure = '', complaints } = node.report;
  const error = [lastFailure, ...complaints].find(
    line => IS_TURNED_AWAY.test(line) || (cluster.linearizable && FINDS_NO_CLUSTER.test(line)),
  );
  const settings = host && writtenSettings(host);
  if (error === undefined || !settings) return undefined;
  const written = settings.values.get('initial-cluster')?.value ?? '';
  const discovery = [...settings.values.keys()].filter(name => name.startsWith('discovery')).map(name => `--${name}`);
  // If a member is registered with a wrong URL, that is what must be corrected, and not be copied.
  const isMisregistered =
    examinedMembers(evidence).some(other => other.member !== member && wrongPeerUrl(other.member, other.node)) ||
    cluster.members.some(other => mistypedEntry(other, evidence));
  if (listsTheMembers(settings, cluster) || isMisregistered) return undefined;
  // These two characters separate the parts of the list.
  const name = /[,=]/.test(settings.name) ? node.name : settings.name;
  const renaming =
    name === settings.name ? '' : `Set --name to ${name}, because a name must have no comma or equals sign. `;
  // etcd checks only the member's own name, so the others need not have the names that they chose for themselves.
  const nameOf = (one: PlacedMember): string => (one === member ? name : (one.node ?? one.id));
  const wanted = cluster.members.flatMap(one => one.peerUrls.map(url => `${nameOf(one)}=${url}`));
  const removal = discovery.length > 0 ? `, and remove ${discovery.join(' and ')}` : '';
  return {
    kind: 'option-wrong',
    ...memberReference(member),
    text: `etcd on ${node.name} can't join, because its --initial-cluster does not match the members or its own name`,
    evidence: [
      `${node.name} has ${written ? `--initial-cluster=${written}` : 'no --initial-cluster'}`,
      `${node.name} logs: ${error}`,
    ],
    ...joinAdvice(
      `${renaming}Set --initial-cluster to ${wanted.join(',')}${removal}`,
      whereSettingsAre(node, evidence),
    ),
  };
}

function listsTheMembers({ name, values }: EtcdSettings, { members }: PlacedCluster): boolean {
  const written = values.get('initial-cluster')?.value ?? '';
  const hasOwnName = written.split(',').some(entry => entry.startsWith(`${name}=`));
  return hasOwnName && inAnyOrder(urlsByMember(written)) === inAnyOrder(members.map(({ peerUrls }) => peerUrls));
}

/** True if the settings and the data directory of a node let its etcd join as this member. */
export function isSetToJoin({ id }: PlacedMember, { report }: ExaminedNode, { cluster }: ClusterEvidence): boolean {
  const settings = report.host && writtenSettings(report.host);
  if (settings?.values.get('initial-cluster-state')?.value !== 'existing') return false;
  return listsTheMembers(settings, cluster) && (report.data.owner?.memberId ?? id) === id;
}

/** Groups the URLs of `NAME=URL,…` by their names. */
function urlsByMember(list: string): readonly (readonly string[])[] {
  const byName = Map.groupBy(list.split(','), entry => entry.split('=', 1)[0]);
  return [...byName.values()].map(entries => entries.map(entry => entry.slice(entry.indexOf('=') + 1)));
}

function inAnyOrder(members: readonly (readonly string[])[]): string {
  const urls = members.map(ofOne => ofOne.toSorted().join());
  return urls.toSorted().join(' ');
}
