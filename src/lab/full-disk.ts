// Simulates full file systems on a host without filling the machine's disk. Each directory gets an overlay whose upper
// layer is a small tmpfs with no free blocks or inodes. Existing files stay readable and new writes fail with ENOSPC.
// Files that are already open keep working, as for a service that has reserved its space. The overlays are removed by
// `free`, or when the host is switched off.
import { type Lab, mustRunIn } from './hosts.ts';
import { isHeadNode } from './names.ts';
import type { HostRecord } from './record.ts';

/** The directories on a host's disk that are written to while it runs. */
const DISK = ['/etc', '/var', '/root', '/cm/local'];
/** The shared directory, which lives on the head node's disk and is mounted by all nodes. */
const SHARED = '/cm/shared';

const FILL = `set -e
for directory; do
  full=/run/full$(echo "$directory" | tr / _)
  ! mountpoint --quiet "$full" || continue
  mkdir -p "$full"
  mount -t tmpfs -o size=64k,nr_inodes=32,mode=700 full "$full"
  mkdir "$full/upper" "$full/work"
  mount -t overlay full -o "lowerdir=$directory,upperdir=$full/upper,workdir=$full/work" "$directory"
  head --bytes=1M /dev/zero > "$full/filler" 2> /dev/null || true
  number=0
  while touch "$full/$number" 2> /dev/null; do number=$((number + 1)); done
done`;

// /run is a separate tmpfs, so it is filled by shrinking it to its current usage. That usage may grow, hence the
// retries.
const FILL_RUN = `for try in 1 2 3 4 5 6 7 8 9; do
  used=$(df --output=used --block-size=1K /run | tail -n 1)
  ! mount -o "remount,size=$((used))k" /run || exit 0
done
exit 1`;

const FREE = `set -e
mount -o remount,size=20% /run
for full in /run/full_*; do
  [ -d "$full" ] || continue
  directory=$(findmnt --list --noheadings --types overlay --output TARGET,OPTIONS | grep -F "upperdir=$full/" | cut -d ' ' -f 1)
  [ -z "$directory" ] || umount --lazy "$directory"
  umount --lazy "$full"
  rmdir "$full"
done`;

/** Makes the host's disk full. For the head node, this includes the directory that all hosts share. */
export async function fillDisk(lab: Lab, host: HostRecord): Promise<void> {
  await fill(lab, host, DISK);
  if (!isHeadNode(host)) return;
  for (const one of running(lab)) await fill(lab, one, [SHARED]);
}

/** Fills /run, where quorate records the jobs that it runs on a host. */
export async function fillRun(lab: Lab, host: HostRecord): Promise<void> {
  await mustRunIn(lab, host, ['sh', '-c', FILL_RUN]);
}

/** Undoes `fillDisk` and `fillRun`. */
export async function free(lab: Lab, host: HostRecord): Promise<void> {
  for (const one of isHeadNode(host) ? running(lab) : [host]) await mustRunIn(lab, one, ['sh', '-c', FREE]);
}

async function fill(lab: Lab, host: HostRecord, directories: readonly string[]): Promise<void> {
  await mustRunIn(lab, host, ['sh', '-c', FILL, 'sh', ...directories]);
}

const running = ({ record }: Lab): readonly HostRecord[] => record.hosts.filter(({ power }) => power === 'on');
