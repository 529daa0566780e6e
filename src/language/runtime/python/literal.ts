// Parses Python literals: numbers, quoted strings, `True`, `False`, `None`, and lists, tuples and maps of these.
import { type Key, mapFrom, type Value } from '../../../core/value.ts';
import { unquoted } from '../../syntax/expressions/tokens.ts';
import { floatOf, integerOf, isNumber } from '../numbers.ts';

/** A generous nesting limit that prevents stack overflow. */
const DEEPEST = 100;

const WORDS: ReadonlyMap<string, boolean | null> = new Map(Object.entries({ True: true, False: false, None: null }));

const NUMBER =
  /[+-]?\s*(?:0[xX](?:_?[0-9a-fA-F])+|0[oO](?:_?[0-7])+|0[bB](?:_?[01])+|(?:\d(?:_?\d)*\.?(?:\d(?:_?\d)*)?|\.\d(?:_?\d)*)(?:[eE][+-]?\d(?:_?\d)*)?)/y;
const QUOTED = /"(?:\\[\s\S]|[^"\\])*"|'(?:\\[\s\S]|[^'\\])*'/y;

/**
 * Parses the value of an INI inventory variable as a Python literal. Returns undefined for anything else, such as
 * `true`, `yes`, `0644` or `10.141.0.1`, which then remains a string.
 */
export function readIniLiteral(text: string): Value | undefined {
  return new Reader(text).commaSeparated();
}

/** Parses Python literals. Each method returns undefined for invalid input. */
class Reader {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  /** Parses the whole input as one value, or as a tuple of comma-separated values. A comment may follow. */
  commaSeparated(): Value | undefined {
    const endsHere = (): boolean => this.#take(/(?:#.*)?$/y) !== undefined;
    const items: Value[] = [];
    do {
      if (items.length > 0 && endsHere()) return items;
      const item = this.value(0);
      if (item === undefined) return undefined;
      items.push(item);
      if (endsHere()) return items.length === 1 ? item : items;
    } while (this.#take(/,/y));
    return undefined;
  }

  value(depth: number): Value | undefined {
    if (depth > DEEPEST) return undefined;
    if (this.#take(/\[/y)) return this.#items(/\]/y, () => this.value(depth + 1));
    if (this.#take(/\(/y)) return this.#tuple(depth + 1);
    if (this.#take(/\{/y)) return this.#map(depth + 1);
    const word = this.#take(/[A-Za-z]\w*/y);
    if (word !== undefined) return WORDS.get(word);
    return this.#quoted() ?? this.#number();
  }

  #number(): Value | undefined {
    const written = this.#take(NUMBER)?.replaceAll(/[_\s]/g, '');
    if (written === undefined || /[\w.]/.test(this.#text.charAt(this.#at))) return undefined;
    const digits = written.replace(/^[+-]/, '');
    // Python refuses `0644`, but not `00`.
    if (/^0+[1-9]\d*$/.test(digits)) return undefined;
    const size = Number(digits);
    if (!Number.isFinite(size)) return undefined;
    const isNegative = written.startsWith('-') && size !== 0;
    const isInteger = /^(0[xob]|\d+$)/i.test(digits);
    if (isInteger && !Number.isSafeInteger(size)) return integerOf(isNegative ? -BigInt(digits) : BigInt(digits));
    const value = isNegative ? -size : size;
    return isInteger ? value : floatOf(value);
  }

  /** Reads adjacent string literals as one string. */
  #quoted(): string | undefined {
    const parts: string[] = [];
    for (let part = this.#take(QUOTED); part !== undefined; part = this.#take(QUOTED))
      parts.push(unquoted(part.slice(1, -1)));
    return parts.length === 0 ? undefined : parts.join('');
  }

  #items<Item>(closing: RegExp, readItem: () => Item | undefined): Item[] | undefined {
    const items: Item[] = [];
    while (!this.#take(closing)) {
      const item = readItem();
      if (item === undefined) return undefined;
      items.push(item);
      if (!this.#take(/,/y)) return this.#take(closing) ? items : undefined;
    }
    return items;
  }

  /** Parses a tuple. A single value in parentheses without a comma is just that value. */
  #tuple(depth: number): Value | undefined {
    const items = this.#items(/\)/y, () => this.value(depth));
    const hasLastComma = this.#text
      .slice(0, this.#at - 1)
      .trimEnd()
      .endsWith(',');
    return items?.length === 1 && !hasLastComma ? items[0] : items;
  }

  #map(depth: number): Value | undefined {
    const entries = this.#items(/\}/y, (): [Key, Value] | undefined => {
      const key = this.value(depth);
      if (key === undefined || (typeof key === 'object' && !isNumber(key)) || !this.#take(/:/y)) return undefined;
      const value = this.value(depth);
      return value === undefined ? undefined : [isNumber(key) ? key : String(key), value];
    });
    return entries && mapFrom(entries);
  }

  /** Skips whitespace, then consumes and returns the text that the pattern matches. */
  #take(pattern: RegExp): string | undefined {
    while (/\s/.test(this.#text.charAt(this.#at))) this.#at += 1;
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text)?.[0];
    if (found !== undefined) this.#at += found.length;
    return found;
  }
}
