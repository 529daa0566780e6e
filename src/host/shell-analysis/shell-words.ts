import { globOf } from '../../core/ansible/wildcards.ts';

/**
 * Matches the markers of a value that is known only at run time: a variable, a substitution or a playbook expression.
 */
const DYNAMIC_MARKER = /[$`\u{E000}]/u;

/** True if part of a word is known only at run time. */
export function isDynamic(word: string): boolean {
  return DYNAMIC_MARKER.test(word);
}

/** False for variables that can make a system program run other code, such as PATH, LD_PRELOAD, PAGER and BASH_ENV. */
export function isHarmlessVariable(name: string): boolean {
  return !/^(PATH|IFS|ENV|HOME|SHELL|.*(PAGER|EDITOR|PRELOAD|_ENV|OPTS|OPTIONS|COMMAND|_SSH|_SHELL)|(LD|BASH|GLIBC|GCONV|PYTHON|PERL).*)$/.test(
    name,
  );
}

const MAX_ALTERNATIVES = 64;

/** Expands braces, so that `node00{1,2}` gives two words. If there would be too many, `*` replaces the braces. */
export function expandBraces(word: string): readonly string[] {
  const found: string[] = [];
  const left = [word];
  for (let next = left.pop(); next !== undefined; next = left.pop()) {
    const braces = /(?<!\$)\{([^{},]*,[^{}]*)\}/.exec(next);
    if (!braces) {
      found.push(next);
      continue;
    }
    const [before, after] = [next.slice(0, braces.index), next.slice(braces.index + braces[0].length)];
    const parts = (braces[1] ?? '').split(',');
    const isTooMany = found.length + left.length + parts.length > MAX_ALTERNATIVES;
    left.push(...(isTooMany ? ['*'] : parts.reverse()).map(one => `${before}${one}${after}`));
  }
  return found;
}

/** True if a word's braces and globs could expand to `name`. A completely unknown word does not match. */
export function couldBe(word: string, name: string): boolean {
  return expandBraces(word).some(one => one === name || (/[*?[]/.test(one) && matches(one, name)));
}

/** Matches a shell glob without using regular expressions, which a malicious pattern could make slow. */
const matches = (pattern: string, text: string): boolean => globOf(withoutSets(pattern))(text);

/**
 * Replaces each bracket set, such as `[a-z]` or `[!0-9]`, with `?`. In `[[e]`, the second bracket does not open another
 * set.
 */
function withoutSets(pattern: string): string {
  let plain = '';
  let at = 0;
  for (;;) {
    const open = pattern.indexOf('[', at);
    const close = open < 0 ? -1 : pattern.indexOf(']', open + (/[!^]/.test(pattern[open + 1] ?? '') ? 3 : 2));
    if (close < 0) return plain + pattern.slice(at);
    plain += `${pattern.slice(at, open)}?`;
    at = close + 1;
  }
}

/** Decodes backslash escapes as the shell does in `$'…'`. */
export function decodeEscapes(text: string): string {
  return text.replace(
    /\\(?:x([0-9a-fA-F]{1,2})|([0-7]{1,3})|([\s\S]))/g,
    (_, hex?: string, octal?: string, one = '') => {
      if (hex !== undefined) return String.fromCharCode(Number.parseInt(hex, 16));
      if (octal !== undefined) return String.fromCharCode(Number.parseInt(octal, 8));
      return { n: '\n', t: '\t', r: '\r' }[one as string] ?? one;
    },
  );
}
