import { Failure } from '../../../core/failure.ts';
import type { Host } from '../../../core/host.ts';
import { SNAPSHOT_SUMS, WITHOUT_PROXY } from '../../../host/read-command.ts';
import { bytesIn, watchTransfer } from '../../../host/transfer.ts';
import type { Client } from '../client.ts';
import { etcdctlArgv, lastLine } from '../client.ts';
import { parseSnapshotSums, snapshotContents } from './check.ts';

/** What BCM's head nodes share with the nodes. It need not be in /etc/fstab. */
const SHARED_STORAGE = '/cm/shared';

/**
 * Takes a snapshot into the directory `$1`, as the file `$2`, by the command that follows, to which a temporary name is added. Prints its
 * sums, in a second line its name, unless it is incomplete, and in a third a file system that should hold it and is not mounted.
 * All in one job, so that it completes even if quorate
 * is killed, and leaves a complete snapshot or nothing. What a host left that went down under it goes with the next
 * snapshot that is taken there, or with any after a day. Where the name is taken, because two were taken in a second, it gets
 * the next of `$2-2` … `$2-9`. coreutils before 8.24 write out everything instead of one file.
 */
export const SAVE_SNAPSHOT = [
  `sums() { ${SNAPSHOT_SUMS}; }`,
  'directory=$1/; to=$1/$2; here=$(uname -n)',
  'partial=$1/.$2.$here.$$.partial',
  'shift 2',
  // Secrets of Kubernetes lie in it.
  'umask 077',
  'mkdir -p -m 0700 -- "$directory" || exit',
  'for left in "$directory".etcd-*".$here".*.partial*; do',
  '  maker=${left%.partial*}; maker=${maker##*.}',
  '  [ ! -e "$left" ] || [ -d "/proc/$maker" ] || rm -f -- "$left"',
  'done',
  'find "$directory" -maxdepth 1 -name ".etcd-*.partial*" -mmin +1440 -exec rm -f -- {} +',
  'trap \'rm -f -- "$partial" "$partial.part"\' EXIT; trap "exit 143" HUP INT TERM',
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
 * Makes a snapshot `$2` of a database `$1` that nobody writes to: its copy, and the SHA-256 of it, as etcd itself ends one. Fails where
 * the database changes meanwhile.
 */
export const COPY_DATABASE = [
  'cp -- "$1" "$2" && sum=$(sha256sum < "$2") && [ "$sum" = "$(sha256sum < "$1")" ] || exit',
  `printf "$(printf %s "\${sum%% *}" | sed 's/../\\\\x&/g')" >> "$2"`,
].join('\n');

/** A member that answers, by its client URL, or the database of one that does not. */
type SnapshotSource = { readonly endpoint: string } | { readonly database: string };

export interface SavedSnapshot {
  readonly path: string;
  /** Bytes. */
  readonly size: number;
  /** 0 where no tool on the host tells it. */
  readonly revision: number;
  /** Of the database in it, in hex. */
  readonly sha256: string;
  /** The mount point at which nothing is mounted, so that the file is on the host's own disk; otherwise empty. */
  readonly unmounted: string;
}

/**
 * Takes a snapshot on `host` from one member and verifies it; only then it gets its name. Throws Failure `command-failed` where
 * a command fails, `stalled` where no data arrives, `task-failed` where the file is not a complete snapshot; nothing is left behind then. `bytes` is the
 * expected size, or 0.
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
    // Until a snapshot is whole, its name begins with a dot.
    measure: () => bytesIn(host, directory, `.${o.name}.`),
  };
  const out = await watchTransfer(host, transfer, stop =>
    host.run(['sh', '-c', SAVE_SNAPSHOT, 'sh', directory, o.name, ...save], {
      stop,
      environment: { ...WITHOUT_PROXY, ...client.login },
    }),
  );
  const [sums = '', path = '', point = ''] = out.stdout.split('\n');
  if (out.code !== 0)
    throw new Failure('command-failed', `no snapshot could be taken on ${host.name}: ${lastLine(out.stderr)}`, {
      hint: `check that ${directory} exists, is writable and has free space: ssh ${host.name} df -h ${directory}`,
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
