import { posix } from 'node:path';

/** etcd's data directory, unless BCM is configured to use another (article, section 7). */
export const DEFAULT_DATA_DIRECTORY = '/var/lib/etcd';

/** True if `path` is the default data directory, lies inside it, or contains it. */
export function touchesDataDirectory(path: string): boolean {
  return overlapsDirectory(path, DEFAULT_DATA_DIRECTORY);
}

/** True if an absolute path or glob pattern equals `directory`, lies inside it, or contains it. */
export function overlapsDirectory(path: string, directory: string): boolean {
  if (!path.startsWith('/')) return false;
  const plain = normalizePath(path);
  const fixed = plain.replace(/\/?[*?[].*/s, '') || '/';
  const around = fixed === '/' ? '/' : `${fixed}/`;
  return fixed === directory || fixed.startsWith(`${directory}/`) || `${directory}/`.startsWith(around);
}

/** Removes `.`, `..`, repeated slashes and any `/proc/PID/root` prefix from an absolute path. */
export function normalizePath(path: string): string {
  return posix.resolve('/', path).replace(/^(\/proc\/(?:self|thread-self|\d+)\/root)+(?=\/|$)/, '') || '/';
}
