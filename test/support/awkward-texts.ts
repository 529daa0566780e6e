// Texts on which writers and readers of YAML disagree.
import * as fc from 'fast-check';

export const AWKWARD_TEXTS: readonly string[] = [
  ...['', ' ', '\n', ' \n', '\n\tlisten 80;\n', '\tfirst\nsecond', 'a\n\n', 'a \nb', 'a\r\nb', 'a\n---\nb\n...\n'],
  ...['0X1F', '0o17', '0644', '0b1', '1_000', '1e3', '.5', '+1', '12:30', '2026-01-01', '.inf', '.NaN', '-'],
  ...['y', 'N', 'no', 'Off', 'NULL', '~', '<<', '=', '# a', 'a: b', '- a', '? a', '*a', '&a', '!a', '|', '>', '%a'],
  ...['\0', '\x1b', '\x7f', '\x85', '\xa0', '\u2028', '\ufeff', '\ufffd', '\uffff', '😀', '"', "'", '\\', '\\/'],
  'server {\n  listen 80;\n\n  # a comment\n}\n',
  'word '.repeat(400).trim(),
];

/** Joins some of them with any characters. */
export const awkwardText: fc.Arbitrary<string> = fc
  .array(
    fc.oneof(
      fc.constantFrom(...AWKWARD_TEXTS.slice(0, -1), '\n', '\n', ' '),
      fc.string(),
      fc.string({ unit: 'binary' }),
    ),
    { maxLength: 5 },
  )
  .map(parts => parts.join(''));
