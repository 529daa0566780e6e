import type { Static } from '../../core/schema.ts';
import { Type } from '../../core/schema.ts';
import type { Cluster, Member, ObservedMember } from '../model/cluster.ts';
import { isStarted, learnersOf, votersOf } from '../model/cluster.ts';
import { quorumStatusOf } from '../model/quorum-status.ts';
import { knownFaults, versionsOf } from '../model/version.ts';
import { ownNodeOf } from './find-member.ts';
import type { ClusterView } from './read-cluster.ts';
import { readEtcdctlVersion } from './reads.ts';
import type { listedMemberSchema, memberSchema } from './schemas.ts';
import { clusterResultProperties } from './schemas.ts';

const clusterResultSchema = Type.Object(clusterResultProperties);

/** Converts a cluster to a module result, including the version of etcdctl that read it. */
export async function toClusterResult({ cluster, client }: ClusterView): Promise<Static<typeof clusterResultSchema>> {
  const etcdctl = await readEtcdctlVersion(client);
  const voters = votersOf(cluster.members);
  const learners = learnersOf(cluster.members);
  const nodesOf = (members: readonly Member[]): string[] =>
    members.flatMap(m => ownNodeOf(client.probe, m, cluster.members) ?? []);
  const versions = [...versionsOf(cluster)];
  return {
    cluster_id: cluster.id,
    leader: cluster.members.find(m => m.id === cluster.leaderId)?.name ?? '',
    voters: voters.length,
    learners: learners.length,
    voter_names: namesOf(voters),
    learner_names: namesOf(learners),
    member_names: namesOf(cluster.members),
    member_nodes: nodesOf(cluster.members),
    voter_nodes: nodesOf(voters),
    healthy_voter_nodes: nodesOf(voters.filter(m => m.health === 'healthy')),
    has_quorum: quorumStatusOf(cluster.members).spareVoters >= 0,
    peer_urls: cluster.members.flatMap(m => m.peerUrls),
    unstarted: cluster.members.some(m => !isStarted(m)),
    versions,
    warnings: versions.flatMap(version => knownFaults(version, 'server')),
    etcdctl_version: etcdctl,
    etcdctl_warnings: [...knownFaults(etcdctl, 'etcdctl')],
    members: cluster.members.map(m => toObservedMemberResult(m, cluster, ownNodeOf(client.probe, m, cluster.members))),
  };
}

export function toMemberResult(m: Member): Static<typeof listedMemberSchema> {
  return {
    id: m.id,
    name: m.name,
    role: m.role,
    started: isStarted(m),
    peer_url: m.peerUrls[0] ?? '',
    peer_urls: [...m.peerUrls],
    client_urls: [...m.clientUrls],
  };
}

function toObservedMemberResult(m: ObservedMember, cluster: Cluster, node = ''): Static<typeof memberSchema> {
  return {
    ...toMemberResult(m),
    node,
    health: m.health,
    leader: m.id === cluster.leaderId,
    version: m.status?.version ?? '',
    db_size: m.status?.dbSizeBytes ?? 0,
    revision: m.status?.revision ?? 0,
    raft_term: m.status?.raftTerm ?? 0,
    raft_index: m.status?.raftIndex ?? 0,
    raft_applied_index: m.status?.raftAppliedIndex ?? 0,
  };
}

const namesOf = (members: readonly Member[]): string[] => members.filter(isStarted).map(m => m.name);
