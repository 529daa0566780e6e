import { posix } from 'node:path';
import { childOf, type Located } from './document.ts';
import type { Files } from './files.ts';
import type { Vars } from './parse-values.ts';
import { type ParsedTree, roleMetaIn, stepsIn, varsIn } from './parsed-files.ts';
import { type RolePart, type RoleUse, roleParts } from './role-use.ts';
import type { RoleMeta, StepSyntax } from './tree.ts';

/**
 * Returns the role search path: `roles/` beside the playbook, its folder, `roles/` one level up (the usual layout), and
 * the configured folders.
 */
export function rootsBeside(path: string, { rolesPath = [] }: Pick<Files, 'rolesPath'>): readonly string[] {
  const folder = posix.dirname(path);
  const isNamed = !['.', '..', '/', ''].includes(posix.basename(folder));
  const above = isNamed ? [posix.join(posix.dirname(folder), 'roles')] : [];
  return [...new Set([posix.join(folder, 'roles'), folder, ...above, ...rolesPath])];
}

/** Like `rootsBeside`, plus the role folders of the play's `collections`. */
export function rootsOfPlay(
  path: string,
  collections: readonly Located<string>[] | undefined,
  files: Files,
): readonly string[] {
  const roots = rootsBeside(path, files);
  const named = (collections ?? []).flatMap(({ value }) => [
    ...collectionPaths(value, roots),
    ...sourcesOf(value, files, roots),
  ]);
  return [...roots, ...named.map(collection => posix.join(collection, 'roles'))];
}

/**
 * Returns the candidate folders of the collection `NAMESPACE.NAME`: under `collections/` in each root, and in any
 * `ansible_collections` tree that contains a root.
 */
function collectionPaths(collection: string, roots: readonly string[]): readonly string[] {
  const inside = posix.join('ansible_collections', ...collection.split('.').slice(0, 2));
  const installed = roots.flatMap(root => /^(.*?)(?:^|\/)ansible_collections(?:\/|$)/.exec(root)?.[1] ?? []);
  return [...new Set([...roots.map(root => posix.join(root, 'collections')), ...installed])].map(one =>
    posix.join(one, inside),
  );
}

/** Returns the candidate folders of a role. A role from a collection has the full name `NAMESPACE.COLLECTION.ROLE`. */
export function roleFolders(written: string, roots: readonly string[]): readonly string[] {
  const name = written.replace(/(?<=.)\/$/, '');
  const [, collection = '', role = ''] = /^(\w+\.\w+)\.(\w+)$/.exec(name) ?? [];
  const ofCollection = role === '' ? [] : collectionPaths(collection, roots).map(one => posix.join(one, 'roles', role));
  if (posix.isAbsolute(name)) return [posix.normalize(name)];
  const ofRoles = roots.filter(root => posix.basename(root) !== 'ansible_collections');
  return [...ofRoles.map(root => posix.join(root, name)), ...ofCollection];
}

/** Returns the role search path for use inside a role, in which its sibling roles come first. */
export function rootsInside(dir: string, roots: readonly string[]): readonly string[] {
  const beside = posix.dirname(dir);
  return [beside, ...roots.filter(root => root !== beside)];
}

/** The parsed `vars` or `defaults` of a role. */
export type RoleVars = Pick<ParsedTree<Vars>, 'tree' | 'diagnostics'>;

/** A role that was found, with the files that this use of it reads. */
export class Role {
  readonly use: RoleUse;
  readonly dir: string;
  /** The folders that are searched for the roles that this role uses. */
  readonly roots: readonly string[];
  readonly #files: Files;

  constructor(files: Files, use: RoleUse, dir: string, roots: readonly string[]) {
    this.#files = files;
    this.use = use;
    this.dir = dir;
    this.roots = rootsInside(dir, roots);
  }

  /** Returns the candidate paths for a part of the role, such as its tasks, in search order. */
  pathsOf(part: RolePart): readonly string[] {
    return pathsOfPart(this.dir, part, this.use.from[part]);
  }

  get tasks(): ParsedTree<readonly StepSyntax[]> | undefined {
    return this.#first(stepsIn, this.pathsOf('tasks'));
  }

  get handlers(): ParsedTree<readonly StepSyntax[]> | undefined {
    return this.#first(stepsIn, this.pathsOf('handlers'));
  }

  get defaults(): RoleVars | undefined {
    return this.#varsOf('defaults');
  }

  get vars(): RoleVars | undefined {
    return this.#varsOf('vars');
  }

  /**
   * Reads the role's `defaults` or `vars`. As in Ansible, `main` can be a folder, whose files are read in alphabetical
   * order.
   */
  #varsOf(part: 'defaults' | 'vars'): RoleVars | undefined {
    const file = this.#first(varsIn, this.pathsOf(part));
    if (file) return file;
    const folder = posix.join(this.dir, part, this.use.from[part] ?? 'main');
    const names = this.#files.namesIn?.(folder).filter(name => /\.ya?ml$/.test(name)) ?? [];
    const parsed = names.flatMap(name => varsIn(this.#files, posix.join(folder, name)) ?? []);
    if (parsed.length === 0) return undefined;
    return {
      tree: new Map(parsed.flatMap(({ tree }) => [...(tree ?? [])])),
      diagnostics: parsed.flatMap(({ diagnostics }) => diagnostics),
    };
  }

  get meta(): ParsedTree<RoleMeta> | undefined {
    return this.#first(roleMetaIn, this.pathsOf('meta'));
  }

  #first<T>(parse: (files: Files, path: string) => T | undefined, paths: readonly string[]): T | undefined {
    const path = paths.find(one => this.#files.get(one) !== undefined);
    return path === undefined ? undefined : parse(this.#files, path);
  }
}

/** Finds a role in the first candidate folder that has a role file, or else a standard role subfolder. */
export function findRole(files: Files, use: RoleUse, roots: readonly string[]): Role | undefined {
  const isThere = (path: string) => files.get(path) !== undefined;
  const folders = [...roleFolders(use.name, roots), ...inOwnCollection(files, use.name, roots)];
  const hasFiles = (one: string) =>
    [...roleParts.map(part => pathsOfPart(one, part, use.from[part])), specPaths(one)].flat().some(isThere);
  const hasParts = (one: string) => (files.namesIn?.(one) ?? []).some(name => PARTS.has(name));
  const dir = folders.find(hasFiles) ?? folders.find(hasParts);
  return dir === undefined ? undefined : new Role(files, use, dir, roots);
}

/** Returns the candidate folders of a fully qualified role in the sources of its collection. */
function inOwnCollection(files: Files, name: string, roots: readonly string[]): readonly string[] {
  const [, collection, role = ''] = /^([^.]+\.[^.]+)\.([^.]+)$/.exec(name) ?? [];
  if (collection === undefined) return [];
  return sourcesOf(collection, files, roots).map(folder => posix.join(folder, 'roles', role));
}

/** Finds the folders whose galaxy.yml has the name `NAMESPACE.NAME`: above the roots, and anywhere in the project. */
function sourcesOf(collection: string, files: Files, roots: readonly string[]): readonly string[] {
  const near = roots.filter(root => posix.basename(root) === 'roles').map(root => posix.join(root, '../galaxy.yml'));
  const declares = (path: string): boolean => {
    const galaxy = (files.skimmed ?? files).get(path)?.node;
    const parts = ['namespace', 'name'].map(key => childOf(galaxy, key));
    return parts.map(part => (part?.kind === 'scalar' ? part.value : '')).join('.') === collection;
  };
  return [...new Set([...near, ...(files.galaxyFiles?.() ?? [])])].filter(declares).map(path => posix.dirname(path));
}

/** Folders that a role can consist of. */
const PARTS: ReadonlySet<string> = new Set([
  ...roleParts,
  'files',
  'templates',
  'library',
  'module_utils',
  'action_plugins',
  'filter_plugins',
  'lookup_plugins',
  'test_plugins',
]);

function pathsOfPart(dir: string, part: RolePart, name = 'main'): readonly string[] {
  const file = posix.join(dir, part, name);
  return /\.ya?ml$/.test(name) ? [file] : [`${file}.yml`, `${file}.yaml`];
}

/** Returns the candidate paths of a role's separate argument specs file. The specs can also be in `meta/main.yml`. */
export function specPaths(dir: string): readonly string[] {
  return pathsOfPart(dir, 'meta', 'argument_specs');
}
