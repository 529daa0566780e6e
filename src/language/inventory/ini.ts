import { shellWords } from '../../core/ansible/shell-words.ts';
import type { Source, Span } from '../../core/source.ts';
import { entriesOf, isList, isMap, type Value } from '../../core/value.ts';
import { isFloat } from '../runtime/numbers.ts';
import { readIniLiteral } from '../runtime/python/literal.ts';
import { type Entry, type Node, scalarAt } from '../syntax/document.ts';
import type { Findings } from '../syntax/findings.ts';
import { isEncrypted, vaultDiagnostic } from '../syntax/vault.ts';
import { portEntry } from './host-names.ts';
import { InventoryBuilder, type ParsedInventory } from './parsed-inventory.ts';

/** A line without its indentation, and its offset in the file. */
interface Line {
  readonly text: string;
  readonly start: number;
}

type Part = 'hosts' | 'children' | 'vars';

/**
 * Parses an Ansible INI inventory, with its `[group]`, `[group:children]` and `[group:vars]` sections. Hosts before the
 * first section are ungrouped. Values are parsed as in Ansible (see `readIniLiteral`), and lines that begin with `#` or
 * `;` are comments.
 */
export function readIni(source: Source, found: Findings): ParsedInventory {
  const reading = new IniReading(source, found);
  let start = 0;
  for (const written of source.text.split('\n')) {
    const text = written.trim();
    if (text !== '' && !/^[#;]/.test(text)) {
      reading.line({ text, start: start + written.length - written.trimStart().length });
    }
    start += written.length + 1;
  }
  reading.end();
  return reading.writing;
}

class IniReading {
  readonly writing: InventoryBuilder;
  readonly #source: Source;
  readonly #found: Findings;
  /** The groups declared by a hosts or children section. */
  readonly #declared = new Set<string>(['all', 'ungrouped']);
  /** Other references to groups, each with a description of where it occurs. */
  readonly #named: { readonly group: string; readonly span: Span; readonly as: string }[] = [];
  #group = 'ungrouped';
  #part: Part = 'hosts';

  constructor(source: Source, found: Findings) {
    this.writing = new InventoryBuilder(source.name, found);
    this.#source = source;
    this.#found = found;
  }

  line(line: Line): void {
    if (line.text.startsWith('[') && /\]\s*(?:#.*)?$/s.test(line.text)) this.#section(line);
    else if (this.#part === 'hosts') this.#host(line);
    else if (this.#part === 'vars') this.#var(line);
    else this.#child(line);
  }

  end(): void {
    for (const { group, span, as } of this.#named) {
      if (this.#declared.has(group)) continue;
      this.#found.error('invalid-inventory', span, `the group \`${group}\` is defined nowhere`, {
        hint: `${as} only counts beside a section [${group}]`,
      });
    }
  }

  #span({ start }: Line, from: number, to: number): Span {
    return { source: this.#source, start: start + from, end: start + to };
  }

  #wrong(line: Line, message: string, hint: string): void {
    this.#found.error('invalid-inventory', this.#span(line, 0, line.text.length), message, { hint });
  }

  #section(line: Line): void {
    const [, group, part = 'hosts'] = /^\[([^:\]\s]+)(?::(\w+))?\]\s*(?:#.*)?$/.exec(line.text) ?? [];
    if (group === undefined || !['hosts', 'children', 'vars'].includes(part)) {
      this.#wrong(line, `${line.text} is not a section`, 'a section is [GROUP], [GROUP:children] or [GROUP:vars]');
      // Reset the state so that the next lines are not read as part of the previous section.
      this.#part = 'hosts';
      this.#group = 'ungrouped';
      return;
    }
    this.#group = group;
    this.#part = part === 'children' || part === 'vars' ? part : 'hosts';
    if (part === 'vars')
      this.#named.push({ group, span: this.#span(line, 1, 1 + group.length), as: 'a section of vars' });
    else this.#declared.add(group);
    this.writing.group(group);
  }

  #host(line: Line): void {
    const words = shellWords(line.text);
    const [first, ...rest] = words ?? [];
    if (!first) {
      this.#wrong(line, 'a quote is not closed in this line', 'close it, or write a backslash before it');
      return;
    }
    const { names, port } = this.writing.hostNames(first.text, this.#span(line, first.start, first.end));
    const vars = rest.flatMap(word => {
      const equals = word.text.indexOf('=');
      const span = this.#span(line, word.start, word.end);
      if (equals > 0) return [this.#entry(word.text.slice(0, equals), word.text.slice(equals + 1), span)];
      this.#found.error('invalid-inventory', span, `\`${word.text}\` gives no value`, {
        hint: 'write variables after the host name, as name=value, and quote a value with spaces',
      });
      return [];
    });
    const all = [...portEntry(port, this.#span(line, first.start, first.end)), ...vars];
    for (const name of names) this.writing.host(this.#group, name, {}, all);
  }

  #var(line: Line): void {
    const equals = line.text.indexOf('=');
    if (equals < 1) {
      this.#wrong(line, 'this line gives no value', `a line of [${this.#group}:vars] is name=value`);
      return;
    }
    const name = line.text.slice(0, equals).trim();
    const value = line.text.slice(equals + 1).trim();
    const entry = this.#entry(name, value, this.#span(line, 0, line.text.length));
    this.writing.group(this.#group).vars.set(name, entry);
  }

  #child(line: Line): void {
    const [, child] = /^([^:\]\s]+)\s*(?:#.*)?$/s.exec(line.text) ?? [];
    if (child === undefined) {
      this.#wrong(
        line,
        `${line.text} is not the name of a group`,
        `a line of [${this.#group}:children] is a group's name`,
      );
      return;
    }
    const span = this.#span(line, 0, child.length);
    this.#named.push({ group: child, span, as: 'a name below children' });
    this.writing.child(this.#group, child, span);
  }

  /** Builds the entry for a variable. `span` covers the whole `name=value` assignment. */
  #entry(name: string, text: string, span: Span): Entry {
    const keySpan = { ...span, end: Math.min(span.end, span.start + name.length) };
    const literal = readIniLiteral(text);
    if (isEncrypted(text)) this.#found.report(vaultDiagnostic(keySpan));
    return { key: name, keySpan, value: nodeOf(literal === undefined ? text : literal, span) };
  }
}

function nodeOf(value: Value, span: Span): Node {
  if (isList(value)) return { kind: 'list', span, items: value.map(item => nodeOf(item, span)) };
  if (isMap(value)) {
    const entries = entriesOf(value).map(([key, inner]): Entry => {
      const entry = { key: String(key), keySpan: span, value: nodeOf(inner, span) };
      return typeof key === 'string' ? entry : { ...entry, isNumber: true };
    });
    return { kind: 'map', span, entries };
  }
  if (value === null || typeof value !== 'object') return scalarAt(span, value);
  if (isFloat(value)) return { ...scalarAt(span, Number(value)), exact: 'float' };
  return { ...scalarAt(span, String(value)), exact: 'integer' };
}
