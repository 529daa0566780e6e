// Splits a cmsh script into its commands, and follows the place at which each one is given.

import { type CmshCommand, type CmshPlace, readCommandAt } from './cmsh-places.ts';

export interface ScriptCommand extends CmshCommand {
  /** The command as it is written. */
  readonly text: string;
}

/**
 * Matches one command, or a parenthesis around the body of a `foreach`. Quotes keep their text together, and so does a
 * line for the shell. A command after `&&` or `||` is assumed to run.
 */
const PIECE = /[ \t]*[!#][^;\n]*|(?:"[^"]*"|'[^'\n]*'|\|(?!\|)|[^;\n&|()])+|\|\||[()]/g;

const WORD = /(?:"[^"]*"|'[^']*'|\S)+/g;

const unquote = (word: string): string => word.replace(/^"([^"]*)"$|^'([^']*)'$/, '$1$2');

export function readCmshScript(script: string): readonly ScriptCommand[] {
  const commands: ScriptCommand[] = [];
  let place: CmshPlace = { mode: '' };
  let previous = place;
  const outerPlaces: CmshPlace[] = [];
  for (const [text] of script.matchAll(PIECE)) {
    // After the body of a `foreach`, the script is back where it was before that command.
    if (text === '(') outerPlaces.push(previous);
    else if (text === ')') place = outerPlaces.pop() ?? place;
    else if (text !== '||' && text.trim() !== '') {
      const { command, next } = readCommandAt((text.match(WORD) ?? []).map(unquote), place);
      commands.push({ ...command, text: text.trim() });
      [previous, place] = [place, next];
    }
  }
  return commands;
}
