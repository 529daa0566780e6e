import { dirname, join, resolve } from 'node:path';
import { parseAnsibleBoolean } from '../core/ansible/connection-vars.ts';
import { isShippedName } from '../core/commands/next-command.ts';
import type { Diagnostic, Outcome } from '../core/diagnostic.ts';
import type { Inventory } from '../core/inventory.ts';
import type { Module } from '../core/module.ts';
import { withoutUndefined } from '../core/without-undefined.ts';
import { validators } from '../generated/validators.js';
import type { Io } from '../io/io.ts';
import type { FileReadOptions } from '../io/io-parts.ts';
import { displayPath, isShippedFile, playbookPath, shippedNames } from '../io/playbook-paths.ts';
import { analyzePlaybook, type Playbook, type ReadOptions } from '../language/analysis/analyze-playbook.ts';
import type { Inputs } from '../language/analysis/inputs.ts';
import type { KindOf } from '../language/analysis/local-files.ts';
import type { FindModule } from '../language/analysis/modules/custom-modules.ts';
import type { GatheringPolicy } from '../language/analysis/modules/facts-task.ts';
import { suggestPlaybooks } from '../language/hints/playbook-names.ts';
import { hidesNames } from '../language/syntax/vault.ts';
import { modules } from '../modules/index.ts';
import { ansibleConfig } from './ansible/config.ts';
import { withAnsibleFacts } from './ansible/facts.ts';
import { withRunnableModules } from './ansible/modules.ts';
import { runnablePlugins } from './ansible/plugins.ts';
import { playDefaultsOf } from './conventions.ts';
import { decryptingReader } from './inputs/vault.ts';
import { varsFolders } from './inventory/vars-folders.ts';
import { kindOfLocal } from './local-file.ts';
import { machineOf } from './machine.ts';
import { findModules, missingFolders } from './own-modules.ts';
import { rolesPathOf } from './roles-path.ts';
import { untrustedNeighbours } from './untrusted-neighbours.ts';

/**
 * Returns the options for reading a playbook on this machine; `folders` are additional folders with custom modules.
 * Paths are relative to the working directory, as in messages.
 */
export function readOptions(io: Io, folders: readonly string[] = [], files?: Map<string, string>): FileReadOptions {
  const findCustom = findModules(io, folders, files);
  const reading: FileReadOptions = {
    readFile: decryptingReader(io),
    kindOf: kindOfLocal(io),
    machine: machineOf(io),
    knowsPlugin: runnablePlugins(io),
    varsFolders: varsFolders(io),
    rolesPath: rolesPathOf(io),
    shipped: displayPath(io, join(io.packageRoot, 'playbooks')) || '.',
    gathering: gatheringOf(io),
    needsHandlers: needsHandlers(io),
    modules: new Map(modules.map(module => [module.name, module])),
    playDefaults: playDefaultsOf(io),
    validators,
    findModule: withRunnableModules(io, findCustom),
    findReplacement: unlessShipped(io, findCustom),
  };
  return io.sandbox?.reading(reading) ?? reading;
}

/** Disables a module finder for shipped playbooks, which always use the built-in modules. */
export function unlessShipped(io: Io, find: FindModule): FindModule {
  return async (name, playbook) => (isShippedFile(io, playbook) ? undefined : find(name, playbook));
}

/** Ansible's setting `error_on_missing_handler`, which is true by default. */
function needsHandlers(io: Io): boolean {
  return parseAnsibleBoolean(ansibleConfig(io).reading('error_on_missing_handler') ?? true) !== false;
}

/** Reads Ansible's `gathering` setting, which decides when facts are gathered. */
function gatheringOf(io: Io): GatheringPolicy {
  const named = ansibleConfig(io).reading('gathering');
  return named === 'smart' || named === 'explicit' ? named : 'implicit';
}

export interface LoadOptions {
  /** Absent if no inventory was given. */
  readonly inventory?: Outcome<Inventory> | undefined;
  readonly inputs?: Inputs | undefined;
  /** Collects the contents of the files that are read, by path. */
  readonly files?: Map<string, string>;
  /** Additional folders with custom modules (`--modules`). */
  readonly folders?: readonly string[] | undefined;
  /** File contents to use instead of those on disk, by absolute path. */
  readonly texts?: ReadonlyMap<string, string> | undefined;
  /** The paths of the playbooks that run after this one. */
  readonly following?: readonly string[] | undefined;
}

/** Returns the options that an inventory, if given, adds to the reading of playbooks. */
export function inventoryOptions(
  read: Outcome<Inventory> | undefined,
): Pick<ReadOptions, 'inventory' | 'isInventoryBroken'> {
  if (!read) return {};
  const isInventoryBroken = !read.value || read.diagnostics.some(hidesNames);
  return withoutUndefined({ inventory: read.value, isInventoryBroken: isInventoryBroken || undefined });
}

/** Reads a playbook by its path or by the name of a shipped one. */
export async function loadPlaybook(
  io: Io,
  name: string,
  { inventory, inputs, files = new Map(), folders = [], texts, following = [] }: LoadOptions = {},
): Promise<Outcome<Playbook>> {
  const wrong = [...missingFolders(io, folders), ...untrustedNeighbours(io, dirname(playbookPath(io, name)))];
  if (wrong.length > 0) return { diagnostics: wrong };
  const reading = readOptions(io, folders, files);
  const readFile = (path: string) => {
    const text = texts?.get(resolve(io.cwd, path)) ?? reading.readFile(path);
    if (text !== undefined) files.set(path, text);
    return text;
  };
  const kindOf: KindOf = path => (texts?.has(resolve(io.cwd, path)) ? 'file' : reading.kindOf(path));
  const known = { ...inventoryOptions(inventory), ...(inputs ? { inputs } : {}) };
  const ofHosts = [...(inventory?.value?.hosts.values() ?? [])].flatMap(host => [...(host.templates?.values() ?? [])]);
  const inventoryTexts = new Set(ofHosts.map(({ span }) => span.source.text));
  const findSetup = async () => await reading.findModule?.('ansible.builtin.setup', playbookPath(io, name));
  const completed = (module: Module) =>
    withAnsibleFacts(module, () => [...files.values(), ...inventoryTexts], findSetup);
  const modules = new Map([...reading.modules].map(([key, module]) => [key, completed(module)]));
  const options = { ...reading, modules, readFile, kindOf, following, ...known };
  if (!isShippedName(name)) return analyzePlaybook(name, options);
  const names = await shippedNames(io);
  if (names.includes(name)) return analyzePlaybook(playbookPath(io, name), options);
  const unknown: Diagnostic = {
    code: 'file-not-found',
    severity: 'error',
    message: `there is no shipped playbook ${name}`,
    hint: `${suggestPlaybooks(name, names) ?? ''} quorate doc playbooks lists them; a path needs a slash or .yml`.trim(),
  };
  return { diagnostics: [unknown] };
}
