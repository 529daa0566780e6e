// This file is long because it holds a single recursive-descent parser whose functions call each other.
import { decodeEscapes, isDynamic, isHarmlessVariable } from './shell-words.ts';

/**
 * One command of a shell script, with quotes removed. Variables that the script itself sets are replaced by their
 * values.
 */
export interface SimpleCommand {
  readonly words: readonly string[];
  /** The command's working directory, if it is known. */
  readonly folder?: string;
  /** The files to which the command's output is redirected. */
  readonly writes: readonly string[];
  /** The input from a here-document or a here-string. */
  readonly input?: string;
  /** The previous command in the pipeline, whose output this command reads. */
  readonly pipedFrom?: SimpleCommand;
}

export interface Script {
  /** The commands in source order. A command substitution (`$(…)`) comes before the command that contains it. */
  readonly commands: readonly SimpleCommand[];
  /** False if something could not be parsed, such as a function, `case` or an unclosed quote. */
  readonly understood: boolean;
}

/**
 * The nesting limit for substitutions, which is deeper than people write. Anything beyond it is read as plain words.
 */
const MAX_DEPTH = 10;

/** The length limit for a variable's value. Without it, a variable that refers to itself could keep growing. */
const MAX_VALUE_LENGTH = 200;

const OPERATOR = /&>>|<<<|<<-|;;|&&|\|\||\|&|&>|<<|>>|>&|<&|>\||<>|[;&|\n()<>]/y;
const REDIRECTION = /^(&?>>?|<<?<?-?|[<>]&|>\||<>)$/;
const WRITES = /^(&?>>?|>&|>\||<>)$/;
/** Shell keywords for control flow and grouping. The next word begins a command. */
const KEYWORDS = new Set('if then else elif fi do done while until { } ! time coproc'.split(' '));

/** Parses a shell script as far as possible without running it. It never throws, and takes linear time. */
export function readScript(
  text: string,
  {
    variables = {},
    folder,
  }: { readonly variables?: Readonly<Record<string, string>>; readonly folder?: string | undefined } = {},
): Script {
  return new Reader(text, { variables: new Map(Object.entries(variables)), folder, depth: 0 }).read();
}

interface ReaderContext {
  readonly variables: Map<string, string>;
  readonly folder: string | undefined;
  readonly depth: number;
}

/** A command that is still being parsed. Its here-document is read only after the command has ended. */
interface Draft extends SimpleCommand {
  readonly words: string[];
  readonly writes: string[];
  input?: string;
}

interface HereDocument {
  readonly of: Draft;
  readonly end: string;
  readonly indented: boolean;
}

class Reader {
  readonly #text: string;
  readonly #variables: Map<string, string>;
  readonly #depth: number;
  #folder: string | undefined;
  #at = 0;
  #commands: SimpleCommand[] = [];
  #understood = true;
  #documents: HereDocument[] = [];

  constructor(text: string, { variables, folder, depth }: ReaderContext) {
    this.#text = text;
    this.#variables = variables;
    this.#folder = folder;
    this.#depth = depth;
  }

  read(): Script {
    if (this.#depth > MAX_DEPTH) this.#giveUp(0);
    while (this.#at < this.#text.length) {
      this.#list(0);
      // Any text that is left starts with an unmatched `)`, from a `case` pattern or a syntax error.
      if (this.#at < this.#text.length) this.#understood = false;
      this.#at += 1;
    }
    return { commands: this.#commands, understood: this.#understood };
  }

  /** Parses commands up to the end of the script or a closing `)`. */
  #list(depth: number): void {
    let draft: Draft = { words: [], writes: [] };
    const end = (piped: boolean): void => {
      const ended = this.#finish(draft);
      draft = { words: [], writes: [], ...(piped && ended ? { pipedFrom: ended } : {}) };
    };
    while (this.#at < this.#text.length) {
      this.#skipBlanks();
      const operator = this.#operator();
      if (operator === undefined) {
        const start = this.#at;
        const words = this.#word();
        const written = this.#text.slice(start, this.#at);
        if (draft.words.length === 0 && this.#isKeyword(written)) continue;
        draft.words.push(...words, ...(written === '[[' ? this.#test() : []));
      } else if (operator === ')') {
        this.#at -= 1;
        break;
      } else if (operator === '(') {
        // A `(` after a word starts a function definition, which this parser does not support.
        if (draft.words.length > 0 || depth + this.#depth > MAX_DEPTH) this.#understood = false;
        end(false);
        if (depth + this.#depth > MAX_DEPTH) continue;
        const folder = this.#folder;
        this.#list(depth + 1);
        this.#folder = folder;
        this.#at += 1;
      } else if (REDIRECTION.test(operator)) this.#redirect(operator, draft);
      else {
        end(operator === '|' || operator === '|&');
        if (operator === '\n') this.#readDocuments();
      }
    }
    end(false);
  }

  /** Reads the words after `[[`, where operators are comparisons. */
  #test(): readonly string[] {
    const words: string[] = [];
    while (this.#at < this.#text.length && words.at(-1) !== ']]') {
      this.#skipBlanks();
      const operator = this.#operator();
      words.push(...(operator === undefined ? this.#word() : [operator]));
    }
    return words;
  }

  #isKeyword(word: string): boolean {
    if (word === 'case' || word === 'function' || word === 'select') this.#understood = false;
    return KEYWORDS.has(word);
  }

  #finish(draft: Draft): SimpleCommand | undefined {
    const { words, writes, pipedFrom } = draft;
    if (words[0] === 'for') {
      this.#set(words[1] ?? '', words.slice(3));
      return undefined;
    }
    for (const word of words) {
      const [, name, value = ''] = /^(\w+)=([\s\S]*)$/.exec(word) ?? [];
      if (name !== undefined) this.#set(name, [value]);
      else if (!/^(export|readonly|local|declare)$/.test(word)) break;
    }
    if (words.length === 0 && writes.length === 0) return pipedFrom;
    const command = Object.assign(draft, this.#folder === undefined ? {} : { folder: this.#folder });
    this.#commands.push(command);
    if (words[0] === 'cd' || words[0] === 'pushd') this.#folder = this.#folderAfter(words[1] ?? '~');
    return command;
  }

  #folderAfter(target: string): string | undefined {
    if (isDynamic(target) || /^[-~]/.test(target)) return undefined;
    if (target.startsWith('/')) return target;
    return this.#folder === undefined ? undefined : `${this.#folder}/${target}`;
  }

  /**
   * Records an assignment. Control flow is not tracked, so a variable stands for all the values that were ever assigned
   * to it.
   */
  #set(name: string, values: readonly string[]): void {
    if (!isHarmlessVariable(name)) this.#understood = false;
    const before = this.#variables.get(name);
    const all = [...new Set([...(before === undefined ? [] : [before]), ...values])];
    const value = all.length === 1 ? all.join() : `{${all.join(',')}}`;
    if (value.length <= MAX_VALUE_LENGTH) this.#variables.set(name, value);
    else this.#variables.delete(name);
  }

  #redirect(operator: string, draft: Draft): void {
    // In `2>`, the file descriptor is part of the redirection, not an argument.
    const before = this.#text[this.#at - operator.length - 1] ?? '';
    if (/\d/.test(before) && /^\d$/.test(draft.words.at(-1) ?? '')) draft.words.pop();
    this.#skipBlanks();
    const target = this.#word().join(' ');
    if (operator === '<<' || operator === '<<-')
      this.#documents.push({ of: draft, end: target, indented: operator === '<<-' });
    else if (operator === '<<<') draft.input = target;
    else if (WRITES.test(operator) && !(operator === '>&' && /^(\d+|-)$/.test(target))) draft.writes.push(target);
  }

  /** Reads the bodies of the here-documents that were opened on the previous line. */
  #readDocuments(): void {
    for (const { of, end, indented } of this.#documents.splice(0)) {
      const lines: string[] = [];
      while (this.#at < this.#text.length) {
        const newline = this.#text.indexOf('\n', this.#at);
        const line = this.#text.slice(this.#at, newline < 0 ? undefined : newline);
        this.#at = newline < 0 ? this.#text.length : newline + 1;
        if ((indented ? line.replace(/^\t+/, '') : line) === end) break;
        lines.push(line);
      }
      of.input = lines.join('\n');
      // Command substitutions inside a here-document run too.
      if (/\$\(|`/.test(of.input)) this.#within(`: "${of.input.replaceAll('"', '')}"`);
    }
  }

  #skipBlanks(): void {
    for (;;) {
      const blanks = matchAt(/(?:[ \t\r]|\\\n)+|#[^\n]*/y, this.#text, this.#at);
      if (blanks === '') return;
      this.#at += blanks.length;
    }
  }

  #operator(): string | undefined {
    // The process substitutions `<(…)` and `>(…)` are words, not redirections.
    if (/^[<>]\($/.test(this.#text.slice(this.#at, this.#at + 2))) return undefined;
    const found = matchAt(OPERATOR, this.#text, this.#at);
    this.#at += found.length;
    return found === '' ? undefined : found;
  }

  /** Reads one word. An unquoted variable can expand it into several. */
  #word(): readonly string[] {
    const words = [''];
    const add = (text: string): void => {
      words.push(`${words.pop() ?? ''}${text}`);
    };
    while (this.#at < this.#text.length) {
      const plain = matchAt(
        /(?:[^ \t\r\n;&|<>()'"\\$`\u{E000}]|\u{E000}[^\u{E001}]{0,999}\u{E001})+/uy,
        this.#text,
        this.#at,
      );
      this.#at += plain.length;
      add(plain);
      const next = this.#text[this.#at] ?? '';
      if (next === "'") add(this.#upTo("'"));
      else if (next === '"') {
        this.#at += 1;
        add(this.#doubleQuoted());
      } else if (next === '\\') {
        const escaped = this.#text[this.#at + 1] ?? '';
        add(escaped === '\n' ? '' : escaped);
        this.#at += 2;
      } else if (next === '$' || next === '`') {
        const value = this.#expansion();
        const [first = '', ...rest] = /^[$`]/.test(value) ? [value] : value.split(/\s+/);
        add(first);
        words.push(...rest);
      } else if (/[<>]/.test(next) && this.#text[this.#at + 1] === '(') {
        this.#at += 1;
        add(`${next}${this.#substitution()}`);
      } else if (next === '\u{E000}') {
        this.#at += 1;
        add(next);
      } else break;
    }
    return words;
  }

  /** Reads the text up to the next `quote`. */
  #upTo(quote: string): string {
    const end = this.#text.indexOf(quote, this.#at + 1);
    if (end < 0) return this.#giveUp(this.#at + 1);
    const inside = this.#text.slice(this.#at + 1, end);
    this.#at = end + 1;
    return inside;
  }

  #doubleQuoted(): string {
    const from = this.#at;
    const found: string[] = [];
    while (this.#at < this.#text.length) {
      const plain = matchAt(/[^"\\$`]+/y, this.#text, this.#at);
      this.#at += plain.length;
      found.push(plain);
      const next = this.#text[this.#at];
      if (next === '"') {
        this.#at += 1;
        return found.join('');
      }
      if (next === '\\') {
        const escaped = this.#text[this.#at + 1] ?? '';
        const unescaped = escaped === '\n' ? '' : `\\${escaped}`;
        found.push(/[$`"\\]/.test(escaped) ? escaped : unescaped);
        this.#at += 2;
      } else if (next !== undefined) found.push(this.#expansion());
    }
    return this.#giveUp(from);
  }

  /** Reads a variable or a substitution. Returns its value if the script sets it, or else its source text. */
  #expansion(): string {
    if (this.#text[this.#at] === '`') {
      const script = this.#upTo('`').replace(/\\([\\$`])/g, '$1');
      this.#within(script);
      return `\`${script}\``;
    }
    const known = matchAt(
      /\$(?:\(\([^`$()]*\)\)|'(?:[^'\\]|\\[\s\S])*'|\w+|[@*#?$!-]|\{[^{}]*\})/y,
      this.#text,
      this.#at,
    );
    this.#at += known.length;
    if (known.startsWith("$'")) return decodeEscapes(known.slice(2, -1));
    if (known.startsWith('${')) return this.#parameter(known);
    if (known !== '') return this.#variables.get(known.slice(1)) ?? known;
    this.#at += 1;
    if (this.#text[this.#at] === '(') return `$${this.#substitution()}`;
    if (this.#text[this.#at] === '{') this.#understood = false;
    return '$';
  }

  /** Expands `${name}`, with an optional default. Other modifiers are not evaluated. */
  #parameter(written: string): string {
    const inside = written.slice(2, -1);
    if (/`|\$\(/.test(inside)) this.#within(`: "${inside}"`);
    const [, name = '', otherwise] = /^(\w+)(?::?[-=]([\s\S]*))?$/.exec(inside) ?? [];
    if (/^\w+:?=/.test(inside) && !isHarmlessVariable(name)) this.#understood = false;
    return this.#variables.get(name) ?? otherwise ?? written;
  }

  /** Parses the commands of a substitution. `#at` must point at the opening parenthesis. */
  #substitution(): string {
    const from = this.#at;
    this.#at += 1;
    if (this.#depth > MAX_DEPTH) return this.#giveUp(this.#at);
    const inner = this.#inner(this.#text);
    inner.#at = this.#at;
    inner.#list(0);
    this.#take(inner);
    this.#at = inner.#at + 1;
    if (inner.#at >= this.#text.length) this.#understood = false;
    return this.#text.slice(from, this.#at);
  }

  /** Parses the commands of an embedded script. */
  #within(script: string): void {
    const inner = this.#inner(script);
    inner.read();
    this.#take(inner);
  }

  #inner(text: string): Reader {
    return new Reader(text, { variables: this.#variables, folder: this.#folder, depth: this.#depth + 1 });
  }

  #take(inner: Reader): void {
    this.#commands.push(...inner.#commands);
    this.#understood &&= inner.#understood;
  }

  /**
   * Gives up parsing and reads the rest of the script as plain words, so that an unclosed quote cannot hide a command.
   */
  #giveUp(from: number): string {
    this.#understood = false;
    const rest = this.#text.slice(from);
    this.#at = this.#text.length;
    for (const part of rest.split(/[;&|()\n`]+/)) {
      const words = part
        .replace(/["'\\$]/g, ' ')
        .split(/\s+/)
        .filter(Boolean);
      if (words.length > 0) this.#commands.push({ words, writes: [] });
    }
    return rest;
  }
}

/** Returns the match of a sticky regular expression at an offset, or an empty string. */
function matchAt(pattern: RegExp, text: string, at: number): string {
  pattern.lastIndex = at;
  return pattern.exec(text)?.[0] ?? '';
}
