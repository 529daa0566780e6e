// The journal keeps the values of inputs. A resume reads the files of `-e @FILE` again, to notice an edit of one.

import { isDeepStrictEqual } from 'node:util';
import type { Json } from '../../core/value.ts';
import type { Io } from '../../io/io.ts';
import type { Inputs } from '../../language/analysis/inputs.ts';
import type { RunMetadata } from '../../runner/journal/format.ts';
import { readInputs } from '../inputs/inputs.ts';

type Values = Readonly<Record<string, Json>>;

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
