/**
 * Matches the names of objects, properties and nodes that cmsh accepts unquoted. A leading dash would make one an
 * option.
 */
const WORD = /^[A-Za-z0-9_.:][A-Za-z0-9_.:-]*$/;

/**
 * Matches characters that would end a quoted value, run a command or begin another one, and script arguments such as
 * `$1`.
 */
const UNQUOTABLE = /["`;\p{Cc}]|\$\d/u;

/** True if the string can be used as a name in a cmsh command. */
export function isName(text: string): boolean {
  return WORD.test(text);
}

/** True if the string can be used as a quoted value in a cmsh command. */
export function isValue(text: string): boolean {
  return text !== '' && !UNQUOTABLE.test(text);
}

/**
 * Builds a cmsh command from plain words and quoted values, such as etcd options. Throws a RangeError if a word is not
 * a valid name or a value can't be quoted, so callers check user input with `isName` and `isValue` first.
 */
export function command(words: readonly string[], values: readonly string[] = []): string {
  const wrong = words.find(word => !isName(word) && !/^-\d+$/.test(word)) ?? values.find(value => !isValue(value));
  if (wrong !== undefined) throw new RangeError(`cmsh cannot be given ${JSON.stringify(wrong)}`);
  return [...words, ...values.map(value => `"${value}"`)].join(' ');
}

/** Builds the command that enters an object. The name of a category can contain spaces, and is then quoted. */
export const useCommand = (name: string): string =>
  name.includes(' ') ? command(['use'], [name]) : command(['use', name]);

/**
 * Returns the cmsh command line that runs a file of commands. It skips start-up files (`-n`) and the exit prompt
 * (`-Q`), and stops at the first error (`-q`), so that a final `commit` runs only if everything else succeeded. It uses
 * `-f` because `-c` has been seen to fail over ssh without a terminal.
 */
export function invocation(file: string, cmsh: string): string[] {
  return [cmsh, '-n', '-Q', '-q', '--color', 'no', '--hide-events', '-f', file];
}

/** Joins commands into the contents of a cmsh script file. */
export function scriptText(commands: readonly string[]): string {
  return `${commands.join('\n')}\n`;
}
