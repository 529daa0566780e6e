// `-e NAME=VALUE` and a prompt give only text. If the run had a number, a list or the like under that name, the text
// that a resume gets stands for such a value.

import type { Diagnostic } from '../../core/diagnostic.ts';
import type { VariableDigest } from '../../core/recorded-run.ts';
import type { Json } from '../../core/value.ts';
import type { Io } from '../../io/io.ts';
import type { Inputs } from '../../language/analysis/inputs.ts';
import { digestOfInputs } from '../../runner/journal/variable-digests.ts';
import { readInputs } from '../inputs/inputs.ts';

export type InputValues = Pick<Inputs, 'values' | 'written' | 'fileOf'>;
type InputType = NonNullable<VariableDigest['type']>;

export function typeOf(value: Json | undefined): InputType {
  if (value === null || value === undefined) return 'null';
  if (typeof value === 'object') return Array.isArray(value) ? 'list' : 'map';
  if (typeof value === 'string') return 'string';
  return typeof value === 'number' ? 'number' : 'boolean';
}

/** Returns an input as its digest covers it. If `params` declares it, its text and its value mean the same. */
export function comparedText({ values, written }: InputValues, name: string, isDeclared = false): string | undefined {
  if (!Object.hasOwn(values, name)) return undefined;
  const value = values[name];
  if (isDeclared) return typeof value === 'string' ? value : JSON.stringify(value);
  return written && Object.hasOwn(written, name) ? written[name] : JSON.stringify(value);
}

/** The evidence that a run has of the earlier value of an input. */
export interface EarlierInput extends Pick<VariableDigest, 'digest' | 'type'> {
  readonly name: string;
  /** Its value in a file of `-e @FILE`, which `params` may or may not declare. */
  readonly inFile?: Json | undefined;
}

/**
 * Reads the answer for one input in the form that matches its digest. If none does, the value was corrected, and keeps
 * its type. Returns undefined if `given` has the right form already.
 */
export async function inEarlierForm(
  io: Pick<Io, 'cwd' | 'vault'>,
  given: InputValues,
  { name, digest, type, inFile }: EarlierInput,
  salt: string,
): Promise<InputValues | Diagnostic | undefined> {
  const matches = (form: InputValues): boolean => digestOfInputs([[name, comparedText(form, name)]], salt) === digest;
  if (matches(given)) return undefined;
  const answer = given.values[name];
  const asText = { values: { [name]: comparedText(given, name) ?? '' } };
  if (typeof answer !== 'string') return matches(asText) ? asText : undefined;

  const { value: parsed } = await readInputs(io, [`{${name}: ${answer}}`]);
  const isOneValue = parsed !== undefined && Object.keys(parsed.values).length === 1;
  if (isOneValue && matches(parsed)) return parsed;
  const earlierType = type ?? typeOf(inFile);
  if (earlierType === 'string' || earlierType === 'null') return undefined;
  if (isOneValue && typeOf(parsed.values[name]) === earlierType) return parsed;
  if (type === undefined) return undefined;
  return {
    code: 'invalid-input',
    severity: 'error',
    message: `the input \`${name}\` is a ${earlierType} in this run, and its new value is not`,
    hint: `write it as in YAML, such as ${EXAMPLES[earlierType]}`,
  };
}

const EXAMPLES = { number: '3', boolean: 'false', list: '[one, two]', map: '{key: value}' } as const;
