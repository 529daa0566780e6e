// Presents the evidence of `status` as the state from which a playbook would start.
import type { NodeFacts } from '../../../etcd/model/node-table.ts';
import { roleOf, withRole } from '../../../etcd/model/preconditions/node-states.ts';
import type { HostReading, SiteNodes, StartingState } from '../../../etcd/model/preconditions/situation.ts';
import { isLeftOver } from '../../../facts/host/node-report.ts';
import type { EtcdRoleSource } from '../../../platforms/manual-steps.ts';
import { platformOf } from '../../../platforms/registry.ts';
import { nodesOf } from '../../finding.ts';
import type { NodeState } from '../../situation.ts';
import { type ClusterEvidence, type ExaminedNode, isExamined } from '../check.ts';

/** Returns the examined nodes, including those on which another cluster runs. */
export const allNodes = ({ nodes, strangers = [] }: ClusterEvidence): readonly NodeState[] => [
  ...nodes,
  ...strangers.flatMap(stranger => stranger.nodes).filter(({ name }) => !nodes.some(node => node.name === name)),
];

export function startingStateOf(evidence: ClusterEvidence): StartingState {
  const { cluster, hashes, description } = evidence;
  const nodes = allNodes(evidence);
  return {
    ...cluster,
    clusterId: cluster.id,
    hashes,
    site: nodes.reduce(withOwnRole, description ?? siteFromNodes(evidence)),
    hosts: new Map(nodes.filter(isExamined).map(node => [node.name, readingOf(node)])),
    bootIds: Object.fromEntries(nodes.filter(node => !isExamined(node)).map(({ name }) => [name, ''])),
  };
}

function readingOf({ report: { data, unit, host } }: ExaminedNode): HostReading {
  return { owner: data.owner, runs: unit.hasProcess || unit.state === 'activating', settings: host };
}

/** The platform is not asked about a healthy cluster, and may not answer in time. Then the nodes show where etcd is set up. */
function siteFromNodes(evidence: ClusterEvidence): SiteNodes {
  const { cluster, spares, site, overlay = '' } = evidence;
  const examined = allNodes(evidence).filter(isExamined);
  const running = examined.filter(({ report }) => isLeftOver(report, cluster)).map(({ name }) => name);
  const nodes = [...new Set([...nodesOf(cluster.members), ...running])];
  const urls = cluster.members.flatMap(({ name, node, peerUrls }) => {
    const advertised = examined.find(one => one.name === node)?.report.settings.get('initial-advertise-peer-urls');
    const [url] = name === '' && advertised ? advertised.split(',') : peerUrls;
    return node === undefined || url === undefined ? [] : [[node, url]];
  });
  return {
    traits: platformOf(site.cluster).traits,
    overlay,
    peer_urls: Object.fromEntries(urls),
    nodes,
    configured_nodes: nodes,
    joining_nodes: [],
    free_nodes: spares,
    taken_nodes: [],
    bound_nodes: [],
  };
}

/** Adds the role that BCM reports for a node, unless the site already says more about it. */
function withOwnRole(site: SiteNodes, { name, role: source }: NodeState): SiteNodes {
  if (source === undefined) return site;
  if (source === null) return withRole(site, name, 'none');
  const [role, known] = [kindOf(source), roleOf(name, site)];
  if (role === known || (role === 'members' && known !== 'none')) return site;
  return withRole({ ...site, other_roles: { [name]: [source], ...site.other_roles } }, name, role);
}

function kindOf({ from, isForLearners, isTrial }: EtcdRoleSource): NodeFacts['role'] {
  if (isForLearners) return 'learners';
  if (isTrial) return 'trial';
  return from === 'overlay' ? 'members' : 'other';
}
