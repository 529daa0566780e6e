import type { Value } from '../../../core/value.ts';
import { anything, booleanType, integerType, listOf, stringType, union } from '../../types/types.ts';
import { capitalized, centered, padded, toTitleCase } from '../filters/formatting.ts';
import { replace, split, strip } from '../filters/text.ts';
import { OperandError } from '../operand-error.ts';
import { formatText } from '../python/format-text.ts';
import { type MethodSpec, orNone, type ParameterSpec } from '../signature.ts';
import { charactersOf } from '../text.ts';

const chars: ParameterSpec = orNone('chars', stringType);

const reversed = (text: string): string => [...text].toReversed().join('');

function trimming(name: string, ends: 'both' | 'left' | 'right', example: string, value: string): MethodSpec {
  return {
    name,
    summary: `The string without white space, or the given characters, ${ends === 'both' ? 'at both ends' : `at the ${ends}`}.`,
    examples: [{ expression: example, value }],
    input: stringType,
    parameters: [chars],
    returns: () => stringType,
    apply: call => strip(call.text(), call.optionalText('chars'), ends),
  };
}

const caseSummaries = {
  upper: 'The string in upper case.',
  lower: 'The string in lower case.',
  capitalize: 'The string with its first letter in upper case and the others in lower case.',
  title: 'The string with the first letter of each word in upper case and the others in lower case.',
  casefold: 'The string in lower case, for comparing.',
  swapcase: 'The string with upper and lower case swapped.',
};

function cased(
  name: keyof typeof caseSummaries,
  change: (text: string) => string,
  example: string,
  value: string,
): MethodSpec {
  return {
    name,
    summary: caseSummaries[name],
    examples: [{ expression: example, value }],
    input: stringType,
    parameters: [],
    returns: () => stringType,
    apply: call => change(call.text()),
  };
}

const swapped = (text: string): string =>
  text.replace(/\p{L}/gu, letter => (letter === letter.toLowerCase() ? letter.toUpperCase() : letter.toLowerCase()));

/** Builds a string method that returns true if the string is not empty and consists only of the given characters. */
function consistsOf(name: string, what: string, characters: RegExp, example: string): MethodSpec {
  return {
    name,
    summary: `True if the string has ${what} only, and is not empty.`,
    examples: [{ expression: example, value: true }],
    input: stringType,
    parameters: [],
    returns: () => booleanType,
    apply: call => characters.test(call.text()),
  };
}

function filling(name: string, side: 'left' | 'right', example: string, value: string): MethodSpec {
  return {
    name,
    summary: `The string aligned to the ${side} in a field of the given width.`,
    examples: [{ expression: example, value }],
    input: stringType,
    parameters: [
      { name: 'width', type: integerType },
      { name: 'fillchar', type: stringType, default: ' ' },
    ],
    returns: () => stringType,
    apply: call => {
      const filler = call.textArgument('fillchar');
      if (charactersOf(filler).length !== 1) throw new OperandError('`fillchar` is one character');
      return padded(call.text(), call.wholeArgument('width'), side, filler);
    },
  };
}

function without(name: string, end: 'startsWith' | 'endsWith', example: string, value: string): MethodSpec {
  return {
    name,
    summary: `The string without the given ${end === 'startsWith' ? 'prefix' : 'suffix'}, if it has one.`,
    examples: [{ expression: example, value }],
    input: stringType,
    parameters: [{ name: 'piece', type: stringType }],
    returns: () => stringType,
    apply: call => {
      const text = call.text();
      const piece = call.textArgument('piece');
      if (piece === '' || !text[end](piece)) return text;
      return end === 'startsWith' ? text.slice(piece.length) : text.slice(0, -piece.length);
    },
  };
}

function atEnd(name: 'startswith' | 'endswith', example: string): MethodSpec {
  const holds = (text: string, piece: Value): boolean => {
    if (typeof piece !== 'string') throw new OperandError(`\`${name}\` wants a string or a list of strings`);
    return name === 'startswith' ? text.startsWith(piece) : text.endsWith(piece);
  };
  return {
    name,
    summary: `True if the string ${name === 'startswith' ? 'begins' : 'ends'} with another one, or with one of a list.`,
    examples: [{ expression: example, value: true }],
    input: stringType,
    parameters: [{ name: 'piece', type: union(stringType, listOf(stringType)) }],
    returns: () => booleanType,
    apply: call => {
      const piece = call.argument('piece');
      return (Array.isArray(piece) ? call.listArgument('piece') : [piece]).some(p => holds(call.text(), p));
    },
  };
}

/** Builds a string method that returns the position of a substring, searching from the start or from the end. */
function finding(name: string, from: 'start' | 'end', example: string, value: number): MethodSpec {
  return {
    name,
    summary: `The index of the ${from === 'end' ? 'last' : 'first'} occurrence of a substring, counted from 0, or -1 if there is none.`,
    examples: [{ expression: example, value }],
    input: stringType,
    parameters: [{ name: 'sub', type: stringType }],
    returns: () => integerType,
    apply: call => {
      const [text, piece] = [call.text(), call.textArgument('sub')];
      const at = from === 'end' ? text.lastIndexOf(piece) : text.indexOf(piece);
      return at < 0 ? -1 : charactersOf(text.slice(0, at)).length;
    },
  };
}

function partition(name: string, from: 'start' | 'end', example: string, value: readonly string[]): MethodSpec {
  return {
    name,
    summary: `The part before the ${from === 'end' ? 'last' : 'first'} separator, the separator, and the part after it.`,
    examples: [{ expression: example, value }],
    input: stringType,
    parameters: [{ name: 'sep', type: stringType }],
    returns: () => listOf(stringType),
    apply: call => {
      const [text, separator] = [call.text(), call.textArgument('sep')];
      const at = from === 'end' ? text.lastIndexOf(separator) : text.indexOf(separator);
      if (at < 0) return from === 'end' ? ['', '', text] : [text, '', ''];
      return [text.slice(0, at), separator, text.slice(at + separator.length)];
    },
  };
}

/** The string methods, which have the same names and behavior as in Python. */
export const textMethods: readonly MethodSpec[] = [
  {
    name: 'split',
    summary: 'The string split at a separator, by default at white space.',
    examples: [{ expression: "'a,b'.split(',')", value: ['a', 'b'] }],
    input: stringType,
    parameters: [orNone('sep', stringType), { name: 'maxsplit', type: integerType, default: -1 }],
    returns: () => listOf(stringType),
    apply: call => split(call.text(), call.optionalText('sep'), call.wholeArgument('maxsplit')),
  },
  {
    name: 'splitlines',
    summary: 'The lines of a string.',
    examples: [{ expression: "'a\nb\n'.splitlines()", value: ['a', 'b'] }],
    input: stringType,
    parameters: [],
    returns: () => listOf(stringType),
    apply: call => {
      const lines = call.text().split(/\r\n|\n|\r/);
      return lines.at(-1) === '' ? lines.slice(0, -1) : lines;
    },
  },
  trimming('strip', 'both', "' a '.strip()", 'a'),
  trimming('lstrip', 'left', "'--a-'.lstrip('-')", 'a-'),
  trimming('rstrip', 'right', "'/a/'.rstrip('/')", '/a'),
  cased('lower', text => text.toLowerCase(), "'AB'.lower()", 'ab'),
  cased('upper', text => text.toUpperCase(), "'ab'.upper()", 'AB'),
  cased('capitalize', capitalized, "'aB'.capitalize()", 'Ab'),
  cased('title', toTitleCase, "'head node'.title()", 'Head Node'),
  cased('casefold', text => text.toLowerCase(), "'AB'.casefold()", 'ab'),
  cased('swapcase', swapped, "'aB'.swapcase()", 'Ab'),
  consistsOf('isdigit', 'digits', /^\p{Nd}+$/u, "'007'.isdigit()"),
  consistsOf('isnumeric', 'digits', /^\p{N}+$/u, "'007'.isnumeric()"),
  consistsOf('isdecimal', 'digits', /^\p{Nd}+$/u, "'007'.isdecimal()"),
  consistsOf('isspace', 'white space', /^\s+$/u, "' '.isspace()"),
  consistsOf('isupper', 'letters in upper case', /^\P{Ll}*\p{Lu}\P{Ll}*$/u, "'A1'.isupper()"),
  consistsOf('islower', 'letters in lower case', /^\P{Lu}*\p{Ll}\P{Lu}*$/u, "'a1'.islower()"),
  consistsOf('isalpha', 'letters', /^\p{L}+$/u, "'etcd'.isalpha()"),
  consistsOf('isalnum', 'letters and digits', /^[\p{L}\p{N}]+$/u, "'node001'.isalnum()"),
  filling('ljust', 'left', "'ab'.ljust(4)", 'ab  '),
  {
    name: 'center',
    summary: 'The string centred in a field of the given width.',
    examples: [{ expression: "'ab'.center(6, '*')", value: '**ab**' }],
    input: stringType,
    parameters: [
      { name: 'width', type: integerType },
      { name: 'fillchar', type: stringType, default: ' ' },
    ],
    returns: () => stringType,
    apply: call => centered(call.text(), call.wholeArgument('width'), call.textArgument('fillchar')),
  },
  filling('rjust', 'right', "'7'.rjust(3, '0')", '007'),
  {
    name: 'zfill',
    summary: 'The string padded to the given width with leading zeros, after its sign.',
    examples: [{ expression: "'7'.zfill(3)", value: '007' }],
    input: stringType,
    parameters: [{ name: 'width', type: integerType }],
    returns: () => stringType,
    apply: call => {
      const [, sign = '', digits = ''] = /^([+-]?)([\s\S]*)$/.exec(call.text()) ?? [];
      return sign + padded(digits, call.wholeArgument('width') - sign.length, 'right', '0');
    },
  },
  finding('find', 'start', "'node001'.find('0')", 4),
  finding('rfind', 'end', "'node001'.rfind('0')", 5),
  partition('partition', 'start', "'a=b=c'.partition('=')", ['a', '=', 'b=c']),
  partition('rpartition', 'end', "'a=b=c'.rpartition('=')", ['a=b', '=', 'c']),
  {
    name: 'format',
    summary: 'The string with `{}`, `{0}`, `{name}` and `{:>5}` filled in.',
    examples: [
      { expression: "'{}:{port:05d}'.format('a', port=80)", value: 'a:00080' },
      { expression: "'{0:>4}|{0:<4}|{1:.1f}'.format('ab', 2.55)", value: '  ab|ab  |2.5' },
    ],
    input: stringType,
    parameters: [{ name: 'values', type: anything, takes: 'rest-named' }],
    returns: () => stringType,
    apply: call => formatText(call.text(), call.rest(), call.named()),
  },
  without('removeprefix', 'startsWith', "'node001'.removeprefix('node')", '001'),
  without('removesuffix', 'endsWith', "'a.yml'.removesuffix('.yml')", 'a'),
  {
    name: 'rsplit',
    summary: 'The string split at a separator, starting from its end.',
    examples: [{ expression: "'a.b.c'.rsplit('.', 1)", value: ['a.b', 'c'] }],
    input: stringType,
    parameters: [orNone('sep', stringType), { name: 'maxsplit', type: integerType, default: -1 }],
    returns: () => listOf(stringType),
    apply: call => {
      const separator = call.optionalText('sep');
      const parts = split(reversed(call.text()), separator && reversed(separator), call.wholeArgument('maxsplit'));
      return parts.map(reversed).toReversed();
    },
  },
  atEnd('startswith', "'node001'.startswith('node')"),
  atEnd('endswith', "'a.yml'.endswith(['.yml', '.yaml'])"),
  {
    name: 'replace',
    summary: 'The string with all occurrences of a substring replaced, or only the first `count`.',
    examples: [{ expression: "'a-b'.replace('-', '.')", value: 'a.b' }],
    input: stringType,
    parameters: [
      { name: 'old', type: stringType },
      { name: 'new', type: stringType },
      { name: 'count', type: integerType, default: -1 },
    ],
    returns: () => stringType,
    apply: call =>
      replace(call.text(), call.textArgument('old'), call.textArgument('new'), call.wholeArgument('count')),
  },
  {
    name: 'join',
    summary: 'The strings of a list, joined with this string.',
    examples: [{ expression: "','.join(['a', 'b'])", value: 'a,b' }],
    input: stringType,
    parameters: [{ name: 'items', type: listOf(stringType) }],
    returns: () => stringType,
    apply: call => {
      const items = call.listArgument('items');
      if (!items.every(item => typeof item === 'string'))
        throw new OperandError('`join` wants a list of strings', "| join(',') takes any values");
      return items.join(call.text());
    },
  },
];
