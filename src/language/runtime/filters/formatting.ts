import type { Value } from '../../../core/value.ts';
import { anything, booleanType, integerType, nullType, oneOf, stringType, union } from '../../types/types.ts';
import type { Call } from '../call.ts';
import { longestFrom, MAX_LENGTH, textTooLong } from '../limits.ts';
import { OperandError } from '../operand-error.ts';
import { sprintf } from '../python/printf.ts';
import { type FilterSpec, orNone, type ParameterSpec } from '../signature.ts';
import { charactersOf } from '../text.ts';

export function capitalized(text: string): string {
  const [first = '', ...rest] = charactersOf(text);
  return first.toUpperCase() + rest.join('').toLowerCase();
}

/**
 * Converts to title case as Jinja does: a word begins after whitespace, a dash or an opening bracket, but not after a
 * quote.
 */
export const toTitleCase = (text: string): string =>
  text
    .split(/([-\s({[<]+)/)
    .map(capitalized)
    .join('');

/** Centers a string in `width` characters. Odd padding goes on the same side as in Python. */
export function centered(text: string, width: number, filling = ' '): string {
  const room = spare(text, width);
  const left = Math.floor(room / 2) + (room & width & 1);
  return filling.repeat(left) + text + filling.repeat(room - left);
}

function spare(text: string, width: number): number {
  if (width > MAX_LENGTH) throw textTooLong();
  return Math.max(0, width - charactersOf(text).length);
}

/** Pads a string to `width`, aligning it to `side`. */
export function padded(text: string, width: number, side: 'left' | 'right', filling: string): string {
  const rest = filling.repeat(spare(text, width));
  return side === 'left' ? text + rest : rest + text;
}

function indented(text: string, by: string, first: boolean, blank: boolean): string {
  const lines = text.split('\n');
  if (text.length + lines.length * by.length > longestFrom(text)) throw textTooLong();
  return lines.map((line, i) => ((i === 0 ? first : blank || line !== '') ? by + line : line)).join('\n');
}

function truncated(text: string, length: number, killwords: boolean, end: string, leeway: number): string {
  const characters = charactersOf(text);
  if (length < end.length)
    throw new OperandError(`\`length\` must be at least the ${end.length} characters of \`end\``);
  if (characters.length <= length + leeway) return text;
  const kept = characters.slice(0, length - end.length).join('');
  const space = kept.lastIndexOf(' ');
  return (killwords || space < 0 ? kept : kept.slice(0, space)) + end;
}

const styles: Readonly<Record<string, readonly [beginning: string, decoration: string, end: string]>> = {
  plain: ['', '# ', ''],
  erlang: ['', '% ', ''],
  c: ['', '// ', ''],
  cblock: ['/*', ' * ', ' */'],
  xml: ['<!--', ' - ', '-->'],
};

/** The layout options of the `comment` filter. `null` selects the style's default. */
const commentOptions: readonly ParameterSpec[] = [
  ...['decoration', 'prefix', 'postfix', 'beginning', 'end'].map(name => ({
    name,
    type: union(stringType, nullType),
    default: null,
    byNameOnly: true as const,
  })),
  { name: 'newline', type: stringType, default: '\n', byNameOnly: true },
  { name: 'prefix_count', type: integerType, default: 1, byNameOnly: true },
  { name: 'postfix_count', type: integerType, default: 1, byNameOnly: true },
];

/**
 * Formats a comment as Ansible does: `plain` adds an empty comment line before and after, and block styles add their
 * delimiters.
 */
function commented(call: Call): string {
  const style = call.textArgument('style');
  const found = Object.hasOwn(styles, style) ? styles[style] : undefined;
  if (!found) throw new OperandError(`there is no style of comment \`${style}\``, Object.keys(styles).join(', '));
  const [beginning, usual, end] = found;
  const newline = call.textArgument('newline');
  const decoration = call.optionalText('decoration') ?? usual;
  const times = (name: string) => Math.min(100, Math.max(0, call.wholeArgument(name)));
  const prefix = call.optionalText('prefix') ?? decoration.trimEnd();
  const before = prefix === '' ? '' : (prefix === newline ? newline : prefix + newline).repeat(times('prefix_count'));
  const lines = call.text().split(newline);
  // Empty lines lose the decoration's trailing whitespace, except for the last line.
  const isEmpty = (line: string, i: number) => line === '' && i < lines.length - 1;
  const body = lines.map((line, i) => (isEmpty(line, i) ? decoration.trimEnd() : decoration + line));
  const after = (newline + (call.optionalText('postfix') ?? decoration.trimEnd())).repeat(times('postfix_count'));
  const [first, last] = [call.optionalText('beginning') ?? beginning, call.optionalText('end') ?? end];
  return (
    (first === '' ? '' : first + newline) + before + body.join(newline) + after + (last === '' ? '' : newline + last)
  );
}

export const formattingFilters: readonly FilterSpec[] = [
  {
    name: 'capitalize',
    summary: 'The string with its first letter in upper case and the others in lower case.',
    examples: [{ expression: "'etcd IS up' | capitalize", value: 'Etcd is up' }],
    input: stringType,
    parameters: [],
    returns: () => stringType,
    apply: call => capitalized(call.text()),
  },
  {
    name: 'title',
    summary: 'The string with the first letter of each word in upper case and the others in lower case.',
    examples: [{ expression: "'head-node is up' | title", value: 'Head-Node Is Up' }],
    input: stringType,
    parameters: [],
    returns: () => stringType,
    apply: call => toTitleCase(call.text()),
  },
  {
    name: 'center',
    summary: 'The string centred in a field of the given width.',
    examples: [{ expression: "'ab' | center(6)", value: '  ab  ' }],
    input: stringType,
    parameters: [{ name: 'width', type: integerType, default: 80 }],
    returns: () => stringType,
    apply: call => centered(call.text(), call.wholeArgument('width')),
  },
  {
    name: 'indent',
    summary:
      'The string with its lines indented by a number of spaces or by a string. The first line is indented only with `first`, and empty lines only with `blank`.',
    examples: [
      { expression: "'a\nb' | indent(2)", value: 'a\n  b' },
      { expression: "'a\nb' | indent('> ', first=true)", value: '> a\n> b' },
    ],
    input: stringType,
    parameters: [
      { name: 'width', type: union(integerType, stringType), default: 4 },
      { name: 'first', type: booleanType, default: false },
      { name: 'blank', type: booleanType, default: false },
    ],
    returns: () => stringType,
    apply: call => {
      const width: Value = call.argument('width');
      const by =
        typeof width === 'string' ? width : ' '.repeat(Math.min(MAX_LENGTH, Math.max(0, call.wholeArgument('width'))));
      return indented(call.text(), by, call.flag('first'), call.flag('blank'));
    },
  },
  {
    name: 'truncate',
    summary: 'The string truncated to the given length, between words unless `killwords` is true, with `end` appended.',
    examples: [
      { expression: "'a member that lags' | truncate(12)", value: 'a member...' },
      { expression: "'abcdefghij' | truncate(5, true, '…', 0)", value: 'abcd…' },
    ],
    input: stringType,
    parameters: [
      { name: 'length', type: integerType, default: 255 },
      { name: 'killwords', type: booleanType, default: false },
      { name: 'end', type: stringType, default: '...' },
      orNone('leeway', integerType),
    ],
    returns: () => stringType,
    apply: call => {
      const leeway = call.optionalWhole('leeway') ?? 5;
      const length = call.wholeArgument('length');
      return truncated(call.text(), length, call.flag('killwords'), call.textArgument('end'), leeway);
    },
  },
  {
    name: 'wordcount',
    summary: 'The number of words in a string.',
    examples: [{ expression: "'three of five' | wordcount", value: 3 }],
    input: stringType,
    parameters: [],
    returns: () => integerType,
    apply: call => call.text().match(/[\p{L}\p{N}_]+/gu)?.length ?? 0,
  },
  {
    name: 'format',
    summary:
      'The string with `%s`, `%d`, `%05.1f` and similar placeholders filled in, in order or, as `%(name)s`, by name.',
    examples: [
      { expression: "'node%03d' | format(7)", value: 'node007' },
      { expression: "'%(a)s=%(b)5.1f' | format(a='x', b=1.25)", value: 'x=  1.2' },
    ],
    input: stringType,
    parameters: [{ name: 'values', type: anything, takes: 'rest-named' }],
    returns: () => stringType,
    apply: call => sprintf(call.text(), call.rest(), call.named()),
  },
  {
    name: 'comment',
    summary: `The string as a comment, in one of the styles ${Object.keys(styles).join(', ')}; \`decoration\` is the prefix of each line.`,
    examples: [
      { expression: "'by quorate' | comment", value: '#\n# by quorate\n#' },
      { expression: "'a\nb' | comment('cblock')", value: '/*\n *\n * a\n * b\n *\n */' },
    ],
    input: stringType,
    parameters: [{ name: 'style', type: oneOf(...Object.keys(styles)), default: 'plain' }, ...commentOptions],
    returns: () => stringType,
    apply: commented,
  },
];
