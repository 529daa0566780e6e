import { commandFor } from '../../../core/commands/next-command.ts';
import { Failure } from '../../../core/failure.ts';
import type { Host } from '../../../core/host.ts';
import { SNAPSHOT_SUMS, WITHOUT_PROXY } from '../../../host/read-command.ts';
import { ON_EXIT } from '../../../host/scripts/on-exit.ts';
import { CHECK_ROOM } from '../../../host/scripts/snapshots.ts';
import { bytesIn, watchTransfer } from '../../../host/transfer.ts';
import type { Client } from '../client.ts';
import { etcdctlArgv, lastLine } from '../client.ts';
import { readSettings } from '../read-settings.ts';
import { findDeletedDatabase } from '../restart/next-start.ts';
import { databaseIn } from '../stored-database.ts';
import { dataPathsIn } from '../survey/member-data.ts';
import { parseSnapshotSums, snapshotContents } from './check.ts';

/** The storage that BCM's head nodes share with the nodes. It need not be in /etc/fstab. */
const SHARED_STORAGE = '/cm/shared';

/**
 * Saves a snapshot as the file `$2` in the directory `$1`, by running the remaining arguments with a temporary name
 * appended. `SNAPSHOT_BYTES` is its expected size, for which there must be room. It prints up to three lines: the sums, the final name if the snapshot is complete, and any file system that
 * should hold it but is not mounted. This is a single job, so it finishes even if quorate is killed, and leaves a
 * complete snapshot or nothing. Partial files of a crashed host are removed by its next snapshot, or by any snapshot
 * after a day. If two snapshots in one second have the same name, the next of `$2-2` … `$2-9` is used. Before coreutils
 * 8.24, `sync` flushes everything instead of one file.
 */
export const SAVE_SNAPSHOT = [
  CHECK_ROOM,
  ON_EXIT,
  `sums() { ${SNAPSHOT_SUMS}; }`,
  'directory=$1/; to=$1/$2; here=$(uname -n)',
  'partial=$1/.$2.$here.$$.partial',
  'shift 2',
  // The snapshot contains Kubernetes secrets.
  'umask 077',
  'mkdir -p -m 0700 -- "$directory" || exit',
  'for left in "$directory".etcd-*".$here".*.partial*; do',
  '  maker=${left%.partial*}; maker=${maker##*.}',
  '  [ ! -e "$left" ] || [ -d "/proc/$maker" ] || rm -f -- "$left"',
  'done',
  'find "$directory" -maxdepth 1 -name ".etcd-*.partial*" -mmin +1440 -exec rm -f -- {} +',
  'check_room "$directory" "${SNAPSHOT_BYTES:-0}" || exit',
  'on_exit \'rm -f -- "$partial" "$partial.part"\'',
  '"$@" "$partial" > /dev/null && measured=$(sums "$partial") || exit',
  'printf "%s\\n" "$measured"; set -- $measured',
  '[ "$2" = "$3" ] && [ $(($1 % 512)) -eq 32 ] || exit 0',
  'sync -- "$partial" || exit',
  'name=$to; n=1; mv -n -T -- "$partial" "$to"',
  'while [ -e "$partial" ]; do n=$((n + 1)); [ "$n" -lt 10 ] || exit 1; to=$name-$n; mv -n -T -- "$partial" "$to"; done',
  'sync -- "$directory" || exit',
  'printf %s "$to"',
  `for point in ${SHARED_STORAGE} $(awk '$1 !~ /^#/ && $2 ~ /^\\/./ { print $2 }' /etc/fstab 2> /dev/null); do`,
  '  case $to in "${point%/}"/*) ! command -v mountpoint > /dev/null || mountpoint -q "$point" || printf "\\n%s" "$point" ;; esac',
  'done',
].join('\n');

/**
 * Makes the snapshot `$2` by copying the idle database `$1` and appending its SHA-256, as etcd does. Fails if the
 * database changes meanwhile.
 */
export const COPY_DATABASE = [
  'cp -- "$1" "$2" && sum=$(sha256sum < "$2") && [ "$sum" = "$(sha256sum < "$1")" ] || exit',
  `printf "$(printf %s "\${sum%% *}" | sed 's/../\\\\x&/g')" >> "$2"`,
].join('\n');

/** The source of a snapshot: the client URL of a responsive member, or the database file of an unresponsive one. */
type SnapshotSource = { readonly endpoint: string } | { readonly database: string };

export interface SavedSnapshot {
  readonly path: string;
  /** The file size in bytes. */
  readonly size: number;
  /** The snapshot's revision, or 0 if no tool on the host can read it. */
  readonly revision: number;
  /** The SHA-256 of the database inside the snapshot, in hex. */
  readonly sha256: string;
  /**
   * The mount point of a file system that should hold the snapshot but is not mounted, which leaves the file on the
   * host's own disk. Normally empty.
   */
  readonly unmounted: string;
}

/**
 * Saves a member's snapshot on `host`, and gives it its final name only after verifying it. `bytes` is the expected
 * size, or 0. Throws Failure `command-failed` if a command fails, `stalled` if no data arrives, and `task-failed` if
 * the file is incomplete. A failure leaves nothing behind.
 */
export async function saveSnapshot(
  host: Host,
  client: Client,
  o: { readonly from: SnapshotSource; readonly bytes: number; readonly directory: string; readonly name: string },
): Promise<SavedSnapshot> {
  const directory = o.directory.replace(/(?<!\/)\/+$/, '');
  const save =
    'endpoint' in o.from
      ? etcdctlArgv(client, ['snapshot', 'save'], { endpoints: [o.from.endpoint] })
      : ['bash', '-c', COPY_DATABASE, 'bash', o.from.database];
  const transfer = {
    what: `taking a snapshot on ${host.name}`,
    total: o.bytes,
    // An incomplete snapshot has a name that begins with a dot.
    measure: () => bytesIn(host, directory, `.${o.name}.`),
    findObstacle: async () => ('endpoint' in o.from ? await failureIfDeleted(host) : undefined),
  };
  const out = await watchTransfer(host, transfer, stop =>
    host.run(['sh', '-c', SAVE_SNAPSHOT, 'sh', directory, o.name, ...save], {
      stop,
      environment: { ...WITHOUT_PROXY, ...client.login, SNAPSHOT_BYTES: String(o.bytes) },
    }),
  );
  const [sums = '', path = '', point = ''] = out.stdout.split('\n');
  if (out.code !== 0)
    throw new Failure('command-failed', `no snapshot could be taken on ${host.name}: ${lastLine(out.stderr)}`, {
      hint: `check that ${directory} exists, is writable and has free space: ssh ${host.name} df -h ${directory}; or give another one with -e backup_dir=DIRECTORY`,
    });
  const measured = parseSnapshotSums(
    `${directory}/${o.name}`,
    sums,
    'check the free space on that file system: df -h; then run the playbook again',
  );
  const { revision } = await snapshotContents(client, path, argv => host.run(argv));
  const isExportedHere = point === SHARED_STORAGE && host.group('headnode').includes(host.name);
  return { path, revision, ...measured, unmounted: isExportedHere ? '' : point };
}

/** etcd opens its database anew for a snapshot. If the file was deleted, it neither sends anything nor reports an error. */
async function failureIfDeleted(host: Host): Promise<Failure | undefined> {
  if ((await findDeletedDatabase(host)) === undefined) return undefined;
  const path = databaseIn(dataPathsIn((await readSettings(host)).running).dataDir);
  const next = { playbook: 'snapshot-without-quorum', inputs: { node: host.name } };
  return new Failure(
    'task-failed',
    `etcd on ${host.name} cannot send a snapshot, because its database ${path} was deleted`,
    {
      hint: `do not stop etcd, which has the only copy open. Save that file: ${commandFor(host, next)}`,
      next: [next],
    },
  );
}
