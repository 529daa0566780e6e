import { introduce, type WrittenChoice, writeChoice } from '../../../core/commands/choice.ts';
import { wrap } from '../text/columns.ts';
import { oneLine } from '../text/format.ts';
import type { Paint } from '../text/paint.ts';
import { clausesOf, endingCommand } from '../text/words.ts';

/** A choice, or advice that has no command. */
export type Suggestion = WrittenChoice | string;

/**
 * Splits a hint that exists only as text, such as a module's or that of an old journal. A clause that ends with a
 * command becomes a choice, so that this command too gets its own line and its cost.
 */
export function suggestionsIn(hint: string): readonly Suggestion[] {
  const suggestions: Suggestion[] = [];
  let prose = '';
  for (const clause of clausesOf(oneLine(hint))) {
    const found = endingCommand(clause);
    if (!found) {
      prose += clause;
      continue;
    }
    if (prose !== '') suggestions.push(prose.replace(/[.;] $/, ''));
    prose = '';
    const purpose = found.before || 'Next';
    const choice = writeChoice({ purpose, command: found.command });
    suggestions.push(purpose.includes(`(${choice.cost}`) ? { purpose, command: found.command } : choice);
  }
  return prose === '' ? suggestions : [...suggestions, prose];
}

/** Renders a suggestion. A command stands alone on its line, and is never broken, so that it can be pasted. */
export function suggestionLines(suggestion: Suggestion, paint: Paint, columns: number): readonly string[] {
  const sentence = (text: string): string[] => wrap(oneLine(text).replace(/^[a-z]+(?=[ :,])/, capitalized), columns);
  if (typeof suggestion === 'string') return sentence(suggestion.endsWith('.') ? suggestion : `${suggestion}.`);
  return [...sentence(`${introduce(suggestion)}:`), `  ${paint('bold', oneLine(suggestion.command))}`];
}

/** The names of programs keep their spelling. */
const capitalized = (word: string): string =>
  /^(etcd|quorate|cmsh|ssh|kube|systemd|sudo|rsync)/.test(word) ? word : word.charAt(0).toUpperCase() + word.slice(1);
