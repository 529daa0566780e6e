import leven, { closestMatch } from 'leven';
import type { NearMiss } from '../../core/diagnostic.ts';

/** Limits on word length and number of candidates, because a comparison costs the product of the two lengths. */
const longest = 100;
const most = 1000;

export const suggest = (meant: string): NearMiss => ({ meant, text: `did you mean \`${meant}\`?` });

/** Returns the text of `nearMiss`, for an error that lint never judges. */
export const didYouMean = (word: string, known: Iterable<string>): string | undefined => nearMiss(word, known)?.text;

/** Suggests a known word that is close enough. A case difference or two swapped letters always qualify. */
export function nearMiss(word: string, known: Iterable<string>): NearMiss | undefined {
  if (word.length > longest) return undefined;
  const words = comparable(known).filter(w => w !== word);
  const folded = words.find(w => w.toLowerCase() === word.toLowerCase());
  const maxDistance = Math.max(1, Math.floor(word.length / 3));
  const plural = words.find(w => w === word.replace(/y$/, 'ies'));
  const near = folded ?? plural ?? swapped(word, words)[0] ?? closestMatch(word, words, { maxDistance });
  return near === undefined ? undefined : suggest(near);
}

/**
 * Returns the known word that was certainly intended: it differs by swapped letters, or is the only nearest one within
 * one edit (two for long words).
 */
export function certainCorrection(word: string, known: Iterable<string>): string | undefined {
  const words = comparable(known);
  if (words.includes(word) || word.length > longest) return undefined;
  const folded = words.filter(w => w.toLowerCase() === word.toLowerCase());
  if (folded.length > 0) return folded.length === 1 ? folded[0] : undefined;
  const turned = swapped(word, words);
  if (turned.length === 1) return turned[0];
  const distances = words.map(w => leven(w, word));
  const least = Math.min(...distances);
  // Two edits turn a short word into a different one: `filter` is not a typo of `file`.
  if (least > Math.min(word.length < 8 ? 1 : 2, Math.floor(word.length / 3))) return undefined;
  return distances.filter(d => d === least).length === 1 ? words[distances.indexOf(least)] : undefined;
}

/** Returns the words that differ from `word` by two swapped letters. */
function swapped(word: string, words: readonly string[]): readonly string[] {
  return words.filter(w => w.length === word.length && letters(w) === letters(word) && leven(w, word) === 2);
}

const letters = (word: string): string => [...word].toSorted().join('');

function comparable(known: Iterable<string>): readonly string[] {
  return [...new Set(known)].filter(w => w.length <= longest).slice(0, most);
}
