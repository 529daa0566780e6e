// Makes and compares the digests of the values that a run takes from files, the inventory and its inputs.

import { extname, relative, resolve } from 'node:path';
import type { Inventory } from '../../core/inventory.ts';
import type { RecordedVariables, VariableDigest } from '../../core/recorded-run.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { SHIPPED } from '../../history/recorded-files.ts';
import type { Io } from '../../io/io.ts';
import { saltedDigest } from '../../runner/journal/salted-digest.ts';
import { digestOfInputs, INPUTS, INVENTORY } from '../../runner/journal/variable-digests.ts';
import { MODULE_ENDINGS } from '../own-modules.ts';
import { comparedText, typeOf } from './input-types.ts';
import type { LoadedPlan } from './loaded-plan.ts';
import { type RecordedInputs, secretInputsOf } from './recorded-inputs.ts';

/** Returns a path that is valid from any working directory, and for a shipped playbook also on another machine. */
export function portablePath(io: Io, path: string): string {
  const whole = resolve(io.cwd, path);
  const within = relative(io.packageRoot, whole);
  return within.startsWith(SHIPPED) ? within : whole;
}

const isYaml = (path: string): boolean => ['', '.yml', '.yaml', '.json'].includes(extname(path));

/** Matches a YAML file that is a list at its top level, as playbooks and task files are. A file of variables is a map. */
const YAML_LIST = /^\uFEFF?(?:[^\S\n]*(?:(?:#|%|---)[^\n]*)?\n)*[^\S\n]*(?:-\s|\[)/;

/** True for a list of plays or tasks, a custom module and a shipped file. The journal has their text. */
export function isPlaybookText(path: string, text: string): boolean {
  if (path.startsWith(SHIPPED) || MODULE_ENDINGS.includes(extname(path).slice(1))) return true;
  return isYaml(path) && YAML_LIST.test(text);
}

/** Matches the beginning of each line that is neither indented, nor a comment, nor an item of a list. */
const TOP_LEVEL = /^(?:(\w+) *:|[^\s#%-])/gm;

/** Returns the variables that a file defines, without parsing it. Returns undefined unless it is a plain map. */
function namesIn(source: string, text: string): string[] | undefined {
  if (!isYaml(source)) return [];
  const keys = [...text.matchAll(TOP_LEVEL)].map(([, key]) => key);
  return keys.length > 0 && keys.every(key => key !== undefined) ? keys : undefined;
}

export interface ChangedSource {
  /** The path of a file or of a large `host_vars`, or `INVENTORY`. */
  readonly source: string;
  /** The variables that it has or had. It is undefined if they are unknown, and empty for a template. */
  readonly names: readonly string[] | undefined;
}

export function recordVariables(io: Io, loaded: LoadedPlan, inputs: RecordedInputs, salt: string): RecordedVariables {
  const { values, fileOf = {} } = loaded.inputs;
  const declared = declaredIn(loaded);
  const secrets = secretInputsOf(io, loaded);
  // The secrets of a file have their own digest, because some resumes accept a change only of those.
  const groups = Map.groupBy(Object.keys(values), name =>
    inputs.inputFiles.includes(fileOf[name] ?? '') ? JSON.stringify([fileOf[name], secrets.has(name)]) : name,
  );
  const ofInputs = [...groups].map(([key, names]): VariableDigest => {
    const needsType = key === names[0] && !declared.has(key);
    const digest = presentDigest(names, loaded, salt);
    return { source: INPUTS, names, digest, ...(needsType && { type: typeOf(values[key]) }) };
  });
  const sources = sourcesOf(io, loaded);
  const folders = new Map(hostFoldersOf(sources).filter(([, { files }]) => files > MOST_DIGESTS_IN_FOLDER));
  const ofSources = [...sources].map(([source, text]) => {
    const digest = folders.has(hostFolderOf(source)) ? undefined : saltedDigest(text, salt);
    return withoutUndefined({ source, names: namesIn(source, text), digest });
  });
  const ofFolders = [...folders].map(([source, { text }]) => ({ source, digest: saltedDigest(text, salt) }));
  return { sources: [...ofSources, ...ofFolders, ...ofInputs] };
}

/** Returns the files of variables and the templates that have changed, are gone or are new, and also `INVENTORY`. */
export function changedSources(
  io: Io,
  recorded: readonly VariableDigest[],
  loaded: LoadedPlan,
  salt: string,
): readonly ChangedSource[] {
  const before = new Map(recorded.filter(({ source }) => source !== INPUTS).map(one => [one.source, one]));
  const now = new Map(sourcesOf(io, loaded));
  for (const [folder, { text }] of hostFoldersOf(now)) if (before.has(folder)) now.set(folder, text);
  const hasChanged = (source: string): boolean => {
    const [digest, text] = [before.get(source)?.digest, now.get(source)];
    if (!before.has(source) || text === undefined) return true;
    // The files of a large `host_vars` share the digest of that folder.
    return digest !== undefined && digest !== saltedDigest(text, salt);
  };
  return [...new Set([...before.keys(), ...now.keys()])].filter(hasChanged).map(source => {
    const text = now.get(source);
    const earlier = before.has(source) ? before.get(source)?.names : [];
    const present = text === undefined ? [] : namesIn(source, text);
    return { source, names: earlier && present && [...earlier, ...present].filter(Boolean) };
  });
}

/** Returns the inputs that are new, and each group that shares a digest and has changed. */
export function changedInputs(
  recorded: readonly VariableDigest[],
  loaded: LoadedPlan,
  salt: string,
): readonly (readonly string[])[] {
  const ofInputs = recorded.filter(({ source }) => source === INPUTS);
  const known = new Set(ofInputs.flatMap(({ names = [] }) => names));
  const added = Object.keys(loaded.inputs.values).filter(name => !known.has(name));
  const changed = ofInputs.flatMap(({ names, digest }) =>
    names && digest !== presentDigest(names, loaded, salt) ? [names] : [],
  );
  return [...changed, ...added.map(name => [name])];
}

const declaredIn = ({ playbook }: LoadedPlan): ReadonlySet<string> =>
  new Set(playbook.plays.flatMap(play => play.params.map(({ name }) => name)));

function presentDigest(names: readonly string[], loaded: LoadedPlan, salt: string): string {
  const declared = declaredIn(loaded);
  return digestOfInputs(
    names.map(name => [name, comparedText(loaded.inputs, name, declared.has(name))]),
    salt,
  );
}

function sourcesOf(io: Io, { files, inventory }: LoadedPlan): ReadonlyMap<string, string> {
  const texts = [...files, ...(inventory.varsFiles ?? [])].map(
    ([path, text]) => [portablePath(io, path), text] as const,
  );
  return new Map([...texts.filter(file => !isPlaybookText(...file)), [INVENTORY, variablesOfHosts(inventory)]]);
}

/** Each digest takes milliseconds, so a `host_vars` with more files than this gets one for all of them. */
const MOST_DIGESTS_IN_FOLDER = 32;

/** Returns the `host_vars` that a file is in, or else an empty string. */
const hostFolderOf = (path: string): string => /^.*\/host_vars(?=\/)/.exec(path)?.[0] ?? '';

/** Returns each `host_vars` with the number of its files, and with their paths and contents as one string. */
function hostFoldersOf(sources: ReadonlyMap<string, string>) {
  const folders = [...Map.groupBy(sources, ([path]) => hostFolderOf(path))].filter(([folder]) => folder !== '');
  return folders.map(([folder, all]) => [folder, { files: all.length, text: JSON.stringify(all) }] as const);
}

/** A variable counts once for all hosts. If they share its value, it does not change when one of them leaves. */
function variablesOfHosts(inventory: Inventory): string {
  const hosts = [...inventory.hosts.values()];
  const names = new Set(hosts.values().flatMap(({ vars = {} }) => Object.keys(vars)));
  const textOf = (name: string): string => {
    const owners = hosts.filter(({ vars = {} }) => Object.hasOwn(vars, name));
    const values = [...new Set(owners.map(({ vars }) => vars?.[name]))].map(value => JSON.stringify(value));
    const [first = ''] = values;
    return values.every(value => value === first)
      ? first
      : JSON.stringify(owners.map(host => [host.name, host.vars?.[name]]));
  };
  return JSON.stringify([...names].sort().map(name => [name, textOf(name)]));
}
