import { posix } from 'node:path';
import type { Diagnostic, MissingPlugin } from '../../core/diagnostic.ts';
import type { Source } from '../../core/source.ts';
import type { Machine } from '../../core/template.ts';
import type { Node } from './document.ts';
import { withoutPrefix } from './prefix.ts';
import { parseYaml } from './yaml.ts';

/** Returns the contents of a file, or undefined if it cannot be read. */
export type ReadFile = (path: string) => string | undefined;

/** The file system access needed to read `group_vars` and `host_vars`. */
export interface VarsFolders {
  readonly readFile: ReadFile;
  /** Lists a folder's entries, including hidden files. Returns undefined if the folder does not exist. */
  readonly list: (path: string) => readonly DirectoryEntry[] | undefined;
}

export interface DirectoryEntry {
  readonly name: string;
  readonly isFolder: boolean;
}

/** Returns whether Ansible would find a plugin that quorate lacks for this file, or a hint on how to make it usable. */
export type KnowsPlugin = (plugin: MissingPlugin, file: string) => boolean | { readonly hint: string };

/** A parsed YAML file. */
export interface ParsedFile {
  readonly source: Source;
  /** The root node. Absent if the file is empty or has syntax errors. */
  readonly node?: Node | undefined;
  readonly diagnostics: readonly Diagnostic[];
}

/** Where a playbook finds its lookups' data, its plugins, its roles and the shipped playbooks. */
interface SearchSettings {
  /** The machine that lookups read from. Without one, they find nothing. */
  readonly machine?: Machine | undefined;
  /** Checks whether the project provides a plugin. If it is absent, only quorate's own plugins exist. */
  readonly knowsPlugin?: KnowsPlugin | undefined;
  /** Additional folders to search for roles, such as the `roles_path` of an ansible.cfg. */
  readonly rolesPath?: readonly string[] | undefined;
  /** Lists the files galaxy.yml of the project, each of which marks the sources of a collection. Only lint does. */
  readonly galaxyFiles?: (() => readonly string[]) | undefined;
  /** The folder of the shipped playbooks, for `include_procedure` and `common_params`. By default, there are none. */
  readonly shipped?: string | undefined;
}

/** Gives access to a playbook's files. Each file is read on first use, and an unreadable file yields undefined. */
export interface Files extends SearchSettings {
  /**
   * A view of the same files for code that only searches them. Lint does not count files read through it as checked.
   */
  readonly skimmed?: Files;
  /** The names of the files in a folder; empty if there is no such folder. */
  namesIn?(folder: string): readonly string[];
  get(path: string): ParsedFile | undefined;
  /** Reads a file that is not YAML, such as a template. */
  text(path: string): string | undefined;
  /** Drops a file from the cache, so that it is read again on its next use. */
  forget?(path: string): void;
  /** Returns the YAML files that have been read so far. */
  sources?(): Iterable<Source>;
}

/** The file system access and search settings that a `FileLoader` uses. */
export interface FileSource extends SearchSettings {
  readonly readFile: ReadFile;
  /** Lists the entries of folders. If omitted, folders cannot be listed. */
  readonly varsFolders?: VarsFolders | undefined;
}

/** Reads and parses each file once, for all playbooks that share it. */
export class FileLoader implements Files {
  readonly machine: Machine | undefined;
  readonly knowsPlugin: KnowsPlugin | undefined;
  readonly rolesPath: readonly string[] | undefined;
  readonly galaxyFiles: Files['galaxyFiles'];
  readonly shipped: string | undefined;
  readonly #source: FileSource;
  readonly #parsed = new Map<string, ParsedFile | undefined>();
  readonly #texts = new Map<string, string | undefined>();
  readonly #listed = new Map<string, readonly string[]>();

  constructor(source: FileSource) {
    this.#source = source;
    this.machine = source.machine;
    this.knowsPlugin = source.knowsPlugin;
    this.rolesPath = source.rolesPath;
    this.galaxyFiles = source.galaxyFiles;
    this.shipped = source.shipped;
  }

  namesIn(folder: string): readonly string[] {
    return this.#listed.getOrInsertComputed(folder, () =>
      (this.#source.varsFolders?.list(folder) ?? []).map(({ name }) => name).toSorted(),
    );
  }

  get(path: string): ParsedFile | undefined {
    if (!this.#parsed.has(path)) this.#parsed.set(path, this.#parse(path));
    return this.#parsed.get(path);
  }

  *sources(): Iterable<Source> {
    for (const file of this.#parsed.values()) if (file) yield file.source;
  }

  text(path: string): string | undefined {
    if (!this.#texts.has(path)) this.#texts.set(path, this.#source.readFile(path));
    return this.#texts.get(path);
  }

  forget(path: string): void {
    this.#parsed.delete(path);
    this.#texts.delete(path);
    this.#listed.delete(posix.dirname(path));
  }

  #parse(path: string): ParsedFile | undefined {
    const text = this.#source.readFile(path);
    if (text === undefined) return undefined;
    const source = { name: path, text };
    const { value, diagnostics } = parseYaml(source);
    return { source, diagnostics, node: value };
  }
}

/** Resolves the path of an included file relative to the file that includes it. */
export function includedPath(from: string, file: string): string {
  return posix.isAbsolute(file) ? posix.normalize(file) : posix.join(posix.dirname(from), file);
}

/**
 * Returns the candidate paths of an included tasks file, in search order: beside the including file, in the role's
 * `tasks/`, `handlers/` and root folder, and finally beside the playbook.
 */
export function includedTasksPaths(from: string, playbook: string, file: string): readonly string[] {
  const ofRole = roleFoldersOf(from).flatMap(role =>
    ['tasks', 'handlers', '.'].map(part => posix.join(role, part, file)),
  );
  return posix.isAbsolute(file)
    ? [posix.normalize(file)]
    : [...new Set([includedPath(from, file), ...ofRole, includedPath(playbook, file)])];
}

/**
 * The folders of the role that a file may belong to. A role need not be in `roles/`, and can be the working directory.
 */
function roleFoldersOf(file: string): readonly string[] {
  const [, inRoles] = /^(.*\/roles\/[^/]+|roles\/[^/]+)\//.exec(file) ?? [];
  const [, aboveTasks] = /^(.+)\/(?:tasks|handlers)\//.exec(posix.isAbsolute(file) ? file : `./${file}`) ?? [];
  return [inRoles, aboveTasks].filter(folder => folder !== undefined);
}

/** True for a list of tasks, which a play includes and which cannot be run by itself. */
export function isTasksFile(node: Node): boolean {
  if (node.kind !== 'list' || node.items.length === 0) return false;
  const playKeys = ['hosts', 'tasks', 'pre_tasks', 'post_tasks', 'params', 'roles', 'import_playbook', 'handlers'];
  return node.items.every(
    item => item.kind === 'map' && !item.entries.some(e => playKeys.includes(withoutPrefix(e.key))),
  );
}
