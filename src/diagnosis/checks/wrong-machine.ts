// Detects that the address of a node leads to the machine of another node, as after a mix-up in DHCP.

import { tcpUrlsIn } from '../../etcd/model/restart/listen-clash.ts';
import type { Finding } from '../finding.ts';
import type { ClusterEvidence, ExaminedNode } from './check.ts';

const isSameName = (a: string, b: string): boolean => a.split('.')[0] === b.split('.')[0];

/**
 * Reports a machine that has both the host name and the peer URL of another node. Either alone proves nothing, because
 * an inventory may use any names, and settings may have been copied. The settings, certificates and data on such a
 * machine look wrong, but are right for the node that it really is.
 */
export function wrongMachine({ name, address, report }: ExaminedNode, evidence: ClusterEvidence): Finding | undefined {
  const { hostName, settings, addresses, data } = report;
  if (hostName === undefined || isSameName(hostName, name)) return undefined;
  const other = evidence.nodes.find(node => isSameName(node.name, hostName));
  if (!other) return undefined;
  const addressesOfOther = [other.address, ...(other.report?.addresses ?? [])].filter(one => !addresses.includes(one));
  // The platform may already have rewritten the settings for the new address, but the data still name their member.
  const { members } = evidence.storedCluster ?? evidence.cluster;
  const owner = members.find(({ id }) => id === data.owner?.memberId);
  const urls = [settings.get('initial-advertise-peer-urls'), ...(owner?.peerUrls ?? [])];
  const peerUrl = urls
    .flatMap(list => tcpUrlsIn(list))
    .find(({ hostname }) => isSameName(hostname, other.name) || addressesOfOther.includes(hostname));
  if (!peerUrl) return undefined;
  return {
    kind: 'wrong-machine',
    text: `the address of ${name}, ${address}, leads to the machine ${other.name}`,
    evidence: [`that machine has the host name ${hostName}, and its member has the peer URL ${peerUrl.origin}`],
    note: `Give ${name} and ${other.name} their former addresses back. Leave their settings, certificates and data as they are`,
  };
}
