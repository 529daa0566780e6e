import type { Probe } from '../../core/host.ts';
import { readCommand } from '../../host/read-command.ts';
import { plainPath } from '../common/paths.ts';

/** The output of `stat` for a file. Times are in seconds since the epoch. */
export interface FileStatus {
  readonly type: 'file' | 'directory' | 'link' | 'character' | 'block' | 'fifo' | 'socket';
  /** The permissions in octal, without leading zeros. */
  readonly mode: string;
  readonly owner: string;
  readonly group: string;
  readonly uid: number;
  readonly gid: number;
  readonly size: number;
  readonly inode: number;
  readonly device: number;
  readonly links: number;
  readonly atime: number;
  readonly mtime: number;
  readonly ctime: number;
}

const FORMAT = '%f %a %U %G %u %g %s %i %d %h %X %Y %Z';

/** File types by the upper bits of the raw mode, see stat(2). */
const TYPES: Readonly<Record<number, FileStatus['type']>> = {
  1: 'fifo',
  2: 'character',
  4: 'directory',
  6: 'block',
  8: 'file',
  10: 'link',
  12: 'socket',
};

/**
 * Runs `stat` on a path. Returns undefined if nothing exists there, and `why` if that cannot be determined. `follow`
 * resolves a symbolic link.
 */
export async function fileStatus(
  probe: Probe,
  path: string,
  follow: boolean,
): Promise<FileStatus | { readonly why: string } | undefined> {
  const out = await probe.read(readCommand(['stat', ...(follow ? ['-L'] : []), `--format=${FORMAT}`, '--', path]));
  if (out.code !== 0) {
    if (/No such file|Not a directory/.test(out.stderr)) return undefined;
    return { why: `${path} on ${probe.name}: ${out.stderr.trim()}` };
  }
  const [raw = '', mode = '', owner = '', group = '', ...numbers] = out.stdout.trim().split(' ');
  const [uid = 0, gid = 0, size = 0, inode = 0, device = 0, links = 0, atime = 0, mtime = 0, ctime = 0] =
    numbers.map(Number);
  const type = TYPES[Number.parseInt(raw, 16) >> 12];
  if (type === undefined) return { why: `${path} on ${probe.name}: stat says ${out.stdout.trim()}` };
  // stat(1) prints UNKNOWN for a deleted user or group. chown(1) accepts the numeric ID.
  const nameOr = (name: string, id: number) => (name === 'UNKNOWN' ? String(id) : name);
  const names = { owner: nameOr(owner, uid), group: nameOr(group, gid) };
  return { type, mode, ...names, uid, gid, size, inode, device, links, atime, mtime, ctime };
}

/** Returns the directories above a path that do not exist, outermost first. */
export async function missingParents(probe: Probe, path: string): Promise<readonly string[]> {
  const parent = plainPath(path).replace(/\/?[^/]*$/, '');
  if (parent === '' || (await fileStatus(probe, parent, true)) !== undefined) return [];
  return [...(await missingParents(probe, parent)), parent];
}

type Attributes = Pick<FileStatus, 'mode' | 'owner' | 'group' | 'uid' | 'gid' | 'size'>;

/** The fields with which the result of a module describes a file. */
export function attributesOf({ mode, owner, group, uid, gid, size }: Attributes): Attributes {
  return { mode: mode.padStart(4, '0'), owner, group, uid, gid, size };
}
