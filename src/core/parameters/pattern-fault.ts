/** The maximum length of a string for which corrections are tried, because matching a pattern may be slow. */
const MAX_LENGTH = 200;

const characterNames: Readonly<Record<string, string>> = {
  ' ': 'a space',
  '\t': 'a tab',
  '\n': 'a line break',
  '\r': 'a line break',
  '\u00a0': 'a no-break space',
};

/**
 * Explains why a string does not match a schema's `pattern`, as a phrase such as `must be an absolute path`. The
 * pattern means nothing to most readers, so this searches for a small change that would make the string match.
 */
export function patternFault(pattern: string, text: string): string {
  if (text === '') return 'must not be empty';
  const matches = matcherOf(pattern, text);
  if (matches(`/${text}`) && matches('/tmp/a')) return 'must be an absolute path';
  if (matches(`https://${text}`)) return 'must be a URL, with https:// or the like';
  if (matches(text.toLowerCase())) return 'must be in lower case';
  const stray = strayCharacter(pattern, text);
  return stray === undefined ? 'must have another form' : `must not contain ${characterNames[stray] ?? `"${stray}"`}`;
}

/** Returns the character that alone keeps a string from matching a pattern, if there is one. */
export function strayCharacter(pattern: string, text: string): string | undefined {
  const matches = matcherOf(pattern, text);
  const symbols = [...new Set(text.match(/[^A-Za-z0-9]/gu))];
  return symbols.find(symbol => matches(text.replaceAll(symbol, '')) && !matches(`a${symbol}a`));
}

function matcherOf(pattern: string, text: string): (changed: string) => boolean {
  const expression = new RegExp(pattern, 'u');
  return changed => text.length <= MAX_LENGTH && expression.test(changed);
}
