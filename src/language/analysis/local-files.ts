import { posix } from 'node:path';
import type { Source, Span } from '../../core/source.ts';

/** Returns the kind of entry at a local path, or undefined if nothing readable is there. */
export type KindOf = (path: string) => 'file' | 'directory' | 'other' | undefined;

/** Returns true for a path that must not be read, because it is outside the linted paths. */
export type IsOutside = (path: string) => boolean;

/** A literal local file name in a playbook, and the folders to search for it. */
export interface NamedFile {
  readonly span: Span;
  readonly name: string;
  readonly folders: readonly string[];
  /** True if the task that names the file may never run, or is allowed to fail. */
  readonly isOptional?: boolean;
  /** True if a condition, tag or earlier `meta` may keep the run from reaching the task. */
  readonly mayBeSkipped?: boolean;
}

/**
 * Returns the search folders for a task's local files: beside its tasks file, then each including file, then the
 * playbook, each time with `files/` first. Files in a role use the role's folder. `path` is the include chain,
 * innermost last, and `roles` holds the enclosing roles' folders.
 */
export function foldersOf(path: readonly string[], roles: readonly string[] = []): readonly string[] {
  // A role can be nested in another role's folder, so try the longest path first.
  const innermost = roles.toSorted((a, b) => b.length - a.length);
  // Skip the playbook itself, which can be inside a role's folder, as the role's test playbook is.
  const beside = path
    .map((file, i) => (i === 0 ? undefined : innermost.find(dir => isIn(dir, file))) ?? posix.dirname(file))
    .toReversed();
  return [...new Set(beside.flatMap(folder => [posix.join(folder, 'files'), folder]))];
}

const isIn = (dir: string, file: string): boolean =>
  dir === '.' ? !/^(?:\.\.)?\//.test(file) : file.startsWith(`${dir}/`);

/** Returns the search path for templates or vars files, by replacing each `files/` folder with `kind`. */
export function foldersBeside(folders: readonly string[], kind: 'templates' | 'vars'): readonly string[] {
  return folders.map(folder => (posix.basename(folder) === 'files' ? posix.join(posix.dirname(folder), kind) : folder));
}

/** Returns the candidate paths of a local file, in search order. */
export function pathsOf(name: string, folders: readonly string[]): readonly string[] {
  return posix.isAbsolute(name) ? [name] : folders.map(folder => posix.join(folder, name));
}

/** Explains why a local file or directory cannot be used and how to fix that. Returns undefined if it is usable. */
export function whyNoFile(
  { name, folders }: Omit<NamedFile, 'span'>,
  kindOf: KindOf,
): { readonly message: string; readonly hint?: string | undefined } | undefined {
  const paths = pathsOf(name, folders);
  for (const path of paths) {
    const kind = kindOf(path);
    if (kind === 'file' || kind === 'directory') return undefined;
    if (kind === 'other') return { message: `${path} on this machine is not a regular file` };
  }
  const hint = `quorate looked for ${paths.join(', ')}`;
  return {
    message: `there is no file ${name} on this machine that can be read`,
    hint: paths.length > 1 ? hint : undefined,
  };
}

/**
 * True if the playbook may create the file: an earlier task in the same file mentions it, or a task in another file
 * writes a file of that name.
 */
export function mayBeCreated(
  { name, span }: Pick<NamedFile, 'name' | 'span'>,
  files: { sources?(): Iterable<Source> },
): boolean {
  const base = posix.basename(name);
  const { text } = span.source;
  const first = text.indexOf(base);
  // A list item starts between the two mentions, so the first belongs to an earlier task.
  if (first >= 0 && /\n *- /.test(text.slice(first, span.start))) return true;
  const isWritten = (line: string) => line.includes(base) && /\b(?:dest|path|creates)\b\s*[:=]|>/.test(line);
  return [...(files.sources?.() ?? [])].some(
    other => other.name !== span.source.name && other.text.includes(base) && other.text.split('\n').some(isWritten),
  );
}
