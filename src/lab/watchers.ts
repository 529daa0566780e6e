import { readdir, readFile, readlink } from 'node:fs/promises';
import { LabProblem } from './problem.ts';

/** The usage and limit of root's inotify instances, which all hosts of all labs share. */
export interface Watchers {
  readonly used: number;
  readonly limit: number;
}

/** The inotify instances per host: three for systemd and one for dbus. Without them, a host silently fails to boot. */
const PER_HOST = 4;

/**
 * Returns a problem if there are too few inotify instances to start this many more hosts. The kernel's default limit is
 * 128.
 */
export function watchersProblem({ used, limit }: Watchers, hosts: number): LabProblem | undefined {
  const needed = used + hosts * PER_HOST;
  if (needed <= limit) return undefined;
  return new LabProblem(
    'missing',
    `${hosts} hosts need ${hosts * PER_HOST} inotify instances, and of the ${limit} that root may have ${used} are in use`,
    `take another practice cluster down, or: sysctl fs.inotify.max_user_instances=${Math.max(1024, 2 * needed)}`,
  );
}

/** Counts the inotify instances of all visible processes. This takes about 10 ms per hundred processes. */
export async function readWatchers(): Promise<Watchers> {
  const limit = await readFile('/proc/sys/fs/inotify/max_user_instances', 'utf8').catch(() => 'Infinity');
  const pids = (await readdir('/proc')).filter(name => /^\d+$/.test(name));
  const counts = await Promise.all(pids.map(watchersOf));
  return { used: counts.reduce((sum, one) => sum + one, 0), limit: Number(limit) };
}

/** Counts the inotify instances of one process, which may exit during the count. */
async function watchersOf(pid: string): Promise<number> {
  const open = await readdir(`/proc/${pid}/fd`).catch((): string[] => []);
  const targets = await Promise.all(open.map(fd => readlink(`/proc/${pid}/fd/${fd}`).catch(() => '')));
  return targets.filter(target => target === 'anon_inode:inotify').length;
}
