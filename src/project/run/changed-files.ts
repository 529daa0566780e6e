import { createPatch, structuredPatch } from 'diff';
import type { RunEvent } from '../../core/event.ts';
import { SHIPPED } from '../../history/recorded-files.ts';
import type { Io } from '../../io/io.ts';
import type { Edits } from '../../runner/interpreter/run-context.ts';
import type { RunMetadata } from '../../runner/journal/format.ts';
import { INVENTORY } from '../../runner/journal/variable-digests.ts';
import { type LoadedPlan, maskOf } from './loaded-plan.ts';
import { recordedInputsOf } from './recorded-inputs.ts';
import { inventoryOf, maskedFilesOf } from './run-origin.ts';
import { changedInputs, changedSources, isPlaybookText, portablePath, recordVariables } from './run-variables.ts';

/** A run, as it began or as the last resume that accepted an edit has left it. */
interface Origin {
  readonly id: string;
  readonly about: RunMetadata;
}

interface ChangedText {
  readonly kind: 'file' | 'hosts';
  /** The path of the file, or the origin of the hosts. */
  readonly name: string;
  /** The text, with its secrets masked. It is empty if there is no such file. */
  readonly before: string;
  readonly after: string;
}

interface ChangedValues {
  readonly kind: 'variables';
  /** The path of a file of variables or a template, the origin of the hosts, or `-e NAME`. */
  readonly name: string;
  /** The variables that may have changed. It is undefined if any may have, and empty for a template. */
  readonly names: readonly string[] | undefined;
}

export type Difference = ChangedText | ChangedValues;

/** Compares the playbook, the hosts and the variables with those that the run has used so far. */
export function changesSinceStart(io: Io, origin: Origin, loaded: LoadedPlan): readonly Difference[] {
  const { about } = origin;
  const own = about.options.inventory !== undefined;
  const hosts: ChangedText = {
    kind: 'hosts',
    name: about.inventory.origin,
    before: hostLines(about.inventory, own),
    after: hostLines(maskOf(loaded, io).apply(inventoryOf(loaded.inventory)), own),
  };
  const texts = [...playbookTexts(io, about, loaded), hosts].filter(({ before, after }) => before !== after);
  return [...texts, ...changedValues(io, origin, loaded)];
}

function playbookTexts(io: Io, about: RunMetadata, loaded: LoadedPlan): readonly ChangedText[] {
  const ownTexts = (files: readonly (readonly [string, string])[]) =>
    new Map(files.filter(file => isPlaybookText(...file)));
  const before = ownTexts(Object.entries(about.files));
  const now = ownTexts(maskedFilesOf({ ...io, cwd: about.cwd }, loaded));
  // Shipped files come from the journal, so they cannot have changed.
  const paths = new Set([...before.keys().filter(path => !path.startsWith(SHIPPED)), ...now.keys()]);
  return [...paths].map(name => ({ kind: 'file', name, before: before.get(name) ?? '', after: now.get(name) ?? '' }));
}

/** Lists the hosts, one per line. Groups are compared only if they come from a file. */
function hostLines({ hosts, groups }: RunMetadata['inventory'], withGroups: boolean): string {
  const lines = hosts.map(({ name, address }) => (address === name ? name : `${name} at ${address}`));
  const named = withGroups ? Object.entries(groups).map(([name, members]) => `[${name}] ${members.join(' ')}`) : [];
  return [...lines, ...named, ''].join('\n');
}

function changedValues(io: Io, { id, about }: Origin, loaded: LoadedPlan): readonly ChangedValues[] {
  const variables = about.variables?.sources ?? [];
  const sources = changedSources({ ...io, cwd: about.cwd }, variables, loaded, id);
  // The variables of the hosts include those of `group_vars` and `host_vars`.
  const isExplained = sources.some(({ source }) => /\/(?:group|host)_vars(?:\/|$)/.test(source));
  const ofSources = sources.flatMap(({ source, names }): readonly ChangedValues[] => {
    if (source !== INVENTORY) return [{ kind: 'variables', name: source, names }];
    return isExplained ? [] : [{ kind: 'variables', name: loaded.inventory.origin, names: undefined }];
  });
  const byPlace = Map.groupBy(changedInputs(variables, loaded, id), names => placeOfInputs(names, loaded));
  const ofInputs = [...byPlace].map(([name, all]): ChangedValues => ({ kind: 'variables', name, names: all.flat() }));
  return [...ofSources, ...ofInputs];
}

/** Names inputs that share a digest: by their file, or as `-e NAME`. */
export function placeOfInputs(names: readonly string[], { inputs }: LoadedPlan): string {
  const [file] = names.flatMap(name => inputs.fileOf?.[name] ?? []);
  return file?.slice(1) ?? `-e ${names.join(', ')}`;
}

export const titleOf = ({ kind, name }: Difference): string => (kind === 'hosts' ? `hosts (${name})` : name);

/** Returns a unified diff, if the earlier text is known. It has no context lines, because they may contain a password. */
export function detailsOf(difference: Difference): string {
  const what = titleOf(difference);
  if (!('before' in difference)) return '';
  const { before, after } = difference;
  if (before === '') return `+++ ${what}: did not exist\n`;
  if (after === '') return `--- ${what}: no longer exists\n`;
  const [, , ...lines] = createPatch(what, before, after, 'when the run began', 'now', { context: 0 }).split('\n');
  return lines.join('\n');
}

/** Returns the event that makes the present files, hosts and variables those of the run. */
export async function acceptanceOf(
  io: Io,
  { id, about }: Origin,
  loaded: LoadedPlan,
  differences: readonly Difference[],
): Promise<Extract<RunEvent, { type: 'edits-accepted' }>> {
  const there = { ...io, cwd: about.cwd };
  const inventory = { ...maskOf(loaded, io).apply(inventoryOf(loaded.inventory)), origin: about.inventory.origin };
  const recorded = await recordedInputsOf(there, loaded);
  const { typedDigest: _, ...inputs } = recorded;
  return {
    type: 'edits-accepted',
    files: Object.fromEntries(differences.flatMap(one => (one.kind === 'file' ? [[one.name, one.after]] : []))),
    ...(differences.some(({ kind }) => kind === 'hosts') && { inventory }),
    ...inputs,
    variables: recordVariables(there, loaded, recorded, id),
  };
}

/** Answers the questions of a replay about these differences. `localFiles` are the changed files that only tasks read. */
export function editsOf(
  io: Io,
  about: RunMetadata,
  differences: readonly Difference[],
  localFiles: readonly string[],
): Edits {
  const pathOf = (name: string): string => portablePath({ ...io, cwd: about.cwd }, name);
  const texts = differences.flatMap(one => (one.kind === 'file' ? [one] : []));
  const values = differences.filter(one => one.kind === 'variables');
  const hunks = new Map(
    texts.map(({ name, before, after }) => [
      name,
      structuredPatch('', '', before, after, '', '', { context: 0 }).hunks,
    ]),
  );
  const otherFiles = [...values.filter(({ names }) => names?.length === 0).map(({ name }) => name), ...localFiles];
  const changedFiles = new Set([...differences.map(({ name }) => name), ...localFiles]);
  const changedNames = new Set(values.flatMap(({ names = [] }) => names));
  const mayChangeAny = differences.some(({ kind }) => kind === 'hosts') || values.some(({ names }) => !names);
  const hostLists = differences.flatMap(one => (one.kind === 'hosts' && about.options.inventory ? [one] : []));
  const lineOf = (host: string, lines: string): string | undefined =>
    lines.split('\n').find(line => line === host || line.startsWith(`${host} at `));
  return {
    hasAny: changedFiles.size > 0,
    hasOtherAddress: host =>
      hostLists.some(({ before, after }) => lineOf(host, after) && lineOf(host, after) !== lineOf(host, before)),
    isChangedFile: path => changedFiles.has(pathOf(path)),
    isNewText({ source: { name, text }, start, end }) {
      const lineAt = (offset: number): number => text.slice(0, offset).split('\n').length;
      const [first, last] = [lineAt(start), lineAt(Math.max(start, end - 1))];
      // A deletion right after the last line counts too, because it may have removed the end of the value.
      const touches = ({ newStart, newLines }: { newStart: number; newLines: number }): boolean =>
        newStart <= last + Number(newLines === 0) && newStart + newLines > first;
      return hunks.get(pathOf(name))?.some(touches) ?? otherFiles.includes(pathOf(name));
    },
    // A template can include other files.
    mayReach: (variables, module) =>
      (mayChangeAny && variables.size > 0) ||
      !changedNames.isDisjointFrom(variables) ||
      (otherFiles.length > 0 && module?.rendered !== undefined),
  };
}
