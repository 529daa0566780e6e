import { splitLine } from '../../core/ansible/shell-words.ts';
import { Failure } from '../../core/failure.ts';

/** Operators that have a meaning only in a shell. */
const SHELL_WORD = /^(\||\|\||&|&&|;|<|>|>>|2>|2>&1|&>)$/;

/** The words of a command line, or why it cannot be split. */
export type Words = { readonly words: readonly string[] } | { readonly problem: string };

/** Splits a command line like Ansible's `command`. Never throws. */
export function splitWords(line: string): Words {
  const split = splitLine(line, { hasComments: false });
  if ('problem' in split) return split;
  return split.words.length > 0 ? { words: split.words.map(({ text }) => text) } : { problem: 'it is empty' };
}

/** The first unquoted word that is a shell operator. */
export function shellWord(line: string): string | undefined {
  // A `|` in an expression is a filter, not a pipe.
  const withoutExpressions = line.replace(/\{%(?:(?!\{%)[^%]){0,999}%\}|\{\{(?:(?!\{\{)[^}]){0,999}\}\}/g, '_');
  const unquoted = withoutExpressions.replace(/\\[\s\S]|'[^']*'|"(?:\\[\s\S]|[^"\\])*"/g, '_');
  return unquoted.split(/\s+/).find(word => SHELL_WORD.test(word));
}

/** Like `splitWords`, but throws Failure `invalid-value`. */
export function requireWords(line: string): readonly string[] {
  const split = splitWords(line);
  if ('problem' in split) throw new Failure('invalid-value', `the command line cannot be split: ${split.problem}`);
  return split.words;
}
