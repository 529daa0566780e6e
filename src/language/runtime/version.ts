import type { Call } from './call.ts';
import { OperandError } from './operand-error.ts';

const semantic = /^v?(\d+)\.(\d+)\.(\d+)(?:-([0-9A-Za-z.-]+))?(?:\+[0-9A-Za-z.-]+)?$/;

/** Compares versions part by part, like Ansible's default: `5.14.0-362` sorts after `5.14.0`. */
export function compareVersions(left: string, right: string): number {
  return compareParts(looseParts(left), looseParts(right));
}

/** Converts a version such as `1.0rc1` to the semantic version `1.0.0-rc.1`. */
function asSemantic(version: string): string {
  const [, major, minor = '0', patch = '0', stage, number = '0'] =
    /^v?(\d+)(?:\.(\d+))?(?:\.(\d+))?(?:\.?(dev|a|b|rc)(\d+)?)?$/.exec(version) ?? [];
  if (major === undefined) return version;
  const release = `${major}.${minor}.${patch}`;
  // `dev` becomes 0 so that it sorts first, since numbers precede words.
  return stage === undefined ? release : `${release}-${stage === 'dev' ? 0 : stage}.${number}`;
}

/**
 * Compares non-loose versions, in which a pre-release precedes its release (semver.org, rule 11). Returns undefined if
 * one has another form.
 */
function compareReleases(left: string, right: string): number | undefined {
  const a = semantic.exec(asSemantic(left.trim()));
  const b = semantic.exec(asSemantic(right.trim()));
  if (!a || !b) return undefined;
  const numbers = compareParts(a.slice(1, 4), b.slice(1, 4));
  if (numbers !== 0) return numbers;
  if (a[4] === b[4]) return 0;
  if (a[4] === undefined) return 1;
  if (b[4] === undefined) return -1;
  return compareParts(a[4].split('.'), b[4].split('.'));
}

const withoutPrefix = (version: string): string => version.trim().replace(/^v(?=\d)/, '');
const looseParts = (version: string): readonly string[] => withoutPrefix(version).match(/\d+|[a-zA-Z]+/g) ?? [];

/** Compares version parts. Numbers sort by value and before words, and a prefix sorts before the longer version. */
function compareParts(left: readonly string[], right: readonly string[]): number {
  for (const [i, a] of left.entries()) {
    const b = right[i];
    if (b === undefined) return 1;
    const digitsA = /^\d+$/.test(a);
    const digitsB = /^\d+$/.test(b);
    if (digitsA !== digitsB) return digitsA ? -1 : 1;
    const alphabetical = Number(a > b) - Number(a < b);
    const sign = digitsA ? Number(BigInt(a) - BigInt(b)) : alphabetical;
    if (sign !== 0) return sign;
  }
  return left.length - right.length;
}

/** Splits a version as Python's `LooseVersion` does, which keeps all separators except the dot. */
const pythonParts = (version: string): readonly string[] =>
  withoutPrefix(version)
    .split(/(\d+|[a-z]+|\.)/)
    .filter(part => part !== '' && part !== '.');

const isNumber = (part: string): boolean => /^\d/.test(part);

/** Returns the parts that decide a comparison. It is empty if one version is the beginning of the other. */
function firstDifference(left: readonly string[], right: readonly string[]): readonly string[] {
  const pairs = left.slice(0, right.length).map((part, at): [string, string] => [part, right[at] ?? '']);
  return pairs.find(([a, b]) => compareParts([a], [b]) !== 0) ?? [];
}

/**
 * True if a word would be compared with a number, as in `n/a` and `3.4`. Ansible fails then. It also fails if only the
 * separators of two numbers differ, but those have an order.
 */
function lacksOrder(left: string, right: string): boolean {
  const inPython = firstDifference(pythonParts(left), pythonParts(right));
  if (inPython.filter(isNumber).length !== 1) return false;
  const deciding = firstDifference(looseParts(left), looseParts(right));
  return !beginsWithNumber(left) || !beginsWithNumber(right) || !deciding.every(isNumber);
}

const beginsWithNumber = (version: string): boolean => isNumber(withoutPrefix(version));

/** Compares two versions for the test `version`. Throws `OperandError` if they have no order. */
function compareGiven(left: string, right: string, isLoose: boolean): number {
  if (left.trim() === '' || right.trim() === '')
    throw new OperandError('an empty string is not a version', 'give one with `| default(…, true)`');
  const sign = isLoose ? undefined : compareReleases(left, right);
  if (sign !== undefined) return sign;
  if (!lacksOrder(left, right) && (isLoose || [left, right].every(beginsWithNumber)))
    return compareVersions(left, right);
  throw new OperandError(
    'the strings cannot be compared as versions, because one has a word where a number is needed',
    "take the version out of a longer text with `| regex_search('[0-9][0-9.]*')`; for a pre-release, add `version_type='pep440'`",
  );
}

/** The spellings of each operator, and the signs of a comparison for which it is true. */
const operators = [
  { names: ['==', '=', 'eq'], signs: [0] },
  { names: ['!=', '<>', 'ne'], signs: [-1, 1] },
  { names: ['<', 'lt'], signs: [-1] },
  { names: ['<=', 'le'], signs: [-1, 0] },
  { names: ['>', 'gt'], signs: [1] },
  { names: ['>=', 'ge'], signs: [0, 1] },
];
export const versionOperators = operators.flatMap(({ names }) => names);

/**
 * Compares the input with a version, using the call's operator. Throws `OperandError` if the operator is not in
 * `versionOperators`.
 */
export function matchesVersion(call: Call): boolean {
  const [left, operator, right] = [call.text(), call.textArgument('operator'), call.textArgument('version')];
  const isLoose = !call.flag('strict') && (call.optionalText('version_type') ?? 'loose') === 'loose';
  const sign = compareGiven(left, right, isLoose);
  const known = operators.find(({ names }) => names.includes(operator));
  if (!known) throw new OperandError(`versions cannot be compared by \`${operator}\``, versionOperators.join(' '));
  return known.signs.includes(Math.sign(sign));
}
