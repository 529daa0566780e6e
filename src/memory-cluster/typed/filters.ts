// The programs that can follow a pipe, in the forms in which the vendor's article uses them.
import { lines } from '../commands/program.ts';
import { linesOf } from './terminal.ts';

type Filter = (input: readonly string[]) => string;

/** Returns the function that a command applies to its input, or undefined for any other program or form. */
export function filterOf([program, ...words]: readonly string[]): ((input: string) => string) | undefined {
  const filter = FILTERS.get(program ?? '')?.(words.join('\0'));
  return filter && (input => filter(linesOf(input)));
}

/** Each filter gets its arguments joined with NUL. */
const FILTERS = new Map<string, (words: string) => Filter | undefined>([
  ['awk', printField],
  ['sed', removeBlanks],
  ['paste', joinLines],
]);

function printField(words: string): Filter | undefined {
  const [, separator, field] = /^(?:-F\0?([,:;=])\0)?\{ ?print \$([1-9]\d*) ?\}$/.exec(words) ?? [];
  if (field === undefined) return undefined;
  const fieldsOf = (line: string): readonly string[] => (separator ? line.split(separator) : line.trim().split(/\s+/));
  return input => lines(input.map(line => fieldsOf(line)[Number(field) - 1] ?? ''));
}

function removeBlanks(words: string): Filter | undefined {
  const [, blank, flags] = /^s\/(\\s| )\/\/(g?)$/.exec(words) ?? [];
  if (blank === undefined) return undefined;
  return input => lines(input.map(line => line.replace(new RegExp(blank, flags), '')));
}

function joinLines(words: string): Filter | undefined {
  const [, separator] = /^-s(?:\0-)?d\0?([,:; ])(?:\0-)?$/.exec(words) ?? [];
  return separator === undefined ? undefined : input => `${input.join(separator)}\n`;
}
