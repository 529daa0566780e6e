// Parses the part of the shell's language that the in-memory hosts understand: lists, pipes, quotes, `$(…)` and `{a,b}`.

/** A piece of a word. Text has one alternative, and braces have several. */
export type WordPart =
  | { readonly kind: 'text'; readonly alternatives: readonly string[] }
  | { readonly kind: 'substitution'; readonly line: CommandLine; readonly isQuoted: boolean };

export type Word = readonly WordPart[];

export interface Pipeline {
  readonly commands: readonly (readonly Word[])[];
  /** The operator that precedes this pipeline. */
  readonly after: '&&' | '||' | ';';
}

export type CommandLine = readonly Pipeline[];

const BLANKS = /(?:[ \t]|\\\n)*(?:#[^\n]*)?/y;
const BLANK_LINES = /(?:\s|\\\n|#[^\n]*)*/y;
const KEYWORD = /(?:if|for|while|until|case|function|!)(?=\s|$)/y;
/** Brackets are accepted only in a range of nodes such as `node00[1-3]`, which matches no file. */
const PLAIN_TEXT = /(?<=^|[\s,])[a-z][\w-]*\[[\d,-]+\](?=[\s,]|$)|[^\s'"\\;&|<>$`(){}*?[~]/y;

/** Returns undefined if the line needs a real shell, as redirections, variables, globs and loops do. */
export function parseLine(text: string): CommandLine | undefined {
  const parser = new Parser(text);
  const line = parser.line();
  return parser.isAtEnd ? line : undefined;
}

const textPart = (text: string): WordPart => ({ kind: 'text', alternatives: [text] });

/** Each method returns undefined for input that it does not understand. */
class Parser {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  get isAtEnd(): boolean {
    return this.#at === this.#text.length;
  }

  line(): CommandLine | undefined {
    const pipelines: Pipeline[] = [];
    let after: Pipeline['after'] = ';';
    for (;;) {
      this.#take(BLANK_LINES);
      if (this.isAtEnd || this.#text[this.#at] === ')') return after === ';' ? pipelines : undefined;
      const commands = this.#pipeline();
      if (!commands) return undefined;
      pipelines.push({ commands, after });
      const operator = this.#take(/&&|\|\||;|\n/y);
      if (operator === undefined) return pipelines;
      after = operator === '&&' || operator === '||' ? operator : ';';
    }
  }

  #pipeline(): Pipeline['commands'] | undefined {
    const commands: (readonly Word[])[] = [];
    do {
      const command = this.#command();
      if (!command) return undefined;
      commands.push(command);
    } while (this.#take(/\|(?!\|)/y));
    return commands;
  }

  #command(): readonly Word[] | undefined {
    this.#take(BLANK_LINES);
    if (this.#take(KEYWORD)) return undefined;
    const words: Word[] = [];
    while (this.#take(/(?=[;&|)\n]|$)/y) === undefined) {
      const word = this.#word();
      if (!word) return undefined;
      words.push(word);
      this.#take(BLANKS);
    }
    return words.length > 0 ? words : undefined;
  }

  #word(): Word | undefined {
    const parts: WordPart[] = [];
    while (this.#take(/(?=[ \t;&|)\n]|\\\n|$)/y) === undefined) {
      const more = this.#take(/"/y) ? this.#doubleQuoted() : this.#unquotedPart();
      if (!more) return undefined;
      parts.push(...more);
    }
    return parts;
  }

  #unquotedPart(): Word | undefined {
    const text = this.#take(PLAIN_TEXT) ?? this.#take(/'[^']*'/y)?.slice(1, -1) ?? this.#take(/\\./y)?.slice(1);
    if (text !== undefined) return [textPart(text)];
    const braces = this.#take(/\{[\w./-]*(?:,[\w./-]*)+\}/y);
    if (braces !== undefined) return [{ kind: 'text', alternatives: braces.slice(1, -1).split(',') }];
    return this.#substitution(false);
  }

  #doubleQuoted(): Word | undefined {
    const parts: WordPart[] = [];
    while (!this.#take(/"/y)) {
      const text = this.#take(/\\[$`"\\]/y)?.slice(1) ?? this.#take(/[^"$`\\]+|\\(?!\n)/y);
      const more = text === undefined ? this.#substitution(true) : [textPart(text)];
      if (!more) return undefined;
      parts.push(...more);
    }
    return parts;
  }

  #substitution(isQuoted: boolean): Word | undefined {
    const line = this.#take(/\$\((?!\()/y) ? this.line() : undefined;
    return line && this.#take(/\)/y) ? [{ kind: 'substitution', line, isQuoted }] : undefined;
  }

  /** Consumes and returns the text that the pattern matches at the present position. */
  #take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text)?.[0];
    this.#at += found?.length ?? 0;
    return found;
  }
}
