import { posix } from 'node:path';
import { memoizeByObject } from '../../../core/cache/memoize.ts';
import type { Module } from '../../../core/module.ts';
import { reservedModules } from '../../../core/modules/reserved-names.ts';
import type { Span } from '../../../core/source.ts';
import type { Located } from '../../syntax/document.ts';
import { handlerKeywords } from '../../syntax/keywords.ts';
import { withoutPrefix } from '../../syntax/prefix.ts';
import type { StepSyntax } from '../../syntax/tree.ts';
import { loopLookup } from '../../templates/loops.ts';
import type { Visitor } from '../include-walker.ts';
import type { Awaitable } from './awaitable.ts';

/** The reason why a file could not be loaded as a module. */
export interface ModuleProblem {
  /** The diagnostic code, which defaults to `invalid-module`. */
  readonly code?: 'untrusted-file' | 'unknown-module';
  readonly why: string;
  readonly hint: string;
  /** True for a module of Ansible that quorate cannot run on any machine. */
  readonly isUnsupported?: true;
}

/**
 * Finds and loads a custom module for a playbook, by the playbook's path and the folders of the roles that it uses.
 * Undefined if there is none.
 */
export type FindModule = (
  name: string,
  playbook: string,
  roles?: readonly string[],
) => Promise<Module | ModuleProblem | undefined>;

/** The custom modules that a playbook uses. */
export interface CustomModules {
  readonly modules: readonly Module[];
  /** Maps the name of each unusable module to its problem and the location of its first use. */
  readonly broken: ReadonlyMap<string, ModuleProblem & { readonly span: Span }>;
  /** The folders of the roles that the playbook uses, which may also have plugins. */
  readonly roles: readonly string[];
  /** The files of modules whose code was not run, and their first uses. */
  readonly unread: readonly { readonly file: string; readonly span: Span }[];
}

/** A cache of module searches, keyed first by the searched locations and then by module name. */
export type FoundModules = Map<string, Map<string, Module | ModuleProblem | undefined>>;

export interface Finders {
  /** Finds a custom module that is not in `modules`. By default, there are none. */
  readonly findModule?: FindModule;
  /** Finds a custom module with the name of one of `modules`. By default, there is none. */
  readonly findReplacement?: FindModule;
  /** A cache of module searches that several playbooks can share. */
  readonly foundModules?: FoundModules;
}

/** Loads the custom modules that tasks refer to. `collect` visits all steps of the playbook. */
export function loadCustomModules(
  playbook: string,
  builtIn: ReadonlyMap<string, Module>,
  { findModule, findReplacement, foundModules = new Map() }: Finders,
  collect: (visitor: Visitor) => void,
): Awaitable<CustomModules> {
  if (!findModule) return { modules: [], broken: new Map(), unread: [], roles: [] };
  const named = namesIn(collect);
  const others = [...new Map([...named.possible, ...named.names])].filter(
    ([name]) => !builtIn.has(name) || (findReplacement && !reservedModules.has(name)),
  );
  const { collections, roles } = named;
  const playbooks = onePerFolder([playbook, ...named.playbooks]);
  const places = JSON.stringify([playbooks.map(posix.dirname), collections, roles]);
  const known = foundModules.getOrInsert(places, new Map<string, Module | ModuleProblem | undefined>());
  const unknown = others.map(([name]) => name).filter(name => !known.has(name));
  if (unknown.length === 0) return sortOut(others, named, known);
  const search = async (): Promise<CustomModules> => {
    for (const name of unknown) {
      const find = (builtIn.has(name) && findReplacement) || findModule;
      const all = [name, ...collections.map(collection => `${collection}.${name}`)];
      let found: Module | ModuleProblem | undefined;
      for (const path of playbooks) for (const one of all) found ??= await find(one, path, roles);
      known.set(name, !found || 'why' in found ? found : underName(found, name));
    }
    return sortOut(others, named, known);
  };
  return search();
}

const aliasesOf = memoizeByObject((_module: Module) => new Map<string, Module>());

/**
 * Returns a module under an alias. The same object is returned for each use of the alias, so that playbooks can share
 * its compiled calls.
 */
function underName(module: Module, name: string): Module {
  if (module.name === name) return module;
  const alias = aliasesOf(module).get(name) ?? { ...module, name };
  aliasesOf(module).set(name, alias);
  return alias;
}

function sortOut(
  others: readonly (readonly [name: string, span: Span])[],
  { names, roles }: ReturnType<typeof namesIn>,
  known: ReadonlyMap<string, Module | ModuleProblem | undefined>,
): CustomModules {
  const modules: Module[] = [];
  const broken = new Map<string, ModuleProblem & { readonly span: Span }>();
  const unread: { readonly file: string; readonly span: Span }[] = [];
  for (const [name, span] of others) {
    const found = known.get(name);
    if (!found || ('why' in found && !names.has(name))) continue;
    if ('why' in found) broken.set(name, { ...found, span });
    else modules.push(found);
    if ('isUnread' in found && found.file !== undefined) unread.push({ file: found.file, span });
  }
  return { modules, broken, unread, roles };
}

/** Keeps one playbook per folder, because modules are searched for in the playbook's folder. */
const onePerFolder = (playbooks: readonly string[]): readonly string[] =>
  [...new Map(playbooks.toReversed().map(path => [posix.dirname(path), path])).values()].toReversed();

/**
 * Collects the data needed to find custom modules: the task keys that are not keywords (with their first use), the
 * names in `collections`, the playbook files and the role folders. `possible` holds the keys of tasks that an include
 * with a computed name might load.
 */
function namesIn(collect: (visitor: Visitor) => void) {
  const names = new Map<string, Span>();
  const possible = new Map<string, Span>();
  const collections = new Set<string>();
  const playbooks = new Set<string>();
  const roles = new Set<string>();
  const note = (named: readonly Located<string>[] | undefined): void => {
    for (const { value } of named ?? []) if (!/^ansible\.(?:builtin|legacy)$/.test(value)) collections.add(value);
  };
  const noteIn =
    (found: Map<string, Span>) =>
    ({ kind, map, values }: StepSyntax): void => {
      if ('collections' in values) note(values.collections);
      for (const { key, keySpan } of kind === 'task' ? map.entries : []) {
        const name = withoutPrefix(key);
        const isModule = !Object.hasOwn(handlerKeywords, name) && loopLookup(name) === undefined;
        if (isModule && !found.has(name)) found.set(name, keySpan);
      }
    };
  collect({
    play: ({ map, values }) => {
      playbooks.add(map.span.source.name);
      note(values.collections);
    },
    step: noteIn(names),
    possibleStep: noteIn(possible),
    role: ({ role }) => roles.add(role.dir),
  });
  return { names, possible, collections: [...collections], playbooks: [...playbooks], roles: [...roles] };
}
