// The parameters and the result of `etcd_snapshot`.
import { closedObject, Type } from '../../../core/schema.ts';
import { MEMBER_PATTERN } from '../../../etcd/client/find-member.ts';
import { accessParams } from '../../../etcd/client/schemas.ts';
import { PATH } from '../../common/paths.ts';
import { keepParam, retentionFields } from '../../common/retention.ts';

export const params = closedObject({
  directory: Type.String({
    default: '/cm/shared/backup/etcd',
    pattern: '^/',
    description:
      'The directory for the snapshot, on storage that is not tied to one node. Created if it does not exist.',
  }),
  member: Type.Optional(
    Type.String({
      pattern: MEMBER_PATTERN,
      description:
        'The name, the node or the peer URL of the voter to take the snapshot from. Default: a healthy voter, preferably a follower; under the alarm CORRUPT, one that has the data of the majority.',
    }),
  ),
  not_from: Type.Optional(
    Type.String({
      description: 'A node whose member is used only if no other is healthy, such as one that is about to be removed.',
    }),
  ),
  without_quorum: Type.Boolean({
    default: false,
    description:
      'Take the snapshot from `member` alone, even if there is no quorum or its etcd is stopped. `member` must be the name of its host.',
  }),
  data_dir: Type.String({
    ...PATH,
    default: '/var/lib/etcd',
    description: "With `without_quorum`: etcd's data directory. Its database is copied if etcd does not answer.",
  }),
  reuse: Type.Boolean({
    default: false,
    description:
      'Reuse a snapshot of this cluster that the run has completed in the last ten minutes, if it still exists, even if the members have changed.',
  }),
  keep: keepParam('snapshots of the same member in `directory`'),
  ...accessParams,
});

export const returns = Type.Object({
  path: Type.String(),
  size: Type.Integer({ description: 'Bytes.' }),
  revision: Type.Integer({ description: '0 if no tool on the host can read it.' }),
  sha256: Type.String({ description: 'The checksum of the database, in hex, as at the end of the file.' }),
  member: Type.String({ description: 'The name of the voter from which the snapshot was taken.' }),
  member_id: Type.String(),
  host: Type.String({ description: 'The host on which the snapshot was taken.' }),
  cluster_id: Type.String(),
  membership: Type.String({ description: 'The IDs and roles of the members at that time; empty without quorum.' }),
  unmounted: Type.String({
    description:
      'If the task has failed because the storage of `directory` is not mounted: its mount point. Otherwise empty.',
  }),
  may_lack_writes: Type.Boolean({
    description: 'True if it is a copy of the database of a stopped member, whose log may hold later writes.',
  }),
  ...retentionFields,
  taken_at_ms: Type.Integer({ description: 'The start time, in milliseconds since the epoch.' }),
  completed_at_ms: Type.Optional(
    Type.Integer({ description: 'The time at which the snapshot was complete and verified.' }),
  ),
});
