import { memoizeByObject } from './cache/memoize.ts';

/** Source text and its display name, which is the path as the user typed it, or `-e` for the command line. */
export interface Source {
  readonly name: string;
  readonly text: string;
  /** For a template or a variables file, the location at which a task names it. */
  readonly namedAt?: Span;
}

/** A range of a source. Offsets count UTF-16 code units from 0; `end` is exclusive. Lines are computed when printed. */
export interface Span {
  readonly source: Source;
  readonly start: number;
  readonly end: number;
}

export const sourceText = ({ source, start, end }: Span): string => source.text.slice(start, end);

/** Maps offsets in the unquoted value of a YAML scalar to a span of the file. */
export type Locate = (start: number, end: number) => Span;

/** The offsets at which the lines of a source begin, cached because thousands of findings may need them. */
const linesOf = memoizeByObject((source: Source): readonly number[] => {
  const starts = [0];
  for (let at = source.text.indexOf('\n'); at >= 0; at = source.text.indexOf('\n', at + 1)) starts.push(at + 1);
  return starts;
});

/** 1-based line and column (in code units) of an offset. */
export function positionOf(source: Source, offset: number): { line: number; column: number } {
  const at = Math.min(Math.max(0, offset), source.text.length);
  const starts = linesOf(source);
  let [low, high] = [0, starts.length];
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if ((starts[middle] ?? 0) <= at) low = middle;
    else high = middle;
  }
  return { line: low + 1, column: at - (starts[low] ?? 0) + 1 };
}
