import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Io } from '../io/io.ts';
import type { ReadOptions } from '../language/analysis/analyze-playbook.ts';
import type { VarsFolders } from '../language/syntax/files.ts';
import { projectPlugins } from '../language/syntax/project-plugins.ts';
import { withAnsibleModules } from '../project/ansible/modules.ts';
import { varsFolders } from '../project/inventory/vars-folders.ts';
import { findModules } from '../project/own-modules.ts';
import { readOptions, unlessShipped } from '../project/playbook.ts';
import { configIn, rolesPathIn } from '../project/roles-path.ts';
import { galaxyFilesIn } from './project.ts';
import { isInside, type LintTree } from './tree.ts';

/** The folders whose modules lint may run, and those whose modules it only knows by name. */
export interface ModuleFolders {
  /** The folders given with `--modules`, which the user trusts. */
  readonly trusted: readonly string[];
  /**
   * The folders from the configuration's `modules` key. They are not trusted, because the configuration is itself being
   * linted.
   */
  readonly named: readonly string[];
}

/**
 * Reads playbooks as for a run, but only shipped files and those in `tree`, because the files are untrusted. Lookups
 * return nothing, not even the environment, and no code from the files runs.
 */
export function lintReadOptions(
  io: Io,
  tree: LintTree,
  { trusted, named }: ModuleFolders,
): ReadOptions & Required<Pick<ReadOptions, 'isOutside'>> {
  const { machine: _, ...reading } = readOptions(io);
  const inTree = foldersIn(io, tree);
  const shipped = join(io.packageRoot, 'playbooks');
  const isShipped = (path: string): boolean => isInside(resolve(io.cwd, path), shipped);
  const foldersOf = (path: string): VarsFolders => (isShipped(path) ? reading.varsFolders : inTree);
  const folders: VarsFolders = {
    readFile: path => foldersOf(path).readFile(path),
    list: path => foldersOf(path).list(path),
  };
  const findCustom = findModules(io, [...trusted, ...named], undefined, path =>
    trusted.some(folder => isInside(path, resolve(io.cwd, folder))),
  );
  const config = configIn(folders.readFile);
  const pluginFolders = (kind: string): readonly string[] =>
    config.value({ keys: [`defaults.${kind}_plugins`], env: [], kind: 'paths' })?.split(':') ?? [];
  return {
    ...reading,
    readFile: folders.readFile,
    varsFolders: folders,
    knowsPlugin: projectPlugins(folders, pluginFolders),
    rolesPath: rolesPathIn(config),
    galaxyFiles: galaxyFilesIn(io, tree),
    isOutside: path => !tree.has(path),
    kindOf: path => (tree.has(path) ? reading.kindOf(path) : 'file'),
    findModule: withAnsibleModules(io, findCustom),
    findReplacement: unlessShipped(io, findCustom),
  };
}

/** Gives access to the files and folders in `tree`. */
export function foldersIn(io: Io, tree: LintTree): VarsFolders {
  const all = varsFolders(io);
  // Check existence first: most candidate paths of a role do not exist, and resolving links is much slower.
  const isReadable = (path: string) => existsSync(resolve(io.cwd, path)) && tree.has(path);
  return {
    readFile: path => (isReadable(path) ? all.readFile(path) : undefined),
    list: path => (isReadable(path) ? all.list(path) : undefined),
  };
}
