import { isList, isMap, type Value } from '../../../core/value.ts';
import { anything, booleanType, integerType, listOf, nullType, stringType, union } from '../../types/types.ts';
import { longestFrom, textTooLong } from '../limits.ts';
import { OperandError } from '../operand-error.ts';
import { type FilterSpec, orNone } from '../signature.ts';
import { textOf } from '../text.ts';

/** Strips whitespace, or the given characters, from one or both ends. */
export function strip(text: string, characters: string | undefined, ends: 'both' | 'left' | 'right'): string {
  if (characters === undefined) {
    if (ends === 'both') return text.trim();
    return ends === 'left' ? text.trimStart() : text.trimEnd();
  }
  const set = new Set(characters);
  const all = Array.from(text);
  let from = 0;
  let to = all.length;
  if (ends !== 'right') while (from < to && set.has(all[from] ?? '')) from += 1;
  if (ends !== 'left') while (to > from && set.has(all[to - 1] ?? '')) to -= 1;
  return all.slice(from, to).join('');
}

/**
 * Splits a string as Python does. Without a separator, it splits at any whitespace and drops empty parts. `most` limits
 * the number of splits, and −1 means no limit.
 */
export function split(text: string, separator: string | undefined, most: number): readonly string[] {
  if (separator === '') throw new OperandError('the separator of a split cannot be empty');
  const parts: string[] = [];
  let rest = separator === undefined ? text.trimStart() : text;
  const pattern = separator === undefined ? /\s+/ : undefined;
  while (most < 0 || parts.length < most) {
    const found = pattern ? pattern.exec(rest) : undefined;
    const at = pattern ? (found?.index ?? -1) : rest.indexOf(separator ?? ' ');
    if (at < 0) break;
    parts.push(rest.slice(0, at));
    rest = rest.slice(at + (found ? found[0].length : (separator ?? ' ').length));
  }
  if (separator !== undefined || rest !== '') parts.push(rest);
  return parts;
}

export function replace(text: string, old: string, by: string, count: number): string {
  const parts = old === '' ? ['', ...text, ''] : text.split(old);
  if (parts.length * by.length > longestFrom(text)) throw textTooLong();
  if (count < 0) return parts.join(by);
  return [parts.slice(0, count + 1).join(by), ...parts.slice(count + 1)].join(old);
}

/** Quotes a string so that a shell reads it as one literal word. */
function shellWord(text: string): string {
  if (/^[\w@%+=:,./-]+$/.test(text)) return text;
  return `'${text.replaceAll("'", `'"'"'`)}'`;
}

function scalarText(value: Value): string {
  if (isList(value) || isMap(value)) throw new OperandError('only a single value can be quoted, not a list or a map');
  return textOf(value);
}

export const textFilters: readonly FilterSpec[] = [
  {
    name: 'lower',
    summary: 'The string in lower case.',
    examples: [{ expression: "'Node001' | lower", value: 'node001' }],
    input: stringType,
    parameters: [],
    returns: () => stringType,
    apply: call => call.text().toLowerCase(),
  },
  {
    name: 'upper',
    summary: 'The string in upper case.',
    examples: [{ expression: "'tls' | upper", value: 'TLS' }],
    input: stringType,
    parameters: [],
    returns: () => stringType,
    apply: call => call.text().toUpperCase(),
  },
  {
    name: 'trim',
    summary: 'The string without white space, or without the given characters, at both ends.',
    examples: [
      { expression: "'  a b\n' | trim", value: 'a b' },
      { expression: "'--a-' | trim('-')", value: 'a' },
    ],
    input: stringType,
    parameters: [orNone('chars', stringType)],
    returns: () => stringType,
    apply: call => strip(call.text(), call.optionalText('chars'), 'both'),
  },
  {
    name: 'replace',
    summary: 'The string with all occurrences of a substring replaced, or only the first `count`.',
    examples: [
      { expression: "'a-b-c' | replace('-', '.')", value: 'a.b.c' },
      { expression: "'a-b-c' | replace('-', '.', 1)", value: 'a.b-c' },
    ],
    input: stringType,
    parameters: [{ name: 'old', type: stringType }, { name: 'new', type: stringType }, orNone('count', integerType)],
    returns: () => stringType,
    apply: call =>
      replace(call.text(), call.textArgument('old'), call.textArgument('new'), call.optionalWhole('count') ?? -1),
  },
  {
    name: 'split',
    summary: 'The string split at a separator, by default at white space.',
    examples: [
      { expression: "'node001,node002' | split(',')", value: ['node001', 'node002'] },
      { expression: "' a  b ' | split", value: ['a', 'b'] },
    ],
    input: stringType,
    parameters: [orNone('separator', stringType), { name: 'maxsplit', type: integerType, default: -1 }],
    returns: () => listOf(stringType),
    apply: call => split(call.text(), call.optionalText('separator'), call.wholeArgument('maxsplit')),
  },
  {
    name: 'string',
    summary: 'The value as a string, as Python writes it.',
    examples: [
      { expression: '3 | string', value: '3' },
      { expression: 'true | string', value: 'True' },
    ],
    input: anything,
    parameters: [],
    returns: input => (input.kind === 'string' ? input : stringType),
    apply: call => call.text(),
  },
  {
    name: 'quote',
    summary: 'The value quoted as one word for a shell.',
    examples: [
      { expression: "'a b' | quote", value: "'a b'" },
      { expression: "'/var/lib/etcd' | quote", value: '/var/lib/etcd' },
    ],
    input: union(stringType, integerType, booleanType, nullType),
    parameters: [],
    returns: () => stringType,
    apply: call => shellWord(scalarText(call.exactInput)),
  },
  {
    name: 'basename',
    summary: 'The last part of a path.',
    examples: [{ expression: "'/var/lib/etcd' | basename", value: 'etcd' }],
    input: stringType,
    parameters: [],
    returns: () => stringType,
    apply: call => {
      const path = call.text();
      return path.slice(path.lastIndexOf('/') + 1);
    },
  },
  {
    name: 'dirname',
    summary: 'A path without its last part.',
    examples: [{ expression: "'/var/lib/etcd' | dirname", value: '/var/lib' }],
    input: stringType,
    parameters: [],
    returns: () => stringType,
    apply: call => {
      const path = call.text();
      const head = path.slice(0, path.lastIndexOf('/') + 1);
      return /^\/*$/.test(head) ? head : head.replace(/(?<!\/)\/+$/, '');
    },
  },
];
