import { DEFAULT_DATA_DIRECTORY, normalizePath, overlapsDirectory } from './data-directory.ts';
import { couldBe, expandBraces, isDynamic } from './shell-words.ts';

export const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';

/**
 * Directories of etcd's certificates: BCM's, kubeadm's, and common ones of manual installations. Without its
 * certificates, or without kubeadm's manifest, etcd cannot serve clients.
 */
const CERTIFICATES = [
  '/cm/local/apps/etcd/var/etc',
  '/etc/kubernetes/pki/etcd',
  MANIFEST,
  '/etc/etcd/pki',
  '/etc/etcd/ssl',
  '/etc/ssl/etcd',
];

/** Matches etcd's variables for its data directories, as in `rm -rf "$ETCD_DATA_DIR"`. */
const DATA_DIR_VARIABLE = /\$\{?ETCD_(DATA|WAL)_DIR/;

export type EtcdContent = 'data' | 'certificates';

/**
 * Returns whether removing a path would destroy etcd's data or certificates, because it contains them or is part of
 * them.
 */
export function contentUnder(word: string, folder: string | undefined): EtcdContent | undefined {
  if (DATA_DIR_VARIABLE.test(word)) return 'data';
  const paths = pathsIn(word, folder);
  if (
    paths.some(
      path =>
        overlapsDirectory(resolveGlobsAgainst(path, DEFAULT_DATA_DIRECTORY), DEFAULT_DATA_DIRECTORY) ||
        isMemberData(path),
    )
  )
    return 'data';
  const isHeld = (directory: string) =>
    paths.some(path => overlapsDirectory(resolveGlobsAgainst(path, directory), directory));
  return CERTIFICATES.some(isHeld) ? 'certificates' : undefined;
}

/**
 * Returns whether writing to a path would overwrite etcd's data or certificates. Writing to a parent directory does
 * not.
 */
export function contentOverwrittenAt(word: string, folder: string | undefined): EtcdContent | undefined {
  const held = contentUnder(word, folder);
  const isInside = (path: string) =>
    [DEFAULT_DATA_DIRECTORY, ...CERTIFICATES].some(directory =>
      `${resolveGlobsAgainst(path, directory)}/`.startsWith(`${directory}/`),
    );
  return pathsIn(word, folder).some(path => isInside(path) || isMemberData(path)) ? held : undefined;
}

/** True if copying or moving `sources` to `target`, which may be a folder, writes the manifest of etcd. */
export function placesManifest(sources: readonly string[], target: string, folder: string | undefined): boolean {
  const candidates = [target, ...sources.map(source => `${target}/${source.split('/').at(-1)}`)];
  return candidates.some(word => pathsIn(word, folder).some(path => path === MANIFEST));
}

/** Recognizes member data in any location by the subdirectories `member/wal` and `member/snap`. */
const isMemberData = (path: string): boolean => /\/member\/(wal|snap)(\/|$)/.test(path);

/**
 * Returns the absolute paths that a word expands to. If the word is only partly known, returns the paths visible in it.
 */
function pathsIn(word: string, folder: string | undefined): readonly string[] {
  if (isDynamic(word) && !/^\/[^$`\u{E000}]*etcd(\/|$)/u.test(word)) {
    const runs = (word.match(/[\w./-]+/g) ?? []).filter(run => run.includes('/'));
    return runs
      .map(run => run.slice(run.indexOf('/')))
      .flatMap(path => (path.includes('etcd') ? normalizePath(path) : []));
  }
  return expandBraces(word).flatMap(path => {
    if (path.startsWith('/')) return [normalizePath(path)];
    return folder === undefined ? [] : [normalizePath(`${folder}/${path}`)];
  });
}

/**
 * Replaces each glob in a path with the component of `directory` that it matches: `/var/l?b/e*` becomes
 * `/var/lib/etcd`.
 */
function resolveGlobsAgainst(path: string, directory: string): string {
  const wanted = directory.split('/');
  const parts = path.split('/').map((part, at) => {
    const other = wanted[at];
    if (other === undefined || !/[*?[]/.test(part)) return part;
    return couldBe(part, other) ? other : part.replace(/[*?[]/g, '_');
  });
  return parts.join('/');
}
