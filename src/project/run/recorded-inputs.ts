// Decides which inputs the journal keeps, and which the output shows. As under Ansible, neither has the value of a
// variable that `-e` or a prompt has set. A resume reads the files of `-e @FILE` again, and asks for the other values.

import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { NOT_KEPT } from '../../core/commands/placeholder.ts';
import type { Inventory } from '../../core/inventory.ts';
import type { Json } from '../../core/value.ts';
import type { Io } from '../../io/io.ts';
import { isShippedFile } from '../../io/playbook-paths.ts';
import { INPUT_FILES, type RunMetadata } from '../../runner/journal/format.ts';
import { MASK } from '../../runner/journal/masking/mask.ts';
import { saltedDigest } from '../../runner/journal/salted-digest.ts';
import { type LoadedPlan, maskOf } from './loaded-plan.ts';
import { isVolatile } from './local-files.ts';

export type RecordedInputs = Required<
  Pick<RunMetadata, 'inputs' | 'writtenInputs' | 'inputFiles' | 'secrets' | 'typedDigest'>
>;

export async function recordedInputsOf(io: Io, loaded: LoadedPlan): Promise<RecordedInputs> {
  const { values, written = {}, files = [], fileOf = {} } = loaded.inputs;
  const secrets = secretInputsOf(io, loaded);
  const declared = declaredInputs(loaded, () => true);
  // The inputs of a shipped playbook name nodes and folders, which `status` and later runs look up.
  const ofShipped = declaredInputs(loaded, path => isShippedFile(io, path));
  const isKept = (name: string): boolean => {
    if (secrets.has(name)) return false;
    if (Object.hasOwn(fileOf, name)) return ofShipped.has(name);
    return declared.has(name) || name === 'etcd_cluster' || revealsNothing(values[name], loaded.inventory);
  };
  const withheld = Object.keys(values).filter(name => !isKept(name));
  const isNeeded = (file: string): boolean => ofShipped.size === 0 || withheld.some(name => fileOf[name] === file);
  const inputFiles = await inputFilesAmong(io, files.filter(isNeeded));
  const typed = withheld.filter(name => !inputFiles.includes(fileOf[name] ?? ''));
  const ofJob = typed.filter(name => !secrets.has(name)).map(name => JSON.stringify([name, values[name]]));
  const playbook = resolve(io.cwd, loaded.plan.source.name);
  return {
    inputs: Object.fromEntries(Object.entries(values).filter(([name]) => isKept(name))),
    writtenInputs: Object.fromEntries(Object.entries(written).filter(([name]) => isKept(name))),
    inputFiles,
    secrets: typed,
    typedDigest: ofJob.length === 0 ? '' : saltedDigest(ofJob.sort().join(), playbook),
  };
}

/** True for a switch, and for names of hosts and groups, which the journal has anyway. */
function revealsNothing(value: Json | undefined, { hosts, groups }: Inventory): boolean {
  if (typeof value === 'boolean') return true;
  if (typeof value !== 'string') return false;
  return /^(?:true|false|yes|no)$/i.test(value) || value.split(',').every(name => hosts.has(name) || groups.has(name));
}

/** Returns the inputs that are secret, or that contain a secret, as a URL with a password does. */
export function secretInputsOf(io: Io, loaded: LoadedPlan): ReadonlySet<string> {
  const mask = maskOf(loaded, io);
  const holding = Object.entries(loaded.inputs.values).filter(
    ([, value]) => !isDeepStrictEqual(mask.apply(value), value),
  );
  return new Set([...loaded.plan.plays.flatMap(play => play.secretParams), ...holding.map(([name]) => name)]);
}

/**
 * Returns the inputs as events have them. As in Ansible, a variable of `-e` or of a prompt is not shown, unless the
 * journal keeps it. A file has its time, so that a run with another version of it does not count as the same work.
 */
export async function shownInputsOf(io: Io, loaded: LoadedPlan): Promise<Readonly<Record<string, Json>>> {
  const { values, fileOf = {} } = loaded.inputs;
  const { inputs: kept } = await recordedInputsOf(io, loaded);
  const secrets = secretInputsOf(io, loaded);
  const shown: Record<string, Json> = {};
  const files = new Set<string>();
  for (const [name, value] of loaded.plan.plays.flatMap(({ params }) => Object.entries(params))) {
    const isKept = Object.hasOwn(kept, name);
    const file = Object.hasOwn(fileOf, name) ? fileOf[name] : undefined;
    if (file !== undefined && !isKept) files.add(file.slice(1));
    else if (isKept || !Object.hasOwn(values, name)) shown[name] = value;
    else shown[name] = secrets.has(name) ? MASK : NOT_KEPT;
  }
  const versions = await Promise.all(files.values().map(file => withTime(io, file)));
  return maskOf(loaded, io).apply(versions.length === 0 ? shown : { ...shown, [INPUT_FILES]: versions });
}

async function withTime({ cwd }: Io, file: string): Promise<string> {
  const found = await stat(resolve(cwd, file)).catch(() => undefined);
  return found ? `${file} of ${found.mtime.toISOString()}` : file;
}

function declaredInputs({ playbook }: LoadedPlan, isCounted: (path: string) => boolean): ReadonlySet<string> {
  const params = playbook.plays.flatMap(play => play.params);
  return new Set(params.filter(({ prompt, span }) => !prompt && isCounted(span.source.name)).map(({ name }) => name));
}

/** Returns the values of `-e` that name a file which can be read a second time, unlike a pipe. */
export async function inputFilesAmong(
  { cwd }: Pick<Io, 'cwd'>,
  words: readonly string[] = [],
): Promise<readonly string[]> {
  const files: string[] = [];
  for (const word of words.filter(one => one.startsWith('@'))) {
    const path = resolve(cwd, word.slice(1));
    if (!isVolatile(path) && (await stat(path).catch(() => undefined))?.isFile()) files.push(word);
  }
  return files;
}
