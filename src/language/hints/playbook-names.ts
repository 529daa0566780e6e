import { certainCorrection } from './did-you-mean.ts';

/**
 * Suggests the playbooks whose names have all the typed words. The distance between whole names would mislead, because
 * a few letters turn `replace-member` into `remove-member`.
 */
export function suggestPlaybooks(typed: string, names: readonly string[]): string | undefined {
  const words = typed.toLowerCase().split(/[-_ ]+/);
  const hasWord = (parts: readonly string[], word: string): boolean =>
    parts.some(part => part.startsWith(word)) || certainCorrection(word, parts) !== undefined;
  const fitting = names.filter(
    name => name.replaceAll('-', '') === words.join('') || words.every(word => hasWord(name.split('-'), word)),
  );
  const misspelt = certainCorrection(typed, fitting);
  const meant = misspelt === undefined ? fitting : [misspelt];
  return meant.length === 0 ? undefined : `did you mean ${meant.map(name => `\`${name}\``).join(' or ')}?`;
}
