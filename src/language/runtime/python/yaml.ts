import { entriesOf, isList, isMap, type Key, type Value } from '../../../core/value.ts';
import { order } from '../operators.ts';
import { numberText } from '../text.ts';

export interface YamlLayout {
  readonly indent: number;
  /** The line width. Lines are wrapped at the first space after this column. */
  readonly width: number;
  readonly sorted: boolean;
  /** If true, lists and maps of scalars are written in flow style. Otherwise, all collections use block style. */
  readonly compact: boolean;
}

/** Matches plain scalars that YAML 1.1 would not read as strings. */
const ambiguous =
  /^(?:|~|null|Null|NULL|yes|Yes|YES|no|No|NO|true|True|TRUE|false|False|FALSE|on|On|ON|off|Off|OFF|=|<<|[-+]?(?:0b[01_]+|0x[0-9a-fA-F_]+|0[0-7_]+|0|[1-9][0-9_]*|[1-9][0-9_]*(?::[0-5]?\d)+)|[-+]?(?:\d[\d_]*\.[\d_]*(?:[eE][-+]\d+)?|\.\d[\d_]*(?:[eE][-+]\d+)?|\d[\d_]*(?::[0-5]?\d)+\.[\d_]*|\.(?:inf|Inf|INF))|\.(?:nan|NaN|NAN)|\d{4}-\d\d-\d\d|\d{4}-\d\d?-\d\d?(?:[Tt]|[ \t]+)\d\d?:\d\d:\d\d(?:\.\d*)?(?:[ \t]*(?:Z|[-+]\d\d?(?::\d\d)?))?)$/;
const indicatorFirst = /^(?:[#,[\]{}&*!|>'"%@`]|[-?:](?:\s|$)|---|\.\.\.)/;
const special = /[^\n\x20-\x7e\x85\xa0-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]|\ufeff/u;

/** Serializes a value exactly as PyYAML does, so that a file that Ansible wrote does not change. */
export function pythonYaml(value: Value, layout: YamlLayout): string {
  const writer = new Writer(layout);
  writer.node(value, -1, 'top');
  return `${writer.text}\n`;
}

const isScalar = (value: Value): boolean => !isList(value) && !isMap(value);

class Writer {
  readonly #layout: YamlLayout;
  text = '';
  #column = 0;

  constructor(layout: YamlLayout) {
    this.#layout = layout;
  }

  #write(part: string): void {
    this.text += part;
    const lineStart = part.lastIndexOf('\n') + 1;
    this.#column = (lineStart === 0 ? this.#column : 0) + part.length - lineStart;
  }

  /** Writes a value. `indent` is the indentation of the enclosing collection, or -1 at the top level. */
  node(value: Value, indent: number, place: 'top' | 'key' | 'item', flow = false): void {
    if (isScalar(value)) this.#scalar(value, Math.max(0, indent) + (indent < 0 ? 0 : this.#layout.indent), flow);
    else if (flow || this.#isFlow(value)) this.#flow(value, indent);
    else if (isList(value))
      this.#list(value, place === 'key' ? indent : indent < 0 ? 0 : indent + this.#layout.indent, place);
    else if (isMap(value)) this.#map(value, indent < 0 ? 0 : indent + this.#layout.indent, place);
  }

  /** Starts a new line, unless the first entry can follow the dash of its enclosing list item. */
  #begin(indent: number, isFirst: boolean, place: 'top' | 'key' | 'item'): void {
    if (isFirst && place !== 'key') this.#write(' '.repeat(Math.max(0, indent - this.#column)));
    else this.#write(`\n${' '.repeat(indent)}`);
  }

  #list(items: readonly Value[], indent: number, place: 'top' | 'key' | 'item'): void {
    for (const [i, item] of items.entries()) {
      this.#begin(indent, i === 0, place);
      this.#write('-');
      if (isScalar(item) || this.#isFlow(item)) this.#write(' ');
      this.node(item, indent, 'item');
    }
  }

  #isFlow(value: Value): boolean {
    const items = isList(value) || isMap(value) ? Object.values(value) : [];
    return items.length === 0 || (this.#layout.compact && items.every(isScalar));
  }

  #entries(map: Value): readonly (readonly [Key, Value])[] {
    const entries = isMap(map) ? entriesOf(map) : [];
    if (!this.#layout.sorted) return entries;
    const areNumbers = entries.every(([key]) => typeof key !== 'string');
    return entries.sort(([a], [b]) => (areNumbers ? order(a, b) : order(String(a), String(b))));
  }

  #map(map: Value, indent: number, place: 'top' | 'key' | 'item'): void {
    for (const [i, [key, value]] of this.#entries(map).entries()) {
      this.#begin(indent, i === 0, place);
      this.#write(`${keyText(key, false)}:`);
      if (isScalar(value) || this.#isFlow(value)) this.#write(' ');
      this.node(value, indent, 'key');
    }
  }

  #flow(value: Value, indent: number): void {
    const inner = indent < 0 ? this.#layout.indent : indent + this.#layout.indent;
    const parts = isList(value) ? value.map(item => ['', item] as const) : this.#entries(value);
    this.#write(isList(value) ? '[' : '{');
    for (const [i, [key, item]] of parts.entries()) {
      if (i > 0) this.#write(',');
      if (this.#column > this.#layout.width) this.#write(`\n${' '.repeat(inner)}`);
      else if (i > 0) this.#write(' ');
      if (!isList(value)) this.#write(`${keyText(key, true)}: `);
      this.node(item, inner, 'item', true);
    }
    this.#write(isList(value) ? ']' : '}');
  }

  #scalar(value: Value, indent: number, flow: boolean): void {
    if (typeof value !== 'string') {
      this.#write(typeof value === 'number' ? numberText(value) : String(value));
      return;
    }
    const text = quoted(value, flow) ?? value;
    if (text.startsWith('"')) this.#write(text);
    else this.#folded(text, indent);
  }

  /** Writes a folded scalar: adds a line break to existing ones, and wraps at the first space past the width. */
  #folded(text: string, indent: number): void {
    for (const [i, part] of text.split(/(\n+| +)/).entries()) {
      if (i % 2 === 0) this.#write(part);
      else if (part.startsWith('\n')) this.#write(`\n${part}${' '.repeat(indent)}`);
      else if (part === ' ' && this.#column > this.#layout.width) this.#write(`\n${' '.repeat(indent)}`);
      else this.#write(part);
    }
  }
}

/** Returns the string in YAML quotes, or undefined if it needs no quoting. */
function quoted(text: string, flow: boolean): string | undefined {
  if (special.test(text) || /\n /.test(text) || / \n/.test(text)) return doubleQuoted(text);
  const needsQuotes =
    ambiguous.test(text) ||
    indicatorFirst.test(text) ||
    /^\s|\s$|\n|:(?:\s|$)|\s#/.test(text) ||
    (flow && /[,?[\]{}]|:/.test(text));
  return needsQuotes ? `'${text.replaceAll("'", "''")}'` : undefined;
}

const escapes: Readonly<Record<string, string>> = {
  '\0': '0',
  '\x07': 'a',
  '\b': 'b',
  '\t': 't',
  '\n': 'n',
  '\v': 'v',
  '\f': 'f',
  '\r': 'r',
  '\x1b': 'e',
  '"': '"',
  '\\': '\\',
};

function doubleQuoted(text: string): string {
  const body = text.replace(/["\\]|[^\x20-\x7e\xa0-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, character => {
    const short = escapes[character];
    if (short !== undefined) return `\\${short}`;
    const code = (character.codePointAt(0) ?? 0).toString(16).toUpperCase();
    return code.length <= 2 ? `\\x${code.padStart(2, '0')}` : `\\u${code.padStart(4, '0')}`;
  });
  return `"${body}"`;
}

const keyText = (key: Key, flow: boolean): string =>
  typeof key === 'string' ? (quoted(key, flow) ?? key) : String(key);
