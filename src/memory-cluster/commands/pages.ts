// Simulates the pages that etcd serves over HTTP.
import { bytesInUse } from '../database.ts';
import { type Etcd, idOf, isVoter, type Server } from '../etcd.ts';
import { decimal } from './keys.ts';
import { lines } from './program.ts';

export const pages: Readonly<Record<string, (server: Server, etcd: Etcd) => string>> = {
  '/version': ({ settings }) => JSON.stringify({ etcdserver: settings.version }),
  '/metrics': (server, etcd) => {
    const { log, database } = server.data;
    // A learner behind a firewall gets its entries over a connection of its own, but its peers' attempts keep failing.
    const connected = etcd
      .peersOf(server)
      .filter(peer => isVoter(peer) || !etcd.closedPeerPorts.has(peer.host.name))
      .map(idOf);
    const peers = log.members.filter(({ id }) => id !== log.memberId);
    return lines([
      ...peers.map(
        ({ id }) =>
          `etcd_network_active_peers{Local="${log.memberId}",Remote="${id}"} ${Number(connected.includes(id))}`,
      ),
      `etcd_mvcc_db_total_size_in_bytes ${database.fileBytes.toExponential()}`,
      `etcd_mvcc_db_total_size_in_use_in_bytes ${bytesInUse(database).toExponential()}`,
      `etcd_server_quota_backend_bytes ${server.settings.quotaBytes.toExponential()}`,
    ]);
  },
  '/debug/vars': (server, etcd) => lines(['{', `"raft.status": ${JSON.stringify(raftStatusOf(server, etcd))}`, '}']),
  '/health': ({ leader, data }) =>
    JSON.stringify({ health: String(leader !== undefined && data.database.fullIds.length === 0) }),
  // This page is only requested together with its headers.
  '/members': ({ data: { log } }) => {
    const members = log.members.map(({ id, peerUrls, isLearner, name, clientUrls }) => {
      const fields = JSON.stringify({ peerURLs: peerUrls, isLearner, name, clientURLs: clientUrls });
      return `{"id":${decimal(id)},${fields.slice(1)}`;
    });
    return lines([`X-Etcd-Cluster-Id: ${log.clusterId}`, '', `[${members.join(',')}]`]);
  },
};

function raftStatusOf(server: Server, etcd: Etcd): object {
  const { leader } = server;
  const { memberId, term, index, members } = server.data.log;
  const status = { id: memberId, term, commit: index, lead: leader ? idOf(leader.server) : '0' };
  if (leader?.server !== server) return { ...status, raftState: 'StateFollower', progress: {} };
  const connected = etcd.peersOf(server).map(idOf);
  const progress = members.map(({ id }) => {
    const match = leader.matches.get(id) ?? 0;
    return [id, { match, next: match + 1, state: connected.includes(id) ? 'StateReplicate' : 'StateProbe' }];
  });
  return { ...status, raftState: 'StateLeader', progress: Object.fromEntries(progress) };
}
