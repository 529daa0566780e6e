// The parameters and the result of `rsync_dir`.
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { accessParams } from '../../etcd/client/schemas.ts';
import { PATH } from '../common/paths.ts';
import { walDirParam } from '../etcd/wal-dir-param.ts';

export const params = closedObject({
  src: Type.String({ ...PATH, description: 'The directory whose contents to copy.' }),
  dest: Type.String({ ...PATH, description: 'The destination directory, on the same host.' }),
  marker: Type.Enum(['write', 'check', 'none'], {
    default: 'none',
    description:
      "`write`: `src` is a member's data, and a marker is written next to the copy. `check`: `src` is such a copy, and is restored only if its marker proves that it is not stale. `none`: `src` is not a member's data.",
  }),
  delete: Type.Optional(
    Type.Boolean({
      description: 'Delete files that exist only in `dest`. By default, only a copy with a marker does so.',
    }),
  ),
  on_stale: Type.Enum(['fail', 'leave'], {
    default: 'fail',
    description:
      'With `check`: whether a stale copy fails the task, or is left unused. With `leave`, `stale` in the result says why.',
  }),
  wal_dir: walDirParam,
  unless_active: Type.String({
    default: 'etcd',
    pattern: '^[A-Za-z0-9@:._\\\\-]+$',
    description: "The systemd unit that must not run while a member's data are copied.",
  }),
  ...accessParams,
});

export const returns = Type.Object({
  src: Type.String(),
  dest: Type.String(),
  stale: Type.String({
    description: 'With `check` and `on_stale: leave`: why the copy was not restored; otherwise empty.',
  }),
  member_id: Type.String({ description: "The member ID from the marker, in hex; empty if it is not a member's data." }),
  last_index: Type.Integer({
    description: "The last entry of the raft log in the copy; 0 if it is not a member's data.",
  }),
  copies: Type.Optional(
    Type.Array(Type.String(), {
      description: 'With `marker: write`, if a copy was made: the paths of the new and the previous copy.',
    }),
  ),
});

export type Params = Static<typeof params>;

/** A member's data must be copied exactly. Any other destination may have files of its own. */
export const deletesOthers = (given: Params): boolean => given.delete ?? given.marker !== 'none';
