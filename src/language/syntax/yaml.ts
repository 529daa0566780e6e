import {
  type Document,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  parseDocument,
  type Scalar,
  visit,
  type YAMLMap,
  type Node as YamlNode,
} from 'yaml';
import { type Diagnostic, type Doubt, hasErrors, type Outcome } from '../../core/diagnostic.ts';
import { whyUnreadable } from '../../core/limits/unreadable.ts';
import { type Source, type Span, sourceText } from '../../core/source.ts';
import { carriageReturns } from '../hints/pasted-text.ts';
import { booleanWord, plainNumber } from '../runtime/python/plain-scalars.ts';
import { type Entry, type MapNode, type Node, scalarAt, startOf, truncate } from './document.ts';
import { locator, type ScalarStyle } from './locate.ts';
import { parseWithLooseBrackets } from './loose-brackets.ts';
import { parseWithLooseQuotes } from './loose-quotes.ts';
import { encryptedFileDiagnostic, isEncrypted } from './vault.ts';
import { duplicateKey, MAX_YAML_DEPTH, misreadSpace, syntaxError, tooDeep, unquoted } from './yaml-errors.ts';

/** The maximum number of nodes after expanding aliases and merges. It guards against expansion bombs. */
const MAX_NODES = 100_000;

/**
 * Parses YAML 1.2 (core schema, with `<<` merges) into nodes with source locations. Unless `hasWords` is false, words
 * such as `yes` are booleans and `08` is a string, as in Ansible. Only the first syntax error is reported, because the
 * others follow from it. `value` is absent after an error and for an empty file.
 */
export function parseYaml(source: Source, { hasWords = true } = {}): Outcome<Node> {
  // An encrypted file's content is unknown, so treat it as empty.
  const place = startOf(source);
  const encrypted = encryptedFileDiagnostic(place);
  if (encrypted) return { value: { kind: 'map', span: place, entries: [] }, diagnostics: [encrypted] };
  const nothing = whyUnreadable(source);
  if (nothing) return { diagnostics: [nothing] };
  const lineEnds = carriageReturns(source);
  if (lineEnds) return { diagnostics: [{ code: 'yaml-syntax', severity: 'error', ...lineEnds }] };
  // We check duplicate keys ourselves, because the parser's check is quadratic. The level `error` logs nothing, while
  // `silent` would also hide the error about a second document.
  const parse = (text: string) =>
    parseDocument(text, { version: '1.2', merge: true, uniqueKeys: false, logLevel: 'error' });
  const strict = parse(source.text);
  const first = strict.errors.toSorted((a, b) => a.pos[0] - b.pos[0])[0];
  const loose = first && lenientParserFor(first.message)?.(source.text, parse);
  if (first && !loose) return { diagnostics: [syntaxError(source, strict, first)] };
  const { document, original } = loose ?? { document: strict, original: (offset: number) => offset };
  if (!document.contents || source.text.trim() === '') return { diagnostics: [] };
  const reading = new Reading(source, document, { hasWords, original });
  const value = reading.node(document.contents);
  if (hasErrors(reading.diagnostics)) return { diagnostics: reading.diagnostics };
  return { value, diagnostics: [...misreadSpace(source), ...reading.diagnostics] };
}

/** Ansible accepts some indentation that YAML 1.2 forbids. Returns the parser for it, if this error suggests it. */
function lenientParserFor(message: string): typeof parseWithLooseQuotes | undefined {
  if (message.startsWith('Missing closing')) return parseWithLooseQuotes;
  return message.includes('must be sufficiently indented') ? parseWithLooseBrackets : undefined;
}

/** Ansible's tag for values whose braces are literal text rather than expressions. */
const UNSAFE_TAG = '!unsafe';
/** Ansible's tag for values that Ansible Vault encrypted. */
const VAULT_TAG = '!vault';

const ANSIBLE_TAGS = /^!(?:!(?:binary|timestamp|set|omap|pairs|python\/(?:unicode|dict))|vault-encrypted)$/;
const CORE_TAGS = /^tag:yaml\.org,2002:(?:str|int|float|bool|null|map|seq)$/;

const styles: Readonly<Record<string, ScalarStyle>> = {
  QUOTE_SINGLE: 'single',
  QUOTE_DOUBLE: 'double',
  BLOCK_LITERAL: 'literal',
  BLOCK_FOLDED: 'folded',
};

const BASE_60 = /^[1-9]\d{0,9}(?::[0-5]?\d){1,9}$/;

const inBase60 = (span: Span): Diagnostic => ({
  code: 'invalid-value',
  severity: 'warning',
  message: 'this is a string here, and a number in base 60 in Ansible',
  span,
  hint: 'quote it',
});

function numberNode(value: number, written: string, span: Span): Node {
  const node = scalarAt(span, value);
  if (!Number.isSafeInteger(value) && /^(?:[-+]?\d+|0x[\da-f]+)$/i.test(written))
    return { ...node, value: String(BigInt(written)), exact: 'integer' };
  if (/^0[0-7]{2,10}$/.test(written) && value > 7) return { ...node, exact: 'octal' };
  return Number.isInteger(value) && written.includes('.') ? { ...node, exact: 'float' } : node;
}

/** Maps each alias to the latest preceding node with its anchor. */
function targetsOf(document: Document): ReadonlyMap<YamlNode, YamlNode> {
  const marked = new Map<string, YamlNode>();
  const targets = new Map<YamlNode, YamlNode>();
  visit(document, {
    Value: (_key, node) => {
      if (node.anchor !== undefined) marked.set(node.anchor, node);
    },
    Alias: (_key, node) => {
      const target = marked.get(node.source);
      if (target) targets.set(node, target);
    },
  });
  return targets;
}

class Reading {
  readonly source: Source;
  readonly document: Document;
  readonly diagnostics: Diagnostic[] = [];
  readonly open = new Set<YamlNode>();
  count = 0;
  /** How many collections around the current node are tagged `!unsafe`. */
  unsafe = 0;
  stopped = false;
  targets: ReadonlyMap<YamlNode, YamlNode> | undefined;

  readonly #hasWords: boolean;
  readonly #original: (offset: number) => number;

  constructor(
    source: Source,
    document: Document,
    { hasWords, original }: { readonly hasWords: boolean; readonly original: (offset: number) => number },
  ) {
    this.source = source;
    this.document = document;
    this.#hasWords = hasWords;
    this.#original = original;
  }

  node(from: unknown): Node {
    this.counted(from, 1);
    if (this.stopped) return scalarAt(this.span(from), null);
    if (isAlias(from)) {
      this.targets ??= targetsOf(this.document);
      return this.alias(from, this.targets.get(from));
    }
    if (!isMap(from) && !isSeq(from) && !isScalar(from)) return scalarAt(this.span(from), null);
    const isVaulted = from.tag === VAULT_TAG && isScalar(from) && isEncrypted(String(from.value).trimStart());
    if (from.tag !== undefined && !isVaulted && from.tag !== UNSAFE_TAG && !CORE_TAGS.test(from.tag)) {
      const tag = from.tag.replace(/^tag:yaml\.org,2002:/, '!!');
      this.fault(
        this.span(from),
        `the tag ${truncate(tag)} is not known`,
        'write the value without a tag',
        ANSIBLE_TAGS.test(tag) ? 'unsupported' : undefined,
      );
      return scalarAt(this.span(from), null);
    }
    if (isScalar(from)) return this.leaf(from);
    if (from.tag === UNSAFE_TAG) this.unsafe += 1;
    if (this.open.size >= MAX_YAML_DEPTH) {
      this.diagnostics.push(tooDeep(this.source));
      this.stopped = true;
      return scalarAt(this.span(from), null);
    }
    this.open.add(from);
    const span = this.span(from);
    const node: Node = isMap(from)
      ? this.map(from, span)
      : { kind: 'list', span, items: from.items.map(item => this.node(item)) };
    this.open.delete(from);
    if (from.tag === UNSAFE_TAG) this.unsafe -= 1;
    return node;
  }

  private counted(from: unknown, more: number): void {
    this.count += more;
    if (this.count < MAX_NODES || this.stopped) return;
    this.fault(this.span(from), `the file stands for more than ${MAX_NODES} values`);
    this.stopped = true;
  }

  private alias(from: YamlNode & { source: string }, target: YamlNode | undefined): Node {
    const span = this.span(from);
    if (!target) this.fault(span, `nothing before this is marked &${truncate(from.source)}`);
    else if (this.open.has(target)) this.fault(span, `*${truncate(from.source)} holds itself`);
    else return this.node(target);
    return scalarAt(span, null);
  }

  private leaf(from: Scalar): Node {
    const span = this.span(from);
    const value = this.valueOf(from);
    if (typeof value === 'string') {
      const style = styles[from.type ?? ''] ?? 'plain';
      const isUnsafe = this.unsafe > 0 || from.tag === UNSAFE_TAG;
      const isPlain = style === 'plain' && from.tag === undefined;
      const word = this.#hasWords && isPlain ? booleanWord(value) : undefined;
      if (word !== undefined) return { ...scalarAt(span, word), word: value };
      if (this.#hasWords && isPlain && BASE_60.test(value)) this.diagnostics.push(inBase60(span));
      const locate = locator(this.source, span.start, span.end, value, style);
      const isVaulted = from.tag === VAULT_TAG;
      return {
        kind: 'scalar',
        span,
        value,
        locate,
        isUnsafe: isUnsafe || undefined,
        isVaulted: isVaulted || undefined,
      };
    }
    if (typeof value === 'boolean' || value === null) return scalarAt(span, value);
    if (typeof value === 'number' && Number.isFinite(value)) return numberNode(value, from.source ?? '', span);
    const written = sourceText(span);
    this.fault(span, `${truncate(written)} is not a value that a playbook can hold`);
    return scalarAt(span, null);
  }

  private valueOf({ value, source = '', type, tag }: Scalar): unknown {
    const isPlain = type === 'PLAIN' && tag === undefined;
    // Ansible parses JSON files as JSON, so its YAML rules for numbers do not apply to them.
    if (!isPlain || !this.#hasWords || this.source.name.endsWith('.json')) return value;
    return plainNumber(source) ?? value;
  }

  private map(from: YAMLMap, span: Span): MapNode {
    const entries = new Map<string, Entry>();
    const merged: Entry[] = [];
    for (const { key, value } of from.items) {
      const keySpan = this.span(key);
      if (isScalar(key) && typeof key.value === 'symbol') {
        const node = this.node(value);
        for (const part of node.kind === 'list' ? node.items : [node]) {
          if (part.kind === 'map') {
            this.counted(key, part.entries.length);
            if (!this.stopped) for (const one of part.entries) merged.push(one);
          } else this.fault(keySpan, '<< takes a map, or a list of maps');
        }
      } else if (!isScalar(key)) this.collectionKey(span, keySpan);
      else {
        // Keep numeric keys as written, so that 3.10 does not become 3.1, nor 1e999 Infinity.
        const name = typeof key.value === 'number' && key.source !== undefined ? key.source : String(key.value);
        if (entries.has(name)) this.diagnostics.push(duplicateKey(keySpan));
        const isNumber = typeof key.value === 'number' && /^(?:0|-?[1-9]\d*)$/.test(name);
        entries.set(name, { key: name, keySpan, isNumber: isNumber || undefined, value: this.node(value) });
      }
    }
    for (const e of merged) if (!entries.has(e.key)) entries.set(e.key, e);
    return { kind: 'map', span, entries: [...entries.values()] };
  }

  /**
   * Reports a key that is a list or map. YAML parses the unquoted `a: {{ x }}` as a map whose only key is a map, which
   * is never intended.
   */
  private collectionKey(span: Span, keySpan: Span): void {
    const { text } = this.source;
    const braces = [span, keySpan].find(s => text.startsWith('{{', s.start));
    if (!braces) {
      this.fault(keySpan, 'a key must be a plain value, not a list or a map');
      return;
    }
    const end = text.indexOf('}}', braces.start);
    const whole = { source: this.source, start: braces.start, end: end < 0 ? braces.end : end + 2 };
    this.diagnostics.push(unquoted(whole));
  }

  private fault(span: Span, message: string, hint?: string, doubt?: Doubt): void {
    this.diagnostics.push({ code: 'yaml-syntax', severity: 'error', message, span, doubt, hint });
  }

  private span(from: unknown): Span {
    const range = isMap(from) || isSeq(from) || isScalar(from) || isAlias(from) ? from.range : undefined;
    const start = this.#original(range?.[0] ?? 0);
    // Trim trailing whitespace, because the range of a block collection includes the newline after it.
    const end = Math.max(start, this.#original(range?.[1] ?? 0));
    return { source: this.source, start, end: start + this.source.text.slice(start, end).trimEnd().length };
  }
}
