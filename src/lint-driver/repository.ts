import { lstatSync, realpathSync, type Stats } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { orUndefined } from '../core/limits/or-undefined.ts';
import type { Io } from '../io/io.ts';

/** Returns the result of `lstat`, or undefined if the path does not exist or one of its parents is a file. */
export function entryAt(path: string): Stats | undefined {
  return orUndefined(() => lstatSync(path, { throwIfNoEntry: false }));
}

/** The top of the git repository that contains a folder. */
export function repositoryOf(from: string): string | undefined {
  for (let folder = from; folder !== dirname(folder); folder = dirname(folder))
    if (entryAt(join(folder, '.git'))) return folder;
  return undefined;
}

/**
 * Returns a file's path as a CI system expects it: with links resolved, and relative to the top of the repository or,
 * without one, to the working directory. A file outside gets its absolute path.
 */
export function repositoryPath({ cwd }: Pick<Io, 'cwd'>, name: string): string {
  const path = resolve(cwd, name);
  const top = repositoryOf(cwd) ?? repositoryOf(dirname(path)) ?? cwd;
  const candidates = [relative(realPath(top), realPath(path)), relative(top, path)];
  return candidates.find(candidate => !candidate.startsWith('../')) ?? path;
}

function realPath(path: string): string {
  return orUndefined(() => realpathSync(path)) ?? path;
}

/**
 * Returns the absolute paths below a folder that git ignores and does not track. The result is empty without git or a
 * repository, so that nothing is skipped by mistake.
 */
export function ignoredByGit(io: Pick<Io, 'env'>, folder: string): ReadonlySet<string> {
  const paths = git(io, folder, ['ls-files', '-z', '--others', '--ignored', '--exclude-standard', '--directory']);
  return new Set(paths?.split('\0').map(path => resolve(folder, path)));
}

/** True if git would ignore a file of this name in the folder, or at the top of its repository. */
export function isIgnoredByGit(io: Pick<Io, 'env'>, folder: string, name: string): boolean {
  const top = repositoryOf(folder);
  if (top === undefined) return false;
  const paths = [resolve(folder, name), resolve(top, name)].filter(path => path.startsWith(`${top}/`));
  return paths.length > 0 && git(io, top, ['check-ignore', '--no-index', '--', ...paths]) !== undefined;
}

/** Returns what git prints, or undefined if it fails or the folder is not in a repository. */
function git({ env }: Pick<Io, 'env'>, folder: string, args: readonly string[]): string | undefined {
  if (repositoryOf(folder) === undefined || args.some(arg => arg.includes('\0'))) return undefined;
  const { spawnSync } = process.getBuiltinModule('node:child_process');
  // Disable core.fsmonitor, through which a repository could run a program. Pass on only PATH, because the variables
  // that git sets for a hook are valid only in the hook's own folder.
  const { status, stdout } = spawnSync('git', ['-C', folder, '-c', 'core.fsmonitor=false', ...args], {
    env: { PATH: env.PATH },
    encoding: 'utf8',
    timeout: 10_000,
    maxBuffer: 2 ** 26,
  });
  return status === 0 ? stdout : undefined;
}
