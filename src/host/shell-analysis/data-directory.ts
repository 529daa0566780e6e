/** Where etcd keeps its data unless BCM was told otherwise (article, section 7). */
export const DEFAULT_DATA_DIRECTORY = '/var/lib/etcd';

/** True where removing `path` takes the spool, a part of it, or a directory around it. */
export function touchesDataDirectory(path: string): boolean {
  return overlapsDirectory(path, DEFAULT_DATA_DIRECTORY);
}

/** True where `path`, absolute and perhaps a pattern, is `directory`, in it or around it. */
export function overlapsDirectory(path: string, directory: string): boolean {
  if (!path.startsWith('/')) return false;
  const plain = normalizePath(path);
  const fixed = plain.replace(/\/?[*?[].*/s, '') || '/';
  const around = fixed === '/' ? '/' : `${fixed}/`;
  return fixed === directory || fixed.startsWith(`${directory}/`) || `${directory}/`.startsWith(around);
}

/** An absolute path without `.`, `..` and more slashes than it needs, also by way of a process's root. */
export function normalizePath(path: string): string {
  const parts: string[] = [];
  for (const part of path.split('/')) {
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  }
  return `/${parts.join('/')}`.replace(/^(\/proc\/(?:self|thread-self|\d+)\/root)+(?=\/|$)/, '') || '/';
}
