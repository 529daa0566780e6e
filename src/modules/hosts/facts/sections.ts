/** Returns the output of one command of the `gather-facts` script, by section name. */
export type Sections = (name: string) => string;

export const linesOf = (text: string): readonly string[] => (text === '' ? [] : text.split('\n'));

/** Splits a line at the first separator, and trims both parts. */
export function pairOf(line: string, separator: string): readonly [string, string] {
  const at = line.indexOf(separator);
  return at < 0 ? [line.trim(), ''] : [line.slice(0, at).trim(), line.slice(at + 1).trim()];
}

/** Parses `NAME=VALUE` lines, whose values may be quoted. */
export function settings(text: string): Readonly<Record<string, string>> {
  return Object.fromEntries(
    linesOf(text).flatMap(line => {
      const [, name, value = ''] = /^([\w.-]+)=(.*)$/.exec(line) ?? [];
      return name === undefined ? [] : [[name, value.replace(/^(["'])(.*)\1$/, '$2')]];
    }),
  );
}
