import { isWithin } from '../../core/units/paths.ts';
import { DEFAULT_DATA_DIRECTORY, normalizePath, overlapsDirectory, touchesDataDirectory } from './data-directory.ts';
import { couldBe, expandBraces, isDynamic } from './shell-words.ts';

export const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';

/** Matches etcd's variables for its data directories, as in `rm -rf "$ETCD_DATA_DIR"`. */
const DATA_DIR_VARIABLE = /\$\{?ETCD_(DATA|WAL)_DIR/;

/** Matches a file that somebody keeps in the data directory, such as a snapshot. etcd's own have other extensions. */
const OTHER_FILE = /\.(?!(etcd|wal|snap)$)\w+$/;

/** True if removing a path deletes etcd's data, because it contains them or is a part of them. */
export function holdsData(word: string, folder: string | undefined): boolean {
  const isData = (path: string): boolean =>
    !OTHER_FILE.test(path) && touchesDataDirectory(resolveGlobsAgainst(path, DEFAULT_DATA_DIRECTORY));
  return DATA_DIR_VARIABLE.test(word) || pathsIn(word, folder).some(path => isData(path) || isMemberData(path));
}

/** True if writing to a path overwrites etcd's data. Writing to a parent directory does not. */
export function overwritesData(word: string, folder: string | undefined): boolean {
  const isInside = (path: string): boolean =>
    isWithin(resolveGlobsAgainst(path, DEFAULT_DATA_DIRECTORY), DEFAULT_DATA_DIRECTORY) || isMemberData(path);
  return holdsData(word, folder) && pathsIn(word, folder).some(isInside);
}

/** True if removing a path removes the manifest of etcd, upon which the kubelet stops it. */
export function holdsManifest(word: string, folder: string | undefined): boolean {
  return pathsIn(word, folder).some(path => overlapsDirectory(resolveGlobsAgainst(path, MANIFEST), MANIFEST));
}

/** True if copying or moving `sources` to `target`, which may be a folder, writes the manifest of etcd. */
export function placesManifest(sources: readonly string[], target: string, folder: string | undefined): boolean {
  const candidates = [target, ...sources.map(source => `${target}/${source.split('/').at(-1)}`)];
  return candidates.some(word => pathsIn(word, folder).includes(MANIFEST));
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
