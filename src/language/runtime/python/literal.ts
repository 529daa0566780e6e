import type { Value } from '../../../core/value.ts';
import { mapFrom } from '../../../core/value.ts';
import { unquoted } from '../../syntax/expressions/tokens.ts';
import { integerOf } from '../numbers.ts';

/** Deeper nesting than anyone writes: keeps the stack small. */
const DEEPEST = 100;

const words: ReadonlyMap<string, null | boolean> = new Map([
  ['True', true],
  ['False', false],
  ['None', null],
  ['true', true],
  ['false', false],
  ['null', null],
]);

/** One word, number, text or bracket, with the white space before it. */
const token =
  /\s*(?:([[\](){},:])|('(?:[^'\\]|\\[\s\S])*'|"(?:[^"\\]|\\[\s\S])*")|([-+]?\d+(?:\.\d*)?(?:[eE][-+]?\d+)?)|([A-Za-z]+))/y;
const rest = /\s*$/y;

/**
 * The list or map, or the boolean, that a text is in Python's or JSON's notation; undefined where it is none. This is how
 * Ansible makes a value of what a template with several parts writes.
 */
export function readLiteral(text: string): Value | undefined {
  if (text === 'True' || text === 'False') return text === 'True';
  if (!/^[[{]/.test(text)) return undefined;
  const reader = new Reader(text);
  const value = reader.value(0);
  return value !== undefined && reader.atEnd() ? value : undefined;
}

/** Each method gives undefined where the text is no literal. */
class Reader {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  atEnd(): boolean {
    rest.lastIndex = this.#at;
    return rest.test(this.#text);
  }

  #next(): RegExpExecArray | null {
    token.lastIndex = this.#at;
    const found = token.exec(this.#text);
    if (found) this.#at = token.lastIndex;
    return found;
  }

  #skip(sign: string): boolean {
    const before = this.#at;
    if (this.#next()?.[1] === sign) return true;
    this.#at = before;
    return false;
  }

  value(depth: number): Value | undefined {
    const [, sign, quoted, number, word] = this.#next() ?? [];
    if (depth > DEEPEST) return undefined;
    if (quoted !== undefined) return unquoted(quoted.slice(1, -1));
    if (number !== undefined && /^-?\d{16,40}$/.test(number)) return integerOf(BigInt(number));
    if (number !== undefined) return Number.isFinite(Number(number)) ? Number(number) : undefined;
    if (word !== undefined) return words.get(word);
    if (sign === '[') return this.#list(']', depth + 1);
    if (sign === '(') return this.#list(')', depth + 1);
    return sign === '{' ? this.#map(depth + 1) : undefined;
  }

  #list(closing: string, depth: number): Value | undefined {
    const items: Value[] = [];
    while (!this.#skip(closing)) {
      const item = this.value(depth);
      if (item === undefined) return undefined;
      items.push(item);
      if (!this.#skip(',')) return this.#skip(closing) ? items : undefined;
    }
    return items;
  }

  #map(depth: number): Value | undefined {
    const entries: [string, Value][] = [];
    while (!this.#skip('}')) {
      const key = this.value(depth);
      const value = this.#skip(':') ? this.value(depth) : undefined;
      if (value === undefined || (typeof key !== 'string' && typeof key !== 'number')) return undefined;
      entries.push([String(key), value]);
      if (!this.#skip(',')) return this.#skip('}') ? mapFrom(entries) : undefined;
    }
    return mapFrom(entries);
  }
}
