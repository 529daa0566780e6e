import type { Locate } from '../../../../core/source.ts';
import { parseExpression } from '../parser.ts';
import type { Node } from '../syntax.ts';
import { ExpressionSyntaxError } from '../syntax-error.ts';
import type { Token } from '../tokens.ts';
import {
  parseCallArguments,
  parseFilterArguments,
  parseForArguments,
  parseImportArguments,
  parseIncludeArguments,
  parseMacroArguments,
  parseSetArguments,
  parseWithArguments,
  problemAt,
  wordAt,
} from './parse-arguments.ts';
import type { Segment } from './segments.ts';
import type { Body, IfStatement, MacroStatement, ParsedTemplate, Statement, TemplateLoader } from './syntax.ts';

/** A generous nesting limit that prevents stack overflow. */
const deepest = 50;

/** Statements of extensions that Ansible does not load, and what to write instead. */
const elsewhere: Readonly<Record<string, string>> = {
  autoescape: 'nothing is escaped here: leave it out',
  trans: 'write the text itself',
  debug: 'show it with the module `debug`',
};
const known = [
  'if',
  'for',
  'set',
  'macro',
  'call',
  'filter',
  'with',
  'include',
  'import',
  'from',
  'block',
  'raw',
  'do',
];

/** Reads the statements of a template. Throws `ExpressionSyntaxError`. */
export function parseStatements(segments: readonly Segment[], locate: Locate, load: TemplateLoader): ParsedTemplate {
  const reader = new Reader(segments, load);
  const body = reader.whole();
  const { macros, imported, extended } = reader;
  const names = segments.flatMap(segmentTokens).filter(({ kind }) => kind === 'name');
  return { body, macros, imported, extended, words: new Set(names.map(({ text }) => text)), locate };
}

/** The keyword that ended a block, and the tokens after it. */
interface End {
  readonly word: string;
  readonly tokens: readonly Token[];
}

class Reader {
  readonly macros = new Map<string, MacroStatement>();
  readonly imported = new Map<string, { readonly template: ParsedTemplate; readonly name: string }>();
  extended: ParsedTemplate | undefined;
  readonly #segments: readonly Segment[];
  readonly #load: TemplateLoader;
  readonly #namespaces = new Set<string>();
  #at = 0;
  #depth = 0;
  #loops = 0;

  constructor(segments: readonly Segment[], load: TemplateLoader) {
    this.#segments = segments;
    this.#load = load;
  }

  whole(): Body {
    return this.#body([], undefined).body;
  }

  /** Parses statements up to one of the `ends` keywords. `opened` is the enclosing statement. */
  #body(ends: readonly string[], opened: Segment | undefined): { readonly body: Body; readonly end: End } {
    this.#depth += 1;
    const body: Statement[] = [];
    for (;;) {
      const segment = this.#segments[this.#at];
      this.#at += 1;
      if (!segment) {
        if (!opened) break;
        throw neverEnded(opened, ends.at(-1) ?? '');
      }
      if (segment.kind === 'text') body.push(segment);
      else if (segment.kind === 'output') body.push({ kind: 'output', of: parseExpression(segment.tokens) });
      else {
        const [first] = segment.tokens;
        const word = first?.kind === 'name' ? first.text : '';
        const tokens = withoutColon(word, segment.tokens.slice(1));
        if (ends.includes(word)) {
          this.#depth -= 1;
          if (tokens.length > 1 && word !== 'elif' && word !== 'endblock')
            throw problemAt(tokens, 0, `\`${word}\` stands alone`);
          return { body, end: { word, tokens } };
        }
        if (this.#depth > deepest)
          throw problemAt(segment.tokens, 0, `the template is nested more than ${deepest} deep`);
        const statement = this.#statement(word, tokens, segment, ends);
        if (statement) body.push(statement);
      }
    }
    return { body, end: { word: '', tokens: [] } };
  }

  #statement(word: string, tokens: readonly Token[], segment: Segment, ends: readonly string[]): Statement | undefined {
    switch (word) {
      case 'if':
        return this.#if(tokens, segment);
      case 'for': {
        const head = parseForArguments(tokens);
        this.#loops += 1;
        const { body, end } = this.#body(['else', 'endfor'], segment);
        this.#loops -= 1;
        const otherwise = end.word === 'else' ? this.#body(['endfor'], segment).body : [];
        return { kind: 'for', ...head, body, otherwise };
      }
      case 'set':
        return this.#set(tokens, segment);
      case 'macro':
        return this.#macro(tokens, segment);
      case 'filter': {
        const filtered = parseFilterArguments(tokens, false);
        return { kind: 'filter', filtered, body: this.#body(['endfilter'], segment).body };
      }
      case 'with': {
        const bindings = parseWithArguments(tokens);
        return { kind: 'with', bindings, body: this.#body(['endwith'], segment).body };
      }
      case 'do':
        return { kind: 'do', value: parseExpression(tokens) };
      case 'break':
      case 'continue':
        if (this.#loops === 0) throw problemAt(segmentTokens(segment), 0, `\`${word}\` stands in no loop`);
        return { kind: word };
      case 'call': {
        const head = parseCallArguments(tokens);
        return { kind: 'call', ...head, body: this.#body(['endcall'], segment).body };
      }
      case 'block': {
        const name = wordAt(tokens, 0, 'the name of the block').text;
        return { kind: 'block', name, body: this.#body(['endblock'], segment).body };
      }
      case 'include': {
        const { template: name, ignoresMissing } = parseIncludeArguments(tokens);
        if (name.kind !== 'literal')
          return { kind: 'include-named', name, load: file => this.#load.computed(file, ignoresMissing) };
        const found = this.#load.named(name, ignoresMissing);
        return found && { kind: 'include', template: found };
      }
      case 'extends':
        this.extended = this.#load.named(parseExpression(tokens));
        return undefined;
      case 'import':
      case 'from':
        return this.#import(tokens, word);
      default:
        throw this.#unknown(word, segment, ends);
    }
  }

  #import(tokens: readonly Token[], word: 'import' | 'from'): Statement | undefined {
    const { template: named, as, names } = parseImportArguments(tokens, word);
    const template = this.#load.named(named);
    if (!template) return undefined;
    for (const name of [...template.imported.keys(), ...template.macros.keys()]) {
      const called = as === undefined ? names.get(name) : `${as}.${name}`;
      if (called !== undefined) this.imported.set(called, { template, name });
    }
    return { kind: 'import', template, as, names };
  }

  #if(tokens: readonly Token[], segment: Segment): IfStatement {
    const branches: { condition: Node; body: Body }[] = [];
    let condition = parseExpression(tokens);
    for (;;) {
      const { body, end } = this.#body(['elif', 'else', 'endif'], segment);
      branches.push({ condition, body });
      if (end.word === 'elif') {
        condition = parseExpression(end.tokens);
        continue;
      }
      const otherwise = end.word === 'else' ? this.#body(['endif'], segment).body : [];
      return { kind: 'if', branches, otherwise };
    }
  }

  #set(tokens: readonly Token[], segment: Segment): Statement {
    const head = parseSetArguments(tokens);
    switch (head.kind) {
      case 'value':
        if (head.namespace) for (const { text } of head.targets) this.#namespaces.add(text);
        return { kind: 'set', targets: head.targets, value: head.value };
      case 'member': {
        const { of, member, value } = head;
        if (this.#namespaces.has(of.text)) return { kind: 'set-member', of, member, value };
        const hint = `{% set ${of.text} = namespace(${member.text}=…) %} makes something of which a part can be set`;
        throw new ExpressionSyntaxError(
          `a part of \`${of.text}\` cannot be set`,
          of.start,
          member.end,
          hint,
          'unsupported',
        );
      }
      case 'block': {
        const { target, filtered } = head;
        return { kind: 'set-block', target, filtered, body: this.#body(['endset'], segment).body };
      }
    }
  }

  #macro(tokens: readonly Token[], segment: Segment): MacroStatement {
    const { name, parameters } = parseMacroArguments(tokens);
    const { body } = this.#body(['endmacro'], segment);
    const macro: MacroStatement = { kind: 'macro', name, parameters, body };
    this.macros.set(name.text, macro);
    return macro;
  }

  #unknown(word: string, segment: Segment, ends: readonly string[]): ExpressionSyntaxError {
    const tokens = segmentTokens(segment);
    if (word === '') return problemAt(tokens, 0, 'the word that a statement begins with is missing');
    const closing = ends.at(-1);
    if (/^(end|elif$|else$)/.test(word)) {
      const hint = closing === undefined ? undefined : `here {% ${closing} %} is waited for`;
      return problemAt(tokens, 0, `\`${word}\` ends nothing that was begun`, hint);
    }
    const hint = Object.hasOwn(elsewhere, word) ? elsewhere[word] : `there are ${known.join(', ')}`;
    return problemAt(tokens, 0, `there is no statement \`${word}\``, hint);
  }
}

const OPEN_A_BODY: readonly string[] = ['if', 'elif', 'else', 'for', 'macro', 'call', 'filter', 'block'];

/**
 * Removes the optional Python-style colon that Jinja allows before a body. It is the second to last token, because the
 * last one is the end marker.
 */
function withoutColon(word: string, tokens: readonly Token[]): readonly Token[] {
  const last = tokens.at(-2);
  const hasColon = last?.text === ':' && last.kind !== 'string';
  return hasColon && OPEN_A_BODY.includes(word) ? tokens.toSpliced(-2, 1) : tokens;
}

const segmentTokens = (segment: Segment): readonly Token[] => (segment.kind === 'text' ? [] : segment.tokens);

function neverEnded(opened: Segment, by: string): ExpressionSyntaxError {
  const [start, end] = opened.kind === 'text' ? [0, 0] : [opened.start, opened.end];
  const word = by.replace(/^end/, '');
  return new ExpressionSyntaxError(`\`${word}\` is never ended`, start, end, `end it with {% ${by} %}`);
}
