import { posix } from 'node:path';
import type { Diagnostic } from '../../core/diagnostic.ts';
import type { Source } from '../../core/source.ts';
import type { Machine } from '../../core/template.ts';
import type { Node } from './document.ts';
import { withoutPrefix } from './prefix.ts';
import type { KnowsPlugin } from './project-plugins.ts';
import { parseYaml } from './yaml.ts';

/** Gives the text of a file; undefined where it cannot be read. */
export type ReadFile = (path: string) => string | undefined;

/** A file of YAML. */
export interface ParsedFile {
  readonly source: Source;
  /** Absent where the file is empty or has syntax errors. */
  readonly node?: Node | undefined;
  readonly diagnostics: readonly Diagnostic[];
}

/** The files that a playbook consists of. Each is read when it is first asked for; undefined where it cannot be read. */
export interface Files {
  /** The machine that lookups read from. Without one, they find nothing. */
  readonly machine?: Machine | undefined;
  /** Absent: there are no plugins besides quorate's own. */
  readonly knowsPlugin?: KnowsPlugin | undefined;
  /** Folders with roles, besides those near the playbook. */
  readonly rolesPath?: readonly string[] | undefined;
  /** The folder of the shipped playbooks; absent: there are none. */
  readonly shipped?: string | undefined;
  /** The same files, for a reader that only searches them. Lint does not count these as checked. */
  readonly skimmed?: Files;
  /** The names of the files in a folder; empty if there is no such folder. */
  namesIn?(folder: string): readonly string[];
  get(path: string): ParsedFile | undefined;
  /** The text of a file that is not YAML, such as a template. */
  text(path: string): string | undefined;
  /** Reads the file again when it is needed next. */
  forget?(path: string): void;
  /** The files of YAML that were read so far. */
  sources?(): Iterable<Source>;
}

/** Where files come from. */
export interface FileSource {
  readonly readFile: ReadFile;
  /** By default, lookups find nothing. */
  readonly machine?: Machine | undefined;
  /** By default, there are no plugins besides quorate's own. */
  readonly knowsPlugin?: KnowsPlugin | undefined;
  /** Folders with roles, besides those near the playbook, such as `roles_path` of an ansible.cfg. */
  readonly rolesPath?: readonly string[] | undefined;
  /** The folder of the shipped playbooks. By default, there are none. */
  readonly shipped?: string | undefined;
  /** By default, folders cannot be listed. */
  readonly varsFolders?:
    | { readonly list: (path: string) => readonly { readonly name: string }[] | undefined }
    | undefined;
}

/** Reads and parses each file once, for all playbooks that share it. */
export class FileLoader implements Files {
  readonly machine: Machine | undefined;
  readonly knowsPlugin: KnowsPlugin | undefined;
  readonly rolesPath: readonly string[] | undefined;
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
    this.shipped = source.shipped;
  }

  namesIn(folder: string): readonly string[] {
    const names =
      this.#listed.get(folder) ?? (this.#source.varsFolders?.list(folder) ?? []).map(({ name }) => name).toSorted();
    this.#listed.set(folder, names);
    return names;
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

/** The path of an included file, from the path of the file that names it. */
export function includedPath(from: string, file: string): string {
  return posix.isAbsolute(file) ? posix.normalize(file) : posix.join(posix.dirname(from), file);
}

/**
 * Where the tasks file of an include may be, in order: beside the file that names it, then in `tasks/`, `handlers/` and the folder of the role,
 * and at last beside the playbook.
 */
export function includedTasksPaths(from: string, playbook: string, file: string): readonly string[] {
  const ofRole = roleFoldersOf(from).flatMap(role =>
    ['tasks', 'handlers', '.'].map(part => posix.join(role, part, file)),
  );
  return posix.isAbsolute(file)
    ? [posix.normalize(file)]
    : [...new Set([includedPath(from, file), ...ofRole, includedPath(playbook, file)])];
}

/** The folders of the role that a file may belong to. A role need not be in `roles/`, and can be the working directory. */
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
