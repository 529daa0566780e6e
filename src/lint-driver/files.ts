import { existsSync } from 'node:fs';
import { glob, readdir, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { Diagnostic } from '../core/diagnostic.ts';
import type { Io } from '../io/io.ts';
import { ignoredByGit } from './repository.ts';

/** The files to lint. Each occurs once, with its path as first given, or a path that starts with the given folder. */
export interface FoundFiles {
  readonly files: readonly string[];
  /** The files that were found in a folder or by a glob, and not named. */
  readonly unnamed: ReadonlySet<string>;
  /** `file-not-found` for each path that matches nothing, and each folder that can't be read. */
  readonly missing: readonly Diagnostic[];
}

/**
 * Expands files, folders (their YAML files at any depth, except what git ignores) and globs that the shell has not
 * expanded. `excluded` applies only to files that are not named.
 */
export async function filesToLint(
  io: Io,
  paths: readonly string[],
  excluded: (path: string) => boolean,
): Promise<FoundFiles> {
  const files = new Map<string, { readonly name: string; readonly isNamed: boolean }>();
  const missing: Diagnostic[] = [];
  const noteUnreadable = (folder: string) => {
    if (!excluded(folder)) missing.push(unreadable(folder));
  };
  for (const path of paths) {
    const whole = resolve(io.cwd, path);
    const there = await stat(whole).catch(() => undefined);
    if (there && !there.isDirectory()) {
      files.set(whole, { name: files.get(whole)?.name ?? path, isNamed: true });
      continue;
    }
    const found = there ? (await filesBelow(io, path, noteUnreadable)).filter(isYaml) : await matching(io, path);
    for (const name of found) {
      if (!excluded(name) && !files.has(resolve(io.cwd, name)))
        files.set(resolve(io.cwd, name), { name, isNamed: false });
    }
    if (!there && found.length === 0) missing.push(nothing(path));
  }
  const all = [...files.values()];
  const unnamed = new Set(all.filter(({ isNamed }) => !isNamed).map(({ name }) => name));
  return { files: all.map(({ name }) => name), unnamed, missing };
}

function nothing(path: string): Diagnostic {
  const message = isGlob(path) ? `no file matches ${path}` : `there is no file or folder ${path}`;
  return { code: 'file-not-found', severity: 'error', message };
}

function unreadable(folder: string): Diagnostic {
  const message = `the folder ${folder} cannot be read, so playbooks in it are not checked`;
  return {
    code: 'file-not-found',
    severity: 'warning',
    message,
    hint: 'make it readable, or add it to `exclude` in quorate.yml',
  };
}

const isYaml = (path: string): boolean => /\.ya?ml$/.test(path);
const isGlob = (path: string): boolean => /[*?[{]/.test(path);

/** Hidden folders such as .git belong to other programs. */
const isSkipped = (name: string): boolean => name === 'node_modules' || name.startsWith('.');

/** True for a collection or a role that ansible-galaxy installed. It is checked only as far as a playbook uses it. */
function isFromGalaxy(folder: string): boolean {
  const isCollection = folder.includes('/ansible_collections/') && existsSync(join(folder, 'MANIFEST.json'));
  return isCollection || existsSync(join(folder, 'meta/.galaxy_install_info'));
}

/** Lists a project's own files below a folder, without following links to folders. */
export function filesBelow(
  io: Io,
  folder: string,
  noteUnreadable: (folder: string) => void = () => {},
): Promise<readonly string[]> {
  return below(io, folder, ignoredByGit(io, resolve(io.cwd, folder)), noteUnreadable);
}

async function below(
  io: Io,
  folder: string,
  ignored: ReadonlySet<string>,
  noteUnreadable: (folder: string) => void,
): Promise<readonly string[]> {
  const entries = await readdir(resolve(io.cwd, folder), { withFileTypes: true }).catch(() => undefined);
  if (!entries) noteUnreadable(folder);
  const kept = (entries ?? []).filter(entry => !isSkipped(entry.name)).toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const found = kept.map(async entry => {
    const path = join(folder, entry.name);
    if (ignored.has(resolve(io.cwd, path))) return [];
    if (entry.isDirectory() && isFromGalaxy(resolve(io.cwd, path))) return [];
    return entry.isDirectory() ? below(io, path, ignored, noteUnreadable) : [path];
  });
  return (await Promise.all(found)).flat();
}

async function matching(io: Io, pattern: string): Promise<readonly string[]> {
  if (!isGlob(pattern)) return [];
  const found: string[] = [];
  for await (const path of glob(pattern, { cwd: io.cwd, exclude: name => isSkipped(name) && name !== '.' }))
    found.push(path);
  const files = await Promise.all(found.map(path => stat(resolve(io.cwd, path)).catch(() => undefined)));
  return found.filter((_, i) => files[i]?.isFile()).toSorted();
}
