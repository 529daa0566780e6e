import { existsSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { orUndefined } from '../core/limits/or-undefined.ts';
import { isWithin } from '../core/units/paths.ts';
import { entryAt, repositoryOf } from './repository.ts';

/**
 * Folders that lint never reads, because their files are not text, can be endless, or reveal information about this
 * process.
 */
const NO_FILES = ['/proc', '/sys', '/dev'];

/**
 * The files that lint may read and write: the repositories of the paths from the command line, or, outside a
 * repository, the paths themselves. The files under lint can't extend this: links and `..` are resolved first, and
 * hidden folders such as .git are excluded.
 */
export class LintTree {
  readonly #cwd: string;
  readonly #roots: ReadonlySet<string>;
  readonly #reals = new Map<string, string | undefined>();

  constructor(cwd: string, named: readonly string[]) {
    this.#cwd = cwd;
    this.#roots = new Set(named.flatMap(path => this.#rootsOf(resolve(cwd, path))));
  }

  /** The folders of the tree that are not inside another one. */
  get roots(): readonly string[] {
    const all = [...this.#roots];
    return all.filter(root => !all.some(other => other !== root && isWithin(root, other)));
  }

  /** Returns true if lint may read `path`, whether it exists or not. `besides` is an additional folder. */
  has(path: string, besides?: string): boolean {
    const real = this.#realFile(resolve(this.#cwd, path));
    return real !== undefined && this.#foldersWith(besides).some(folder => isOpen(real, folder));
  }

  /**
   * Returns true if lint may use a file that the command line names. It can be outside the tree, but a link in the tree
   * must not lead out of it.
   */
  accepts(path: string): boolean {
    const written = resolve(this.#cwd, path);
    return this.holds(path) || ![...this.#roots].some(root => isInside(written, root));
  }

  /** Returns true if the path is in the tree, even if it is hidden. */
  holds(path: string, besides?: string): boolean {
    const real = this.#realFile(resolve(this.#cwd, path));
    if (real === undefined) return false;
    return this.#foldersWith(besides).some(folder => isInside(real, folder) && !isInside(real, join(folder, '.git')));
  }

  /** The absolute path of a file, without links. */
  realPath(path: string): string {
    const written = resolve(this.#cwd, path);
    return this.#realFile(written) ?? written;
  }

  #foldersWith(besides: string | undefined): readonly string[] {
    const written = besides === undefined ? [...this.#roots] : [...this.#roots, besides];
    return written.flatMap(folder => this.#real(folder) ?? []);
  }

  #rootsOf(path: string): readonly string[] {
    const folder = folderOf(path);
    const repository = repositoryOf(folder);
    return repository === undefined ? [folder] : [repository, folder].filter(root => this.#leadsInto(root, repository));
  }

  /** True if the folder is still inside the repository after links are resolved. */
  #leadsInto(folder: string, repository: string): boolean {
    const real = this.#real(folder);
    const top = this.#real(repository);
    return real !== undefined && top !== undefined && isInside(real, top);
  }

  #real(folder: string): string | undefined {
    if (!this.#reals.has(folder)) this.#reals.set(folder, realOf(folder));
    return this.#reals.get(folder);
  }

  /**
   * Resolves the links in a file's path. Most files are not links, so usually only the folder is resolved, and that
   * result is cached.
   */
  #realFile(path: string): string | undefined {
    const there = entryAt(path);
    // Writing to a link without a target would create the target.
    if (there?.isSymbolicLink()) return realOf(path);
    const folder = this.#real(dirname(path)) ?? (there ? undefined : this.#realFile(dirname(path)));
    return folder === undefined ? undefined : join(folder, basename(path));
  }
}

function realOf(path: string): string | undefined {
  return orUndefined(() => (existsSync(path) ? realpathSync(path) : undefined));
}

/**
 * Returns the folder for a path: the path itself, the folder of a file, or the fixed part of a glob. For a part of a
 * role, it is the folder that contains the roles.
 */
function folderOf(path: string): string {
  const written = path.replace(/\/[^/*?[{]*[*?[{].*/s, '') || '/';
  const isFolder = written !== path || isDirectory(path);
  const folder = isFolder ? written : dirname(written);
  return /^(.*\/roles)\/[^/]+(?:\/|$)/.exec(folder)?.[1] ?? roleAround(folder);
}

function isDirectory(path: string): boolean {
  return orUndefined(() => statSync(path).isDirectory()) ?? false;
}

/**
 * Returns the parent of `tasks/` or a similar role subfolder, because the parent also holds `templates/`. Other folders
 * are returned unchanged.
 */
const roleAround = (folder: string): string =>
  ['tasks', 'handlers', 'defaults', 'vars', 'meta'].includes(basename(folder)) ? dirname(folder) : folder;

/** Returns true if a real path is in a real folder and not hidden there. */
function isOpen(path: string, folder: string): boolean {
  if (!isWithin(path, folder) || NO_FILES.some(root => isWithin(path, root))) return false;
  const names = path.slice(folder.length).split('/');
  const file = names.pop() ?? '';
  return !names.some(name => name.startsWith('.')) && (!file.startsWith('.') || /\.(?:ya?ml|j2)$/.test(file));
}

export function isInside(path: string, folder: string): boolean {
  return isWithin(resolve(path), resolve(folder));
}
