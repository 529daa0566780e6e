import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { isStopped } from '../../core/platform/service.ts';
import { lastSegment } from '../../etcd/model/wal.ts';
import { readCommand } from '../../host/read-command.ts';
import { serviceNamed } from './services.ts';

/** The relative paths of everything in a directory. Subdirectories end with a slash. */
export interface Listing {
  readonly exists: boolean;
  readonly entries: readonly string[];
}

export async function list(probe: Probe, path: string): Promise<Listing> {
  const out = await probe.read(readCommand(['ls', '-A', '-1', '-R', '-p', '--', `${path}/`]));
  // ls exits with 1 for a problem with an entry inside the directory, such as a file that has vanished.
  const onlyVanished =
    out.code === 1 &&
    out.stdout !== '' &&
    out.stderr
      .trim()
      .split('\n')
      .every(line => line.includes('No such file'));
  if (out.code !== 0 && !onlyVanished) {
    if (/No such file/.test(out.stderr) && out.stdout === '') return { exists: false, entries: [] };
    throw new Failure('unknown-state', `${path} on ${probe.name} cannot be listed: ${out.stderr.trim()}`);
  }
  const entries: string[] = [];
  let below = '';
  for (const line of out.stdout.split('\n')) {
    if (line.startsWith(path) && line.endsWith(':'))
      below = line.slice(path.length, -1).replace(/^\/+|(?<!\/)\/+$/g, '');
    else if (line !== '') entries.push(below === '' ? line : `${below}/${line}`);
  }
  return { exists: true, entries };
}

/** True for the data directory of a member, which has a database and a log. */
export const isMemberData = ({ entries }: Listing): boolean =>
  entries.includes('member/snap/db') && segmentOf(entries) !== undefined;

/** The path of the last WAL segment, relative to the data directory. */
export function segmentOf(entries: readonly string[]): string | undefined {
  const log = 'member/wal/';
  const last = lastSegment(entries.filter(e => e.startsWith(log)).map(e => e.slice(log.length)));
  return last === undefined ? undefined : `${log}${last}`;
}

/** Resolves all links in a path. Parts that do not exist stay unchanged. */
export async function realPath(probe: Probe, path: string): Promise<string> {
  const out = await probe.read(readCommand(['readlink', '-m', '--', path]));
  if (out.code !== 0) throw new Failure('unknown-state', `${path} on ${probe.name}: ${out.stderr.trim()}`);
  return out.stdout.trim();
}

/** Explains why etcd may be using this directory; undefined if it is not. */
export async function whyInUse(
  probe: Probe,
  path: string,
  listing: Listing,
  unit: string,
): Promise<string | undefined> {
  const state = await serviceNamed(probe, unit).readState(probe);
  if (!isStopped(state)) return `${unit} on ${probe.name} is ${state}`;
  if (!listing.entries.includes('member/snap/db')) return undefined;
  // etcd may have been started without its unit. It locks the database while it is open.
  const database = `${path}/member/snap/db`;
  const [inode, locks] = await Promise.all([
    probe.read(readCommand(['stat', '--format=%i', '--', database])),
    probe.read(readCommand(['cat', '/proc/locks'])),
  ]);
  const held = locks.stdout.split('\n').some(line => / FLOCK /.test(line) && line.includes(`:${inode.stdout.trim()} `));
  return held ? `a process on ${probe.name} has ${database} open` : undefined;
}
