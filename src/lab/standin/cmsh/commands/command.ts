import type { ObjectKind } from '../../state.ts';
import type { Level } from '../location.ts';
import type { CommandOutput, Session } from '../session.ts';
import type { Word } from '../tokens.ts';

/** A cmsh command. Outside its levels and modes, cmsh reports that there is no such command. */
export interface CommandDescription {
  readonly names: readonly [string, ...string[]];
  readonly usage: string;
  readonly summary: string;
  /** The levels at which the command is available; all by default. */
  readonly levels?: readonly Level[];
  /** The modes in which the command is available; all by default. */
  readonly modes?: readonly ObjectKind[];
  run(session: Session, words: readonly Word[], execute: Execute): CommandOutput | Promise<CommandOutput>;
}

/** Runs further commands in the same session: for `foreach`. */
type Execute = (session: Session, source: string) => Promise<CommandOutput>;

export function texts(words: readonly Word[]): string[] {
  return words.map(word => word.text);
}

/**
 * Parses the leading options in `words`. Options in `flags` have no value, and those in `valued` take the next word. An
 * unknown option is returned as `illegal`.
 */
export function takeOptions(
  words: readonly string[],
  flags: readonly string[],
  valued: readonly string[],
): { options: Map<string, string>; rest: readonly string[]; illegal?: string } {
  const options = new Map<string, string>();
  let at = 0;
  while (/^-./.test(words[at] ?? '')) {
    const word = words[at] ?? '';
    if (flags.includes(word)) options.set(word, '');
    else if (valued.includes(word)) {
      at += 1;
      options.set(word, words[at] ?? '');
    } else return { options, rest: words.slice(at), illegal: word.replace(/^-+/, '') };
    at += 1;
  }
  return { options, rest: words.slice(at) };
}
