import { type Document, type ErrorCode, isCollection, visit, type YAMLError } from 'yaml';
import type { Diagnostic } from '../../core/diagnostic.ts';
import { type Source, type Span, sourceText } from '../../core/source.ts';
import { quotingFix } from '../hints/fixes.ts';
import { falseSpaceInYaml, markdownFence } from '../hints/pasted-text.ts';
import { startOf, truncate } from './document.ts';

/** Plain explanations of the most likely mistake behind each YAML parser error. */
const explained: Partial<Record<ErrorCode, readonly [message: string, hint?: string]>> = {
  BLOCK_AS_IMPLICIT_KEY: [
    'a value with ": " in it must be quoted, and the keys of a map must begin in the same column',
    'quote the value, or align the lines below it',
  ],
  MULTILINE_IMPLICIT_KEY: ['this is read as a key over several lines', 'is a ": " missing after the key, or a quote?'],
  MULTIPLE_DOCS: ['a second document begins here', 'keep one playbook a file: remove the ---'],
  BAD_SCALAR_START: ['a value cannot begin with this character', 'quote the value'],
  BAD_DQ_ESCAPE: ['this escape does not exist in double quotes', 'use single quotes, or write \\\\ for a backslash'],
};

/** Warns about a duplicate key. As in Ansible, the last value wins. */
export function duplicateKey(span: Span): Diagnostic {
  const message = 'this key stands twice in the same map, and only this value counts';
  const hint = 'remove one of them, or rename it';
  return { code: 'yaml-syntax', variant: 'duplicate-key', severity: 'warning', message, span, hint };
}

/** A generous nesting limit that prevents stack overflow in code that walks the nodes. */
export const MAX_YAML_DEPTH = 100;

/**
 * Reports excessive nesting at the start of the file, because the point at which the parser's stack overflows varies.
 */
export function tooDeep(source: Source): Diagnostic {
  const message = `the file is nested more than ${MAX_YAML_DEPTH} deep`;
  return { code: 'yaml-syntax', severity: 'error', message, span: startOf(source) };
}

/**
 * Converts a YAML parser error to a diagnostic, naming the likely cause if it is a common mistake among Ansible users.
 */
export function syntaxError(source: Source, document: Document, error: YAMLError): Diagnostic {
  const [start] = error.pos;
  const deepStart = startOfExcessiveNesting(document);
  // The searches for a cause walk the whole document, so they could overflow the stack.
  if (deepStart !== undefined) return deepStart <= start ? tooDeep(source) : parserError(source, error);
  const pasted = markdownFence(source) ?? falseSpaceInYaml(source);
  if (pasted) return { code: 'yaml-syntax', severity: 'error', ...pasted };
  const quote = /^Missing closing .quote/.test(error.message) ? lastQuote(document) : undefined;
  if (quote !== undefined) {
    const message = 'the quote that is opened here is never closed';
    return { code: 'yaml-syntax', severity: 'error', message, span: { source, start: quote, end: quote + 1 } };
  }
  const tab = tabInIndentation(source, start);
  if (tab !== undefined) return tab;
  const expression = unquotedBefore(source, start);
  return expression ? unquoted({ source, ...expression }) : parserError(source, error);
}

/** Returns the offset of the first list or map that is nested too deep, if there is one. */
function startOfExcessiveNesting(document: Document): number | undefined {
  let start: number | undefined;
  visit(document, {
    Collection: (_key, { range }, path) => {
      if (path.filter(isCollection).length < MAX_YAML_DEPTH) return undefined;
      start = range?.[0];
      return visit.BREAK;
    },
  });
  return start;
}

/** Reports an error where the parser has found it, in plainer words. */
function parserError(source: Source, error: YAMLError): Diagnostic {
  const [start, end] = error.pos;
  const inList = /flow sequence items/.test(error.message) ? 'quote an item that has [, {, : or , in it' : undefined;
  const [message, hint] = explained[error.code] ?? [plain(error.message), inList];
  return {
    code: 'yaml-syntax',
    severity: 'error',
    message,
    span: { source, start, end: Math.max(start, Math.min(end, source.text.length)) },
    hint,
  };
}

/** Warns about a lookalike space in valid YAML, where it turns a key into text or moves it to the top level. */
export function misreadSpace(source: Source): readonly Diagnostic[] {
  const cause = falseSpaceInYaml(source);
  return cause ? [{ code: 'yaml-syntax', severity: 'warning', ...cause }] : [];
}

/** Detects a tab in the indentation of the error's line or the next one. The parser reports it under several codes. */
function tabInIndentation(source: Source, at: number): Diagnostic | undefined {
  const lineStart = source.text.lastIndexOf('\n', at - 1) + 1;
  const found = /^ {0,200}\t|^[^\n]*\n {0,200}\t/.exec(source.text.slice(lineStart));
  if (!found) return undefined;
  const end = lineStart + found[0].length;
  return {
    code: 'yaml-syntax',
    severity: 'error',
    message: 'a tab stands in the indentation',
    span: { source, start: end - 1, end },
    hint: 'indent with spaces; YAML does not allow tabs there',
  };
}

/** Returns the offset at which the last quoted scalar begins. */
function lastQuote(document: Document): number | undefined {
  let last: number | undefined;
  visit(document, {
    Scalar: (_key, { type = '', range }) => {
      if (type.startsWith('QUOTE') && range) last = Math.max(last ?? 0, range[0]);
    },
  });
  return last;
}

/** Strips the position and excerpt from a parser message and shortens it, since some quote the source. */
function plain(message: string): string {
  const line = message.split('\n')[0] ?? message;
  const text = line.replace(/ at line \d+, column \d+:?$/, '');
  return truncate(text.charAt(0).toLowerCase() + text.slice(1));
}

/**
 * Finds an unquoted value that starts with `{{` on the line of an error. For `a: {{ x }} y`, the parser reports the
 * error only after the braces.
 */
function unquotedBefore({ text }: Source, at: number): { start: number; end: number } | undefined {
  const lineStart = text.lastIndexOf('\n', at - 1) + 1;
  const newline = text.indexOf('\n', lineStart);
  const line = text.slice(lineStart, newline < 0 ? text.length : newline);
  const value = /^\s*(?:- +)*(?:[\w.-]+: +)?(?=\{\{)/.exec(line);
  if (!value?.[0].trim() || lineStart + value[0].length > at) return undefined;
  return { start: lineStart + value[0].length, end: lineStart + line.replace(/(?<!\s)\s+(#.*)?$/s, '').length };
}

/** Builds the error for an unquoted expression such as `a: {{ x }}`. */
export function unquoted(span: Span): Diagnostic {
  const written = sourceText(span);
  const fix = quotingFix(span);
  return {
    code: 'unquoted-expression',
    severity: 'error',
    message: 'a value that begins with {{ must be quoted, or YAML reads it as a map',
    span,
    hint: `write "${written}"`,
    fix: /^\{\{[^{}]*\}\}[^{}#]*$/.test(written) ? fix : undefined,
  };
}
