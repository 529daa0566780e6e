// The scripts that place, open and read snapshots. Each is described at the top of its file.
import { loadScript, ON_EXIT, shellVariables } from './load.ts';
import { namedScript } from './named-script.ts';

/** The storage that BCM's head nodes share with the nodes. It need not be in /etc/fstab. */
export const SHARED_STORAGE = '/cm/shared';

export const CHECK_ROOM = loadScript('check-room');
/** The shell functions that check the place of a snapshot, or that of a member's copy. */
export const STORAGE_CHECKS =
  shellVariables({ SHARED_STORAGE }) + CHECK_ROOM + loadScript('is-mounted-from') + loadScript('list-unmounted');
export const INSPECT_COPY_PLACE = namedScript('inspect-copy-place', STORAGE_CHECKS + loadScript('inspect-copy-place'));
export const MAKE_SCRATCH = namedScript('make-scratch', CHECK_ROOM + loadScript('make-scratch'));
export const UNPACK_SNAPSHOT = namedScript('unpack-snapshot', CHECK_ROOM + loadScript('unpack-snapshot'));

export const LIST_COPIES = namedScript('list-copies', ON_EXIT + loadScript('list-copies'));
export const SNAPSHOT_SCHEDULE = namedScript('snapshot-schedule');
export const OPEN_COPY = namedScript('open-copy');
export const TAKE_FROM_COPY = CHECK_ROOM + loadScript('take-from-copy');

const SCRATCH_ETCD = ON_EXIT + loadScript('scratch-etcd');
export const TEST_RESTORE = namedScript('test-restore', SCRATCH_ETCD + loadScript('test-restore'));
export const EXPORT_OBJECTS = namedScript('export-objects', SCRATCH_ETCD + loadScript('export-objects'));

/** The identity with which scratch-etcd.sh starts its member. The peer URL is a Unix socket in its own directory. */
export const SCRATCH = { name: 'scratch', peerUrl: 'unix://peer:0', dataDir: 'data' } as const;

/** The exit status of scratch-etcd.sh if etcd rejects the snapshot, as opposed to a problem with the host. */
export const SNAPSHOT_FAILS = 3;
