import { CLUSTER_MODULE_DEFAULT, CLUSTER_NAME_DEFAULT } from '../../core/parameters/cluster-defaults.ts';
import { Type } from '../../core/schema.ts';

/** This parameter is shared by all modules that reach etcd, directly or through their guards. */
export const ENVIRONMENT_MODULE = Type.String({
  ...CLUSTER_MODULE_DEFAULT,
  description:
    'The environment module that provides etcdctl, its endpoint and its certificates. If omitted or empty, etcd is reached as the cluster of the run is, whatever its name.',
});

export const ETCD_CLUSTER = Type.String({
  ...CLUSTER_NAME_DEFAULT,
  pattern: '^([A-Za-z0-9_.:][A-Za-z0-9_.:-]*)?$',
  description: 'The name of the etcd cluster. If omitted or empty, it is the cluster of the run, whatever its name.',
});

/** The connection parameters that all etcd modules share. `accessOf` reads them. */
export const accessParams = {
  environment_module: ENVIRONMENT_MODULE,
  endpoints: Type.Optional(
    Type.Array(Type.String({ pattern: '^https?://' }), {
      minItems: 1,
      description: 'Client URLs of the cluster, instead of the environment module.',
    }),
  ),
  cacert: Type.Optional(
    Type.String({ description: 'With `endpoints`: the path of the certificate of the authority.' }),
  ),
  cert: Type.Optional(Type.String({ description: 'With `endpoints`: the path of the client certificate.' })),
  key: Type.Optional(Type.String({ description: 'With `endpoints`: the path of the key of the client certificate.' })),
  etcdctl: Type.Optional(
    Type.String({ description: 'The path of etcdctl, where it is another than the one on the PATH.' }),
  ),
  via: Type.Optional(
    Type.Array(Type.String(), {
      minItems: 1,
      description:
        'Hosts on which etcdctl may be run; the first that answers is used. Default: the hosts of the group `etcd`, and where there are none, the host of the task.',
    }),
  ),
};

const memberProperties = {
  id: Type.String({ description: 'The ID, in hex.' }),
  name: Type.String({ description: 'Empty for a member that never started.' }),
  role: Type.Enum(['voter', 'learner']),
  started: Type.Boolean(),
  peer_url: Type.String({ description: 'The first of `peer_urls`.' }),
  peer_urls: Type.Array(Type.String()),
  client_urls: Type.Array(Type.String()),
};

/** The schema of a member as `member list` reports it. */
export const listedMemberSchema = Type.Object(memberProperties);

/** A member with the status that it reported. */
export const memberSchema = Type.Object({
  ...memberProperties,
  node: Type.String({ description: 'The host of the inventory on which it runs; empty if there is none.' }),
  health: Type.Enum(['healthy', 'unhealthy', 'unknown'], {
    description:
      'Of a voter: it answers linearizable reads. Of a learner: it answers at all. Unknown: it was not asked.',
  }),
  leader: Type.Boolean(),
  version: Type.String({ description: 'Of its etcd; empty where it did not answer.' }),
  db_size: Type.Integer({ description: 'Bytes; 0 where it did not answer.' }),
  revision: Type.Integer({ description: '0 where it did not answer.' }),
  raft_term: Type.Integer({ description: '0 where it did not answer.' }),
  raft_index: Type.Integer({ description: '0 where it did not answer.' }),
  raft_applied_index: Type.Integer({ description: '0 where it did not answer.' }),
});

export const alarmSchema = Type.Object({
  member_id: Type.String(),
  alarm: Type.String({ description: '`NOSPACE`, `CORRUPT`, or the number of another.' }),
});

/** The result fields that `etcd_health` and `etcd_status` share. */
export const clusterResultProperties = {
  cluster_id: Type.String({ description: 'In hex.' }),
  leader: Type.String({ description: 'The name of the leader; empty where there is none.' }),
  voters: Type.Integer({ description: 'How many members have a vote, unstarted ones included.' }),
  learners: Type.Integer({ description: 'How many members are learners, unstarted ones included.' }),
  voter_names: Type.Array(Type.String(), { description: 'Unstarted members, which have no name, are left out.' }),
  learner_names: Type.Array(Type.String(), { description: 'Unstarted members, which have no name, are left out.' }),
  member_names: Type.Array(Type.String(), { description: 'Unstarted members, which have no name, are left out.' }),
  member_nodes: Type.Array(Type.String(), {
    description: 'The hosts of the inventory on which members run, or are to run.',
  }),
  voter_nodes: Type.Array(Type.String(), { description: 'Those of `member_nodes` that have a voter.' }),
  healthy_voter_nodes: Type.Array(Type.String(), { description: 'Those of `voter_nodes` whose voter is healthy.' }),
  has_quorum: Type.Boolean({ description: 'True if a majority of the voters is healthy.' }),
  peer_urls: Type.Array(Type.String(), { description: 'Of all members, unstarted ones included.' }),
  unstarted: Type.Boolean({ description: 'True where a member was added that never started.' }),
  versions: Type.Array(Type.String(), { description: 'The versions of etcd that run, each once, oldest first.' }),
  warnings: Type.Array(Type.String(), { description: 'Known defects of these versions.' }),
  etcdctl_version: Type.String({ description: 'Of the etcdctl that was used; empty where it does not say.' }),
  etcdctl_warnings: Type.Array(Type.String(), {
    description: 'Known defects of that etcdctl, for people who type its commands. quorate works around them.',
  }),
  members: Type.Array(memberSchema),
};
