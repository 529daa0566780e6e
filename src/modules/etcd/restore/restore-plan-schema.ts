import { closedObject, type Static, Type } from '../../../core/schema.ts';
import { ENVIRONMENT_MODULE } from '../../../etcd/client/schemas.ts';
import { recordSchema, refillSchema } from './restore-record.ts';

/** Results of other modules have more fields than are read here. */
const OPEN = { additionalProperties: true };

const strings = Type.Array(Type.String());

export const params = closedObject({
  nodes: Type.Array(Type.String(), { minItems: 1, description: 'The nodes of the restored cluster.' }),
  despite_quorum: Type.Boolean({ default: false, description: 'Restore even if the cluster has a quorum.' }),
  snapshot: Type.Object(
    {
      path: Type.String(),
      sha256: Type.String(),
      size: Type.Optional(Type.Integer()),
      has_checksum: Type.Boolean(),
      revision: Type.Integer(),
      written_at: Type.String(),
      checked_at: Type.String(),
    },
    { ...OPEN, description: 'The result of `etcd_snapshot_check`.' },
  ),
  earlier: Type.Object({ record: recordSchema }, { ...OPEN, description: 'The result of `etcd_restore_record`.' }),
  cluster: Type.Object(
    {
      cluster_id: Type.String(),
      members: Type.Array(
        Type.Object(
          { node: Type.String(), role: Type.Optional(Type.String()), db_size: Type.Optional(Type.Integer()) },
          OPEN,
        ),
      ),
      quorum_status: Type.Object(
        { voters: Type.Integer(), healthy: Type.Integer(), spare_voters: Type.Integer() },
        OPEN,
      ),
    },
    { ...OPEN, description: 'The result of `etcd_status`.' },
  ),
  data: Type.Array(Type.Object({ host: Type.String(), revision: Type.Integer(), written_at: Type.String() }, OPEN), {
    description: 'The results of `etcd_data_check` on all nodes of old and new members that answer.',
  }),
  site: Type.Object(
    {
      etcd_cluster: Type.String(),
      platform: Type.Optional(Type.String()),
      overlay: Type.String(),
      data_dir: Type.String(),
      wal_dir: Type.String(),
      data_dirs: Type.Optional(Type.Record(Type.String(), Type.String())),
      wal_dirs: Type.Optional(Type.Record(Type.String(), Type.String())),
      member_names: Type.Optional(Type.Record(Type.String(), Type.String())),
      inputs: Type.String(),
      given_inputs: Type.Optional(Type.Record(Type.String(), Type.String())),
      all_peer_urls: Type.Record(Type.String(), strings),
      nodes: strings,
      bound_nodes: strings,
      other_role_nodes: strings,
      role_hint: Type.Optional(Type.String()),
    },
    { ...OPEN, description: 'The result of `etcd_site`.' },
  ),
  overlay: Type.Object(
    { categories: strings, all_head_nodes: Type.Boolean() },
    { ...OPEN, description: 'The overlay of the members, as `cmsh_overlay` reads it.' },
  ),
  api_servers: Type.Array(Type.Object({ host: Type.String(), runs_as: Type.String(), running: Type.Boolean() }, OPEN), {
    description: 'The `servers` of `api_server_status`.',
  }),
  old_nodes: Type.Array(Type.String(), { description: 'All nodes that run the old cluster, or were configured to.' }),
  environment_module: ENVIRONMENT_MODULE,
});

export const returns = Type.Object({
  restores: Type.Boolean({
    description: 'False if the cluster is already the one restored from this snapshot: at most the last steps remain.',
  }),
  starts: Type.Boolean({
    description:
      'True if members are to be started: after the restore, or because an interrupted one has started only some.',
  }),
  members: Type.Array(Type.String(), { description: 'For `etcd_restore`, like `token` and `bump_revision`.' }),
  token: Type.String(),
  bump_revision: Type.Integer({ description: '0 if the etcd on a node cannot bump the revision.' }),
  revision_note: Type.String({ description: 'What happens to the revision, in a few words.' }),
  builds_ahead: Type.Boolean({
    description:
      'True if the old cluster has a quorum, and every node has room to build the new data while it still serves.',
  }),
  order_note: Type.String({
    description: 'If a disk has no room for that: which one, in a few words. Otherwise empty.',
  }),
  newer_node: Type.String({
    description: 'A node whose data are newer than the snapshot, of another history, or unreadable.',
  }),
  newer_data: Type.String({ description: 'How new they are, in words.' }),
  conflict: Type.String({ description: 'How they differ from the snapshot, with both sides.' }),
  voters: Type.Array(Type.String(), {
    description:
      'The nodes that must be voters at the end: `nodes`, or the present voters of a cluster that was restored before.',
  }),
  record: recordSchema,
  refill: refillSchema,
  watchers: Type.String({
    description: 'If the revision is not bumped: what to restart afterwards, with the commands.',
  }),
});

export type Params = Static<typeof params>;
export type Result = Static<typeof returns>;

export const dataDirOf = (site: Params['site'], node: string): string => site.data_dirs?.[node] ?? site.data_dir;
