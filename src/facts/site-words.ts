// Replaces the words that a site has chosen for other things than hosts: in paths, domains, mail addresses, the subjects
// of certificates, and names that the caller knows. The text around them stays as it is.

import { isStandardWord } from './standard-words.ts';

const PART = String.raw`[\p{L}\d_*+~%-]`;
/** Words that are joined by dots, slashes or an at sign. */
const JOINED = `(?<!${PART})(?:${PART}+[./@]|/)[./]{0,3}${PART}(?:${PART}|[./@])*`;
/** In a sentence, the value of such an attribute ends before the first word in lower case. */
const IN_SUBJECT = String.raw`(?<=\b(?:CN|OU?|L|ST|DC|UID) ?= ?)[^\s,"=]+(?: \p{Lu}[^\s,"=]*)*`;
const NAMING_OPTION = String.raw`(?<=(?:cluster-token|allowed-cn|allowed-hostname|[\s-]name)=)[^\s"]+`;

/** IDs and checksums, or else words. Words of one or two letters say nothing about a site. */
const ID_OR_WORD = /(?<![\p{L}\d])(?=[a-f]*\d)[\da-f]{8,}(?![\p{L}\d])|(\p{L}{3,})/gu;
const NOT_A_NAME = /^(host[a-z]{1,2}|emailAddress|[KMGT]iB)$/;

/** Spells a number in letters: a to z, then ba, bb and so on. */
export const lettersOf = (number: number): string =>
  (number >= 26 ? lettersOf(Math.floor(number / 26)) : '') + String.fromCharCode(97 + (number % 26));

/** Returns a function that gives each word the same placeholder each time. `names` are replaced wherever they stand. */
export function siteWordReplacer(names: readonly string[]): (text: string) => string {
  const placeholders = new Map<string, string>();
  const placeholderFor = (found: string, word: string | undefined): string => {
    if (word === undefined || isStandardWord(word) || NOT_A_NAME.test(word)) return found;
    return placeholders.getOrInsertComputed(word.toLowerCase(), () => `anon${lettersOf(placeholders.size)}`);
  };
  const replaceWords = (text: string): string => text.replace(ID_OR_WORD, placeholderFor);
  const own = [...new Set(names)].filter(name => replaceWords(name) !== name).toSorted((a, b) => b.length - a.length);
  const named = String.raw`(?<![\p{L}\d])(?:${own.map(RegExp.escape).join('|') || '(?!)'})(?![\p{L}\d])`;
  const patterns = [named, JOINED, IN_SUBJECT, NAMING_OPTION].map(pattern => new RegExp(pattern, 'gu'));
  return text => {
    // The matches of the patterns may overlap.
    const isInName = new Uint8Array(text.length);
    for (const match of patterns.flatMap(pattern => [...text.matchAll(pattern)]))
      isInName.fill(1, match.index, match.index + match[0].length);
    return text.replace(ID_OR_WORD, (found, word: string | undefined, at: number) =>
      isInName[at] ? placeholderFor(found, word) : found,
    );
  };
}
