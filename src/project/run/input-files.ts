// The journal keeps the values of inputs. A resume reads the files of `-e @FILE` again, to notice an edit of one.

import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Json } from '../../core/value.ts';
import type { Io } from '../../io/io.ts';
import type { Inputs } from '../../language/analysis/inputs.ts';
import type { RunMetadata } from '../../runner/journal/format.ts';
import { readInputs } from '../inputs/inputs.ts';
import { isVolatile } from './local-files.ts';

type Values = Readonly<Record<string, Json>>;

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

/** Returns the names to which the files give another value than the run uses. */
export async function overriddenInputs(io: Io, files: readonly string[], used: Values): Promise<readonly string[]> {
  const inFiles = (await readInputs(io, files)).value?.values ?? {};
  return Object.keys(inFiles).filter(name => !isDeepStrictEqual(inFiles[name], used[name]));
}

/** Returns the inputs that were edited in their files. If a file cannot be read any more, the recorded ones hold. */
export async function editedInputs(io: Io, about: RunMetadata): Promise<Pick<Inputs, 'values' | 'written'>> {
  const { inputFiles = [], overridden = [], inputs, secrets } = about;
  const { value, diagnostics } = await readInputs(io, inputFiles);
  if (!value || diagnostics.some(({ severity }) => severity === 'error')) return { values: {} };
  const isEdited = ([name]: readonly [string, unknown]): boolean =>
    ![...overridden, ...secrets].includes(name) && !isDeepStrictEqual(value.values[name], inputs[name]);
  return {
    values: Object.fromEntries(Object.entries(value.values).filter(isEdited)),
    written: Object.fromEntries(Object.entries(value.written ?? {}).filter(isEdited)),
  };
}
