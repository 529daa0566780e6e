// Compares the list of etcd servers that each API server has with the voters.

import { offer } from '../../../core/commands/choice.ts';
import { isBroken } from '../../../etcd/client/paths/follow.ts';
import { UNIT } from '../../../host/scripts/find-api-server.ts';
import { listsAll } from '../../../platforms/kubernetes/api-server.ts';
import { platformOf } from '../../../platforms/registry.ts';
import type { Finding } from '../../finding.ts';
import type { ApiServerReport, PlacedMember } from '../../situation.ts';
import { awaitsResume } from '../../unfinished-run.ts';
import { type ClusterEvidence, labelOf } from '../check.ts';
import { cutOffApiServers } from '../network/clients.ts';

/** Reports the lists that a change of members has left behind. While members are still changing, any list is provisional. */
export function outdatedLists(evidence: ClusterEvidence): readonly Finding[] {
  const { cluster, site, apiServers = [], lock } = evidence;
  const { traits, starter } = platformOf(site.cluster);
  const isSettled = cluster.members.every(({ role, health }) => role === 'voter' && health === 'healthy');
  if (!isSettled || cluster.alarms.length > 0 || lock || awaitsResume(evidence) || traits.local_api_servers) return [];
  if (traits.updates_api_servers && !rolesMatchMembers(evidence)) return [];
  const cutOff = cutOffApiServers(evidence);
  const outdated = apiServers
    .filter(({ host, isRunning }) => isRunning && !cutOff.includes(host))
    .map(server => ({ server, faults: faultsOfList(server, evidence) }))
    .filter(({ faults }) => faults.length > 0);
  if (outdated.length === 0) return [];
  const finding: Finding = {
    kind: 'api-server-outdated',
    text: `the API server on ${outdated.map(({ server }) => server.host).join(', ')} has an outdated list of etcd members`,
    evidence: outdated.map(({ server, faults }) => `--etcd-servers on ${server.host} ${faults.join(', and ')}`),
  };
  const urls = cluster.members.flatMap(({ clientUrls }) => clientUrls.slice(0, 1)).toSorted();
  if (!traits.updates_api_servers)
    return [{ ...finding, note: `Set --etcd-servers to ${urls.join(',')}, on one host at a time` }];
  if (outdated.some(({ server }) => server.podPid !== undefined))
    return [{ ...finding, command: { playbook: 'update-api-servers' } }];
  const note = `${starter} writes this list into the unit, and restarts it within a minute of a change`;
  return [{ ...finding, note, choices: [offer('If this lasts, on one host at a time', `systemctl restart ${UNIT}`)] }];
}

/** The platform takes the list from its roles, so these must be put right first. */
function rolesMatchMembers({ nodes, cluster }: ClusterEvidence): boolean {
  return nodes.every(({ name, role }) => {
    const isMember = cluster.members.some(({ node }) => node === name);
    return role === undefined || isMember === (role !== null && !role.isForLearners);
  });
}

function faultsOfList({ host, options, podPid }: ApiServerReport, evidence: ClusterEvidence): readonly string[] {
  const { cluster, site, paths = [] } = evidence;
  const urls = options?.get('etcd-servers')?.split(',') ?? [];
  const unplaced = urls.filter(url => !cluster.members.some(member => leadsTo(url, member)));
  const dead = unplaced.filter(url => paths.some(path => path.from === host && path.url === url && isBroken(path)));
  // Any other URL may be a load balancer, or another name of a member.
  const isUnderstood = urls.length > 0 && dead.length === unplaced.length;
  const lacking = isUnderstood ? cluster.members.filter(member => !urls.some(url => leadsTo(url, member))) : [];
  const isManaged = platformOf(site.cluster).traits.updates_api_servers;
  // A site that writes the list itself may leave voters out on purpose.
  if (!isManaged && dead.length === 0) return [];
  // After a removal, the platform leaves the process of a unit running with its old list.
  if (isManaged && podPid === undefined && lacking.length === 0) return [];
  const faults = dead.map(url => `has ${url}, which is not a member`);
  return lacking.length > 0 ? [`lacks ${lacking.map(labelOf).toSorted().join(', ')}`, ...faults] : faults;
}

const leadsTo = (url: string, member: PlacedMember): boolean =>
  member.clientUrls.some(own => listsAll([url], { [member.node ?? member.name]: own }));
