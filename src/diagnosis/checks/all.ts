import { describeLateRead } from '../../host/timeouts.ts';
import { checkAlarms } from './alarms.ts';
import { checkApiServers } from './api-servers.ts';
import { checkBackups } from './backups.ts';
import { checkCertificates } from './certificates.ts';
import { type Check, type ClusterEvidence, describeUnexamined, examinedMembers, WITHOUT_QUORUM } from './check.ts';
import { checkClocks } from './clocks.ts';
import { checkSettings } from './compare.ts';
import { checkData } from './data.ts';
import { checkIdentity } from './identity.ts';
import { checkRestart } from './member/next-start.ts';
import { checkClients } from './network/clients.ts';
import { checkLinks } from './network/links.ts';
import { checkLatency, checkLeader } from './service/performance.ts';
import { checkRequests } from './service/requests.ts';
import { pastFailures } from './threats.ts';

/** A check that has failed shows no gaps, so the late reads are also noted by themselves. */
function noteLateReads({ lateReads = [] }: ClusterEvidence): readonly string[] {
  return lateReads.length > 0 ? [`not measured: ${[...new Set(lateReads.map(describeLateRead))].join('; ')}`] : [];
}

const checkMembers: Check = evidence => ({
  remarks: [
    ...examinedMembers(evidence).flatMap(({ member, node }) => (member.health === 'healthy' ? pastFailures(node) : [])),
    ...noteLateReads(evidence),
  ],
  gaps: describeUnexamined(evidence),
  proof: 'every voter answers, and its unit, disk and data directory are in order',
});

const checkMembership: Check = ({ cluster }) => ({
  gaps: cluster.linearizable ? [] : [WITHOUT_QUORUM],
  proof: 'no learner is left over, and etcd runs on no other node',
});

/** The checks to which the rules belong. The cluster counts as healthy only if all of them pass. */
export const CHECKS = {
  members: checkMembers,
  restart: checkRestart,
  settings: checkSettings,
  alarms: checkAlarms,
  'other-clusters': () => ({ proof: 'no other cluster runs on the hosts that answer' }),
  identity: checkIdentity,
  data: checkData,
  leader: checkLeader,
  links: checkLinks,
  clients: checkClients,
  requests: checkRequests,
  latency: checkLatency,
  certificates: checkCertificates,
  clocks: checkClocks,
  membership: checkMembership,
  'api-servers': checkApiServers,
  backups: checkBackups,
  runs: () => ({ proof: 'no run is under way or unfinished' }),
} satisfies Record<string, Check>;

export type CheckName = keyof typeof CHECKS;
