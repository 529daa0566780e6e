// Matches names against patterns. Unlike in the glob of a path, slashes, dots and braces have no special meaning.

import { orUndefined } from '../limits/or-undefined.ts';

/** A `*`, or the test for one character. */
type Piece = '*' | ((character: string) => boolean);

/** Builds a matcher that supports `*`, `?`, `[ab]`, `[a-c]` and `[!ab]`, like Python's `fnmatch`. */
export function globOf(pattern: string): (name: string) => boolean {
  const pieces = [...pattern.matchAll(/\[(!?)([^[\]]{1,99})\]|[\s\S]/gu)].map(([piece, not = '', inside]): Piece => {
    if (inside === undefined) return piece === '?' ? () => true : plainPiece(piece);
    const set = setOf(not, inside);
    return character => set.test(character);
  });
  return name => matchesPieces(pieces, [...name]);
}

/** Matches a whole string against a pattern in which only `*` is special. */
export const matchesStars = (pattern: string, text: string): boolean =>
  matchesPieces([...pattern].map(plainPiece), [...text]);

const plainPiece = (piece: string): Piece => (piece === '*' ? piece : character => character === piece);

function matchesPieces(pieces: readonly Piece[], characters: readonly string[]): boolean {
  let [at, next] = [0, 0];
  // Track the last star and how much it has consumed, since only that star needs backtracking.
  let [star, reached] = [-1, 0];
  while (at < characters.length) {
    const piece = pieces[next];
    if (piece === '*') [star, reached, next] = [next, at, next + 1];
    else if (piece?.(characters[at] ?? '')) [at, next] = [at + 1, next + 1];
    else if (star < 0) return false;
    else [reached, at, next] = [reached + 1, reached + 1, star + 1];
  }
  return pieces.slice(next).every(piece => piece === '*');
}

/** Compiles a character class. A reversed range matches nothing. */
function setOf(not: string, inside: string): RegExp {
  return orUndefined(() => new RegExp(`[${not === '' ? '' : '^'}${inside.replaceAll(/[\\\]^[]/g, '\\$&')}]`)) ?? /(?!)/;
}
