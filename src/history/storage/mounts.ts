import { readFileSync, readlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { orUndefined } from '../../core/limits/or-undefined.ts';

/** The file systems that wait for a server or for another process. */
const REMOTE_TYPE = /^(nfs4?|autofs|fuse(\..*)?|cifs|smb3|lustre|gpfs|beegfs|ceph|gfs2|ocfs2|panfs|wekafs)$/;
const MAX_LINKS = 40;

/** Returns the mount points of remote file systems in a table like /proc/self/mounts. */
function remoteMountsIn(table: string): ReadonlySet<string> {
  const unescaped = (path: string): string =>
    path.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));
  const rows = table.split('\n').map(line => line.split(' '));
  return new Set(rows.flatMap(([, point = '', type = '']) => (REMOTE_TYPE.test(type) ? [unescaped(point)] : [])));
}

/** Returns the first remote file system on the way to an absolute path, without touching it. */
export function remoteMountOf(path: string): string | undefined {
  const mounts = remoteMountsIn(orUndefined(() => readFileSync('/proc/self/mounts', 'utf8')) ?? '');
  const names = path.split('/');
  let [folder, links] = ['/', 0];
  for (let name = names.shift(); name !== undefined && links < MAX_LINKS; name = names.shift()) {
    const next = join(folder, name);
    if (next !== '/' && mounts.has(next)) return next;
    const target = orUndefined(() => readlinkSync(next));
    if (target !== undefined) {
      names.unshift(...resolve(folder, target).split('/'));
      links += 1;
    }
    folder = target === undefined ? next : '/';
  }
  return undefined;
}
