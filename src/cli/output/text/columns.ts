import { stripVTControlCharacters } from 'node:util';
import cliTruncate from 'cli-truncate';
import stringWidth from 'string-width';
import { wordsOf } from './words.ts';

/** Returns the number of columns that a string takes at a terminal. */
export const width = (text: string): number => stringWidth(text);

/** Pads a string with spaces to the given width, aligning it to `side`. */
export function pad(text: string, columns: number, side: 'left' | 'right' = 'left'): string {
  const space = ' '.repeat(Math.max(0, columns - width(text)));
  return side === 'left' ? text + space : space + text;
}

/** Truncates a string to a width, and ends it with an ellipsis if it was longer. */
export const cut = (text: string, columns: number): string =>
  width(text) <= columns ? text : cliTruncate(text, Math.max(1, columns));

/**
 * Wraps a string into lines of at most `columns`, unless a single word or a command is longer. It never breaks at a
 * no-break space.
 */
export function wrap(text: string, columns: number): string[] {
  const words = wordsOf(text.replace(/[\t\n]/g, ' ').trim()).map(word => `${word.trimEnd()} `);
  return words.length === 0 ? [] : fill(words, columns, '');
}

/**
 * Aligns texts next to their labels, and wraps each text below itself. A row with an empty label continues the one
 * above.
 */
export function labelledRows(rows: readonly (readonly [label: string, text: string])[], columns: number): string[] {
  const beside = Math.max(0, ...rows.map(([label]) => width(label))) + 2;
  return rows.flatMap(([label, text]) =>
    wrap(text, Math.max(30, columns - beside)).map((line, i) => pad(i === 0 ? label : '', beside) + line),
  );
}

/** Aligns rows of cells; `right` lists the columns that are aligned to the right. */
export function table(rows: readonly (readonly string[])[], right: readonly number[] = []): string[] {
  const widths: number[] = [];
  for (const row of rows) {
    row.forEach((cell, i) => {
      widths[i] = Math.max(widths[i] ?? 0, width(cell));
    });
  }
  return rows.map(row =>
    row
      .map((cell, i) => pad(cell, widths[i] ?? 0, right.includes(i) ? 'right' : 'left'))
      .join('  ')
      .trimEnd(),
  );
}

/** Puts an empty line between the sections that have lines. */
export function paragraphs(...all: readonly (readonly string[])[]): readonly string[] {
  return all.filter(lines => lines.length > 0).flatMap((lines, index) => (index === 0 ? lines : ['', ...lines]));
}

export interface TableFit {
  readonly columns: number;
  /** The columns that are aligned to the right. */
  readonly right?: readonly number[];
  /** The columns that are left out, in this order, until the table fits. */
  readonly optional: readonly number[];
}

/** Renders a table, dropping optional columns until it fits the terminal. */
export function fittedTable(
  rows: readonly (readonly string[])[],
  { columns, right = [], optional }: TableFit,
): string[] {
  const without = (left: readonly number[]): string[] => {
    const kept = (rows[0] ?? []).map((_, i) => i).filter(i => !left.includes(i));
    const cells = rows.map(row => kept.map(i => row[i] ?? ''));
    return table(
      cells,
      right.map(i => kept.indexOf(i)),
    );
  };
  const fitting = optional.findIndex((_, n) => without(optional.slice(0, n)).every(line => width(line) <= columns));
  return without(fitting < 0 ? optional : optional.slice(0, fitting));
}

/**
 * Wraps long lines between words, because a terminal would break them anywhere. Continuation lines are indented.
 */
export function fitLines(text: string, columns: number): string {
  return text
    .split('\n')
    .flatMap(line => (width(line) <= columns ? line : breakLine(line, columns)))
    .join('\n');
}

function breakLine(line: string, columns: number): string[] {
  const plain = stripVTControlCharacters(line);
  const indent = ' '.repeat(Math.min(plain.length - plain.trimStart().length + 2, columns / 2));
  return fill(wordsOf(line), columns, indent);
}

/** Fills lines with words, each of which ends with its spaces. All lines but the first begin with `indent`. */
function fill(words: readonly string[], columns: number, indent: string): string[] {
  const lines: string[] = [];
  let current = '';
  for (const word of words) {
    if (['', '→'].includes(current.trim()) || width(current) + width(word.trimEnd()) <= columns) current += word;
    else {
      lines.push(current.trimEnd());
      current = indent + word.trimStart();
    }
  }
  return [...lines, current.trimEnd()];
}
