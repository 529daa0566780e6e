// The directories into which a snapshot is restored.
import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { pathRefusal } from '../../common/paths.ts';
import { type Listing, list } from '../../files/rsync_dir-compare.ts';

/**
 * The temporary directory for restored data. It is inside the data directory, so that its contents can be renamed into
 * place even if the data directory is a mount point.
 */
export const TEMPORARY = '.quorate-restore';

export interface RestoreTarget {
  readonly dataDir: string;
  /** The directory of the write-ahead log. Empty if the log is in its default place, `member/wal`. */
  readonly walDir: string;
  readonly data: Listing;
  readonly wal: Listing;
  /** The directories, out of `dataDir` and `walDir`, whose contents must be moved aside. */
  readonly occupied: readonly string[];
}

/**
 * Lists the data and log directories that a restore will replace. Throws a Failure if one is a system directory, or
 * holds something other than a member's files.
 */
export async function readTarget(probe: Probe, dataDir: string, walDir: string): Promise<RestoreTarget> {
  const wrong = pathRefusal(dataDir, true) ?? (walDir === '' ? undefined : pathRefusal(walDir, true));
  if (wrong !== undefined) throw new Failure('invalid-value', wrong);
  const data = await list(probe, dataDir);
  const wal = walDir === '' ? { exists: false, entries: [] } : await list(probe, walDir);
  const [inData, inWal] = [contentsOf(data), contentsOf(wal)];
  // A log that lies in the data directory is moved with it.
  const isWalInside = walDir.startsWith(`${dataDir}/`);
  const hasLog = inWal.some(entry => /\.(wal|tmp)$/.test(entry));
  if (inData.length > 0 && !inData.includes('member/') && !(isWalInside && wal.exists))
    throw foreignContents(probe, `${dataDir} on ${probe.name} does not contain the data of a member`, inData);
  if (inWal.length > 0 && !hasLog)
    throw foreignContents(probe, `${walDir} on ${probe.name} does not contain a write-ahead log`, inWal);
  const occupied: string[] = [];
  if (inData.length > 0) occupied.push(dataDir);
  if (hasLog && !isWalInside) occupied.push(walDir);
  return { dataDir, walDir, data, wal, occupied };
}

const contentsOf = ({ entries }: Listing): readonly string[] =>
  entries.filter(entry => !entry.startsWith('lost+found/') && !entry.startsWith(`${TEMPORARY}/`));

function foreignContents(probe: Probe, problem: string, entries: readonly string[]): Failure {
  return new Failure('task-failed', `${problem}, but ${entries.slice(0, 3).join(', ')}`, {
    hint: `name the directory that etcd uses on ${probe.name}, or move its contents away`,
  });
}

/**
 * Moves the contents of the data directory `$1` and of the log directory `$4` to `<directory>.aside/$3`, and the
 * restored data from `$1/$2` into their place, with the owner of `$1`. If this is interrupted, the member has no log,
 * and the next run restores it again. coreutils before 8.24 have no `sync -f`.
 */
export const PUT_IN_PLACE = `set -e
flush() { sync -f "$1" 2>/dev/null || sync; }
contents() { directory=$1 kept=$2; shift 2; find -H "$directory" -mindepth 1 -maxdepth 1 ! -name "$kept" ! -name lost+found "$@"; }
aside() {
  [ -d "$1" ] && [ -n "$(contents "$1" "$2")" ] || return 0
  mkdir -p -m 0700 -- "$1.aside/$3"
  contents "$1" "$2" -exec mv -t "$1.aside/$3" -- {} +
}
chown -R --reference="$1" -- "$1/$2"
flush "$1/$2"
case $4 in '' | "$1"/*) ;; *) aside "$4" "$2" "$3" ;; esac
aside "$1" "$2" "$3"
[ -z "$4" ] || mv -T -- "$1/$2/member/wal" "$1/$2/wal"
mv -T -- "$1/$2/member" "$1/member"
if [ -n "$4" ]; then
  mkdir -p -m 0700 -- "$4"
  chown --reference="$1" -- "$4"
  mv -t "$4" -- "$1/$2/wal"/*.wal
  flush "$4"
fi
rm -rf -- "$1/$2"
chmod 0700 -- "$1"
flush "$1"`;
