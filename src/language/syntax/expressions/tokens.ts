import type { Place } from './syntax.ts';
import { ExpressionSyntaxError } from './syntax-error.ts';

export type Token = Place &
  (
    | { readonly kind: 'name'; readonly text: string }
    | { readonly kind: 'operator'; readonly text: string }
    | { readonly kind: 'number'; readonly text: string; readonly value: number; readonly whole: boolean }
    | { readonly kind: 'string'; readonly text: string; readonly value: string }
    | { readonly kind: 'end'; readonly text: string }
  );

const space = /[\s]+/y;
const name = /[\p{L}_][\p{L}\p{N}_]*/uy;
const float = /(?<!\.)\d+(?:_\d+)*(?:\.\d+(?:_\d+)*(?:[eE][+-]?\d+(?:_\d+)*)?|[eE][+-]?\d+(?:_\d+)*)/y;
const integer = /0[xX](?:_?[0-9a-fA-F])+|0[oO](?:_?[0-7])+|0[bB](?:_?[01])+|\d+(?:_\d+)*/y;
const quoted = /'(?:[^'\\]|\\[\s\S])*'|"(?:[^"\\]|\\[\s\S])*"/y;
const operator = /\*\*|\/\/|==|!=|<=|>=|[-+*/%~()[\]{}<>=.:|,]/y;

/** Hints for characters that people type out of habit from other languages. */
const foreign: Readonly<Record<string, string>> = {
  '&': 'write `and`',
  '!': 'write `not`, or `!=` to compare',
  '?': 'write `a if condition else b`',
  ';': 'an expression has no statements',
  '\\': 'a backslash stands only inside quotes',
  '`': 'quote text with \' or "',
  '“': 'quote text with \' or "',
  '”': 'quote text with \' or "',
  '‘': 'quote text with \' or "',
  '’': 'quote text with \' or "',
  $: 'names stand by themselves, without $',
  '@': 'quote text with \' or "',
  '#': 'comments stand outside, as {# … #}',
};

/** A generous token limit that keeps the syntax tree, and so the stack, small. */
const mostTokens = 2000;

function match(pattern: RegExp, text: string, at: number): string | undefined {
  pattern.lastIndex = at;
  return pattern.exec(text)?.[0];
}

/** The tokens of an expression, terminated by an `end` token, and the offset after its closing `}}`. */
export interface Tokens {
  readonly tokens: readonly Token[];
  readonly end: number;
  /** The whitespace control sign: `-}}` strips the following whitespace, and `+%}` keeps it. */
  readonly sign: '-' | '+' | '';
}

/** The closing delimiter of an expression or statement. */
export type Closer = '}}' | '%}';

/**
 * Tokenizes from `start` to the end of the text or, if `opened` is the offset of a `{{` or `{%`, to its closing
 * delimiter. Braces in map literals and strings do not close it. Throws `ExpressionSyntaxError`.
 */
export function tokenize(text: string, start: number, opened?: number, closer: Closer = '}}'): Tokens {
  const tokens: Token[] = [];
  let depth = 0;
  let at = start;
  for (;;) {
    at += match(space, text, at)?.length ?? 0;
    if (at >= text.length) {
      if (opened === undefined) break;
      const opener = closer === '}}' ? '{{' : '{%';
      throw new ExpressionSyntaxError(
        `\`${opener}\` is never closed`,
        opened,
        opened + 2,
        `close it with \`${closer}\``,
      );
    }
    if (opened !== undefined && depth === 0) {
      const sign = signBefore(text, at, closer);
      if (sign !== undefined) {
        const end = at + sign.length + closer.length;
        tokens.push({ kind: 'end', text: closer, start: at, end });
        return { tokens, end, sign };
      }
    }
    const token = tokenAt(text, at);
    if (token.kind === 'operator') {
      if (token.text === '{') depth += 1;
      if (token.text === '}') depth = Math.max(0, depth - 1);
    }
    tokens.push(token);
    if (tokens.length > mostTokens)
      throw new ExpressionSyntaxError(`the expression has more than ${mostTokens} words and signs`, start, at);
    at = token.end;
  }
  tokens.push({ kind: 'end', text: '', start: text.length, end: text.length });
  return { tokens, end: text.length, sign: '' };
}

/** Returns the whitespace control sign of the closing delimiter at `at`, or undefined if there is no such delimiter. */
function signBefore(text: string, at: number, closer: Closer): Tokens['sign'] | undefined {
  if (text.startsWith(closer, at)) return '';
  if (!text.startsWith(closer, at + 1)) return undefined;
  if (text[at] === '-') return '-';
  return text[at] === '+' && closer === '%}' ? '+' : undefined;
}

function tokenAt(text: string, start: number): Token {
  const decimal = match(float, text, start);
  if (decimal !== undefined) {
    const value = Number(decimal.replaceAll('_', ''));
    const end = start + decimal.length;
    if (!Number.isFinite(value))
      throw new ExpressionSyntaxError(`the number ${briefly(decimal)} is too large`, start, end);
    return { kind: 'number', text: decimal, value, whole: false, start, end };
  }
  const whole = match(integer, text, start);
  if (whole !== undefined) return integerToken(whole, start, text);
  const word = match(name, text, start);
  if (word !== undefined) return { kind: 'name', text: word, start, end: start + word.length };
  const string = match(quoted, text, start);
  if (string !== undefined) {
    const end = start + string.length;
    return { kind: 'string', text: string, value: unquoted(string.slice(1, -1)), start, end };
  }
  const sign = match(operator, text, start);
  if (sign !== undefined) return { kind: 'operator', text: sign, start, end: start + sign.length };
  const character = String.fromCodePoint(text.codePointAt(start) ?? 0);
  if (character === "'" || character === '"') {
    throw new ExpressionSyntaxError('the quoted text is never closed', start, start + 1, `close it with ${character}`);
  }
  const hint = Object.hasOwn(foreign, character) ? foreign[character] : undefined;
  const end = start + (text.startsWith('&&', start) ? 2 : character.length);
  throw new ExpressionSyntaxError(`\`${text.slice(start, end)}\` has no meaning here`, start, end, hint);
}

const briefly = (text: string): string => (text.length > 40 ? `${text.slice(0, 40)}…` : text);

function integerToken(digits: string, start: number, text: string): Token {
  const end = start + digits.length;
  const value = Number(digits.replaceAll('_', ''));
  if (!Number.isFinite(value)) {
    throw new ExpressionSyntaxError(
      `the number ${briefly(digits)} is too large to be kept exactly`,
      start,
      end,
      'put it in quotes',
    );
  }
  const tail = match(name, text, end);
  if (tail !== undefined) {
    throw new ExpressionSyntaxError(
      `\`${briefly(digits + tail)}\` is neither a number nor a name`,
      start,
      end + tail.length,
      'put it in quotes',
    );
  }
  return { kind: 'number', text: digits, value, whole: true, start, end };
}

const ESCAPE = /\\(?:U([\da-fA-F]{8})|u([\da-fA-F]{4})|x([\da-fA-F]{2})|([\\'"abfnrtv]))/g;
const ESCAPED: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

/**
 * Decodes Python's escapes except octal ones: `\1` is kept because playbooks use it as a regex backreference. `\d` is
 * kept as in Python.
 */
export function decodeEscapes(text: string): string {
  return text.replace(ESCAPE, (written, long, short, byte, letter) => {
    if (letter !== undefined) return ESCAPED[letter] ?? letter;
    const code = Number.parseInt(long ?? short ?? byte, 16);
    return code <= 0x10_ff_ff ? String.fromCodePoint(code) : written;
  });
}

/** Decodes the text between the quotes of a string literal, in which a backslash can also continue the line. */
export function unquoted(body: string): string {
  return decodeEscapes(body.replace(/\\[\s\S]/g, pair => (pair === '\\\n' ? '' : pair)));
}

/**
 * Keeps the backslashes in the string tokens. Ansible does not process escapes inside a `{{ … }}` in a YAML value,
 * because YAML has already done so. An escaped quote still becomes a quote.
 */
export function withVerbatimStrings(tokens: readonly Token[]): readonly Token[] {
  return tokens.map(token => {
    if (token.kind !== 'string' || !token.text.includes('\\')) return token;
    const [quote] = token.text;
    const value = token.text.slice(1, -1).replace(/\\([\s\S])/g, (all, next: string) => (next === quote ? next : all));
    return { ...token, value };
  });
}
