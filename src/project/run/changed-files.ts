import { isDeepStrictEqual } from 'node:util';
import { createPatch } from 'diff';
import type { RunEvent } from '../../core/event.ts';
import type { Json } from '../../core/value.ts';
import { SHIPPED } from '../../history/recorded-files.ts';
import type { Io } from '../../io/io.ts';
import type { Edits } from '../../runner/interpreter/run-context.ts';
import type { RunMetadata } from '../../runner/journal/format.ts';
import { overriddenInputs } from './input-files.ts';
import { inventoryOf, type LoadedPlan, maskOf, portablePath } from './run-origin.ts';

/** A change since the run began, or since the last edit that a resume has accepted. */
export interface Difference {
  readonly kind: 'file' | 'hosts' | 'input';
  /** The path of the file, the origin of the hosts, or the name of the input. */
  readonly name: string;
  /** The text, with its secrets masked. It is empty if there is no such file or input. */
  readonly before: string;
  readonly after: string;
}

/** Compares the playbook, its files, the hosts and the inputs with those that the run has used so far. */
export function changesSinceStart(
  io: Io,
  about: RunMetadata,
  { plan, inventory, files }: LoadedPlan,
  givenInputs: Readonly<Record<string, Json>> = {},
): readonly Difference[] {
  const mask = maskOf({ plan, inventory }, io);
  const now = new Map(
    [...files].map(([path, text]) => [portablePath({ ...io, cwd: about.cwd }, path), mask.apply(text)]),
  );
  // Shipped files come from the journal, so they cannot have changed.
  const ofUser = Object.keys(about.files).filter(path => !path.startsWith(SHIPPED));
  const paths = new Set([...ofUser, ...now.keys()]);
  const texts = [...paths].map(
    (path): Difference => ({ kind: 'file', name: path, before: about.files[path] ?? '', after: now.get(path) ?? '' }),
  );
  const own = about.options.inventory !== undefined;
  const hosts: Difference = {
    kind: 'hosts',
    name: about.inventory.origin,
    before: hostLines(about.inventory, own),
    after: hostLines(mask.apply(inventoryOf(inventory)), own),
  };
  const textOf = (value: Json | undefined): string =>
    value === undefined ? '' : `${JSON.stringify(mask.apply(value))}\n`;
  const inputs = Object.entries(givenInputs)
    .filter(([name]) => !about.secrets.includes(name))
    .map(
      ([name, value]): Difference => ({
        kind: 'input',
        name,
        before: textOf(about.inputs[name]),
        after: textOf(value),
      }),
    );
  return [...texts, hosts, ...inputs].filter(({ before, after }) => before !== after);
}

/**
 * Lists the hosts, one per line. Their connection is left out, because this may be the other head node. Groups are
 * compared only if they come from a file.
 */
function hostLines({ hosts, groups }: RunMetadata['inventory'], withGroups: boolean): string {
  const lines = hosts.map(({ connection: _connection, ...host }) => JSON.stringify(host));
  const named = withGroups ? Object.entries(groups).map(([name, members]) => `[${name}] ${members.join(' ')}`) : [];
  return [...lines, ...named, ''].join('\n');
}

export const titleOf = ({ kind, name }: Difference): string =>
  ({ file: name, hosts: `hosts (${name})`, input: `the input ${name}` })[kind];

/** Returns a difference in the format of `diff -u`. A new or deleted file is shown only by name. */
export function patchOf(difference: Difference): string {
  const { before, after } = difference;
  const what = titleOf(difference);
  if (before === '') return `+++ ${what}: did not exist\n`;
  if (after === '') return `--- ${what}: no longer exists\n`;
  const [, , ...lines] = createPatch(what, before, after, 'when the run began', 'now', { context: 2 }).split('\n');
  return lines.join('\n');
}

/** Returns the event that makes the present files, hosts and inputs those of the run. */
export async function acceptanceOf(
  io: Io,
  about: RunMetadata,
  loaded: LoadedPlan,
  differences: readonly Difference[],
): Promise<Extract<RunEvent, { type: 'edits-accepted' }>> {
  const of = (kind: Difference['kind']): readonly Difference[] => differences.filter(one => one.kind === kind);
  const mask = maskOf(loaded, io);
  const { values, written = {} } = loaded.inputs;
  const names = of('input').map(({ name }) => name);
  const secrets = names.filter(name => !isDeepStrictEqual(mask.apply(values[name]), values[name]));
  const corrected = <T>(all: Readonly<Record<string, T>>): Record<string, T> =>
    Object.fromEntries(Object.entries(all).filter(([name]) => names.includes(name) && !secrets.includes(name)));
  const overridden = await overriddenInputs({ ...io, cwd: about.cwd }, about.inputFiles ?? [], values);
  const inventory = { ...mask.apply(inventoryOf(loaded.inventory)), origin: about.inventory.origin };
  return {
    type: 'edits-accepted',
    files: Object.fromEntries(of('file').map(({ name, after }) => [name, after])),
    ...(of('hosts').length > 0 && { inventory }),
    ...(names.length > 0 && { inputs: corrected(values), writtenInputs: corrected(written), secrets, overridden }),
  };
}

/** Answers the questions of a replay about these differences. `localFiles` are the changed files that only tasks read. */
export function editsOf(
  io: Io,
  about: RunMetadata,
  loaded: LoadedPlan,
  differences: readonly Difference[],
  localFiles: readonly string[],
): Edits {
  const mask = maskOf(loaded, io);
  const pathOf = (name: string): string => portablePath({ ...io, cwd: about.cwd }, name);
  const files = new Map(differences.filter(({ kind }) => kind === 'file').map(({ name, before }) => [name, before]));
  const hasOtherHosts = differences.some(({ kind }) => kind === 'hosts');
  const inputs = new Set(differences.filter(({ kind }) => kind === 'input').map(({ name }) => name));
  const hasOtherText = [...files.keys(), ...localFiles].some(path => !/\.ya?ml$/.test(path));
  return {
    isChangedFile: path => files.has(pathOf(path)) || localFiles.includes(pathOf(path)),
    isNewText({ source: { name, text }, start, end }) {
      const before = files.get(pathOf(name));
      if (before === undefined) return localFiles.includes(pathOf(name));
      const lineEnd = text.indexOf('\n', Math.max(start, end - 1));
      const lines = text.slice(text.lastIndexOf('\n', start) + 1, lineEnd < 0 ? undefined : lineEnd);
      return !`\n${before}\n`.includes(`\n${mask.text(lines)}\n`);
    },
    // A template can include other files.
    mayReach: ({ module }, variables) =>
      (hasOtherHosts && variables.size > 0) ||
      !inputs.isDisjointFrom(variables) ||
      (hasOtherText && module.rendered !== undefined),
  };
}
