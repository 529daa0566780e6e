import { parseExpression } from '../parser.ts';
import type { Node, Word } from '../syntax.ts';
import { ExpressionSyntaxError } from '../syntax-error.ts';
import type { Token } from '../tokens.ts';
import { BODY, type MacroParameter } from './syntax.ts';

/** The reserved words that cannot be used as variable names. */
const reserved = new Set('and or not in is if else true false none True False None loop'.split(' '));

const isOperator = (token: Token | undefined, text: string): boolean =>
  token?.kind === 'operator' && token.text === text;
const isWord = (token: Token | undefined, text: string): boolean => token?.kind === 'name' && token.text === text;

/** Slices the tokens and appends an end token at the position of `to`. */
function part(tokens: readonly Token[], from: number, to: number): readonly Token[] {
  const next = tokens[to] ?? tokens.at(-1);
  const start = next?.start ?? 0;
  return [...tokens.slice(from, to), { kind: 'end', text: next?.text ?? '', start, end: next?.end ?? start }];
}

/** Returns the index of the next matching token outside brackets, or of the end token. */
function next(tokens: readonly Token[], from: number, wanted: (token: Token) => boolean): number {
  let depth = 0;
  for (let at = from; at < tokens.length - 1; at += 1) {
    const token = tokens[at];
    if (!token) break;
    if (depth === 0 && wanted(token)) return at;
    if (token.kind !== 'operator') continue;
    if ('([{'.includes(token.text)) depth += 1;
    if (')]}'.includes(token.text)) depth -= 1;
  }
  return tokens.length - 1;
}

/** Splits tokens at top-level commas, allowing a trailing comma. */
function parts(tokens: readonly Token[]): readonly (readonly Token[])[] {
  const found: (readonly Token[])[] = [];
  for (let at = 0; at < tokens.length - 1;) {
    const comma = next(tokens, at, token => isOperator(token, ','));
    found.push(part(tokens, at, comma));
    at = comma + 1;
  }
  return found;
}

export function problemAt(tokens: readonly Token[], at: number, message: string, hint?: string): ExpressionSyntaxError {
  const token = tokens[at] ?? tokens.at(-1);
  return new ExpressionSyntaxError(message, token?.start ?? 0, token?.end ?? 0, hint);
}

/** Reads the token at `at` as an assignable name. Throws if it is missing or reserved. */
export function wordAt(tokens: readonly Token[], at: number, what: string): Word {
  const token = tokens[at];
  if (token?.kind !== 'name') throw problemAt(tokens, at, `${what} is missing`);
  if (reserved.has(token.text)) {
    // Jinja reserves the constants, but lets a variable have the name of an operator.
    const doubt = /^(?:true|false|none)$/i.test(token.text) ? undefined : 'unsupported';
    throw new ExpressionSyntaxError(`\`${token.text}\` cannot be set`, token.start, token.end, undefined, doubt);
  }
  return { text: token.text, start: token.start, end: token.end };
}

/** Parses assignment targets: `a`, `a, b` or `(a, b)`. */
function targets(tokens: readonly Token[], what: string): readonly Word[] {
  const bracketed = isOperator(tokens[0], '(') && isOperator(tokens[tokens.length - 2], ')');
  const inner = bracketed ? part(tokens, 1, tokens.length - 2) : tokens;
  const found = parts(inner).map(one => {
    if (one.length > 2) throw problemAt(one, 1, `\`${one[1]?.text ?? ''}\` is not expected here`);
    return wordAt(one, 0, what);
  });
  if (found.length === 0) throw problemAt(tokens, 0, `${what} is missing`);
  return found;
}

/** Parses the arguments of `for`, such as `host, port in pairs if port`. */
export function parseForArguments(tokens: readonly Token[]): {
  readonly targets: readonly Word[];
  readonly over: Node;
  readonly filter: Node | undefined;
  readonly recursive: boolean;
} {
  const into = next(tokens, 0, token => isWord(token, 'in'));
  if (into >= tokens.length - 1)
    throw problemAt(tokens, into, '`in` and what to go through are missing', '{% for item in list %}');
  const recursive = isWord(tokens[tokens.length - 2], 'recursive') && tokens.length - 2 > into + 1;
  const last = tokens.length - (recursive ? 2 : 1);
  const condition = Math.min(
    last,
    next(tokens, into + 1, token => isWord(token, 'if')),
  );
  const filter = condition < last ? parseExpression(part(tokens, condition + 1, last)) : undefined;
  return {
    targets: targets(part(tokens, 0, into), 'the name of the item'),
    over: parseExpression(part(tokens, into + 1, condition)),
    filter,
    recursive,
  };
}

export type SetArguments =
  | { readonly kind: 'value'; readonly targets: readonly Word[]; readonly value: Node; readonly namespace: boolean }
  | { readonly kind: 'member'; readonly of: Word; readonly member: Word; readonly value: Node }
  | { readonly kind: 'block'; readonly target: Word; readonly filtered: Node };

/**
 * Parses the arguments of `set`, such as `a = 1`, `a, b = pair` and `ns.a = 1`, or the block forms `text` and `text |
 * upper`.
 */
export function parseSetArguments(tokens: readonly Token[]): SetArguments {
  const equals = next(tokens, 0, token => isOperator(token, '='));
  if (equals >= tokens.length - 1) {
    const target = wordAt(tokens, 0, 'the name to set');
    if (tokens.length > 2 && !isOperator(tokens[1], '|')) throw problemAt(tokens, 1, '`=` is missing');
    return { kind: 'block', target, filtered: parseFilterArguments(part(tokens, 1, tokens.length - 1), true) };
  }
  const value = parseExpression(part(tokens, equals + 1, tokens.length - 1));
  if (isOperator(tokens[1], '.') && equals === 3) {
    return {
      kind: 'member',
      of: wordAt(tokens, 0, 'the name to set'),
      member: wordAt(tokens, 2, 'the name to set'),
      value,
    };
  }
  const names = targets(part(tokens, 0, equals), 'the name to set');
  const namespace = names.length === 1 && value.kind === 'call' && value.name.text === 'namespace';
  return {
    kind: 'value',
    targets: names,
    // A namespace is represented as a map that only `set` can change.
    value: namespace ? { ...value, name: { ...value.name, text: 'dict' } } : value,
    namespace,
  };
}

/**
 * Parses a filter chain such as `| upper | trim` that applies to a block's rendered text. The first `|` may be absent.
 */
export function parseFilterArguments(tokens: readonly Token[], barred: boolean): Node {
  const start = tokens[0]?.start ?? 0;
  const body: Token = { kind: 'name', text: BODY, start, end: start };
  const bar: readonly Token[] = barred ? [] : [{ kind: 'operator', text: '|', start, end: start }];
  return parseExpression([body, ...bar, ...tokens]);
}

/** Parses the arguments of `call`, such as `box('title')`, or `(user) box('title')` if the body takes arguments. */
export function parseCallArguments(tokens: readonly Token[]): {
  readonly parameters: readonly MacroParameter[];
  readonly call: Node;
} {
  const closing = isOperator(tokens[0], '(') ? next(tokens, 1, token => isOperator(token, ')')) : -1;
  const call = parseExpression(part(tokens, closing + 1, tokens.length - 1));
  if (call.kind !== 'call' && call.kind !== 'method')
    throw problemAt(tokens, closing + 1, '`call` wants the call of a macro', '{% call box() %}');
  return { parameters: closing < 0 ? [] : parametersIn(part(tokens, 1, closing)), call };
}

/** Parses the signature after `macro`, such as `line(name, port=2379)`. */
export function parseMacroArguments(tokens: readonly Token[]): {
  readonly name: Word;
  readonly parameters: readonly MacroParameter[];
} {
  const name = wordAt(tokens, 0, 'the name of the macro');
  const last = tokens.length - 2;
  if (!isOperator(tokens[1], '(') || !isOperator(tokens[last], ')')) {
    throw problemAt(tokens, 1, 'the parameters of the macro stand in parentheses', `{% macro ${name.text}() %}`);
  }
  const parameters = parametersIn(part(tokens, 2, last));
  const twice = parameters.find((p, i) => parameters.some((q, j) => j < i && q.name.text === p.name.text));
  if (twice) {
    throw new ExpressionSyntaxError(
      `the parameter \`${twice.name.text}\` stands there twice`,
      twice.name.start,
      twice.name.end,
    );
  }
  return { name, parameters };
}

function parametersIn(tokens: readonly Token[]): readonly MacroParameter[] {
  return parts(tokens).map(one => {
    const parameter = wordAt(one, 0, 'the name of a parameter');
    if (one.length === 2) return { name: parameter, default: undefined };
    if (!isOperator(one[1], '=')) throw problemAt(one, 1, `\`${one[1]?.text ?? ''}\` is not expected here`);
    return { name: parameter, default: parseExpression(part(one, 2, one.length - 1)) };
  });
}

/**
 * Parses the arguments of `import` or `from`, such as `'x.j2' as x` or `'x.j2' import a, b as c`. A name without `as`
 * is imported unchanged.
 */
export function parseImportArguments(
  tokens: readonly Token[],
  statement: 'import' | 'from',
): { readonly template: Node; readonly as: string | undefined; readonly names: ReadonlyMap<string, string> } {
  const context = next(tokens, 0, token => isWord(token, 'with') || isWord(token, 'without'));
  const all = part(tokens, 0, context);
  const word = statement === 'import' ? 'as' : 'import';
  const at = next(all, 0, token => isWord(token, word));
  if (at >= all.length - 1) throw problemAt(all, at, `\`${word}\` and a name are missing`);
  const template = parseExpression(part(all, 0, at));
  if (statement === 'import') return { template, as: wordAt(all, at + 1, 'a name').text, names: new Map() };
  const names = parts(part(all, at + 1, all.length - 1)).map((one): [string, string] => {
    const { text } = wordAt(one, 0, 'a name');
    return [text, isWord(one[1], 'as') ? wordAt(one, 2, 'a name').text : text];
  });
  return { template, as: undefined, names: new Map(names) };
}

/** Parses the arguments of `include`, such as `'x.j2' ignore missing`. */
export function parseIncludeArguments(tokens: readonly Token[]): {
  readonly template: Node;
  readonly ignoresMissing: boolean;
} {
  const context = next(tokens, 0, token => isWord(token, 'with') || isWord(token, 'without'));
  const ignore = next(tokens, 0, token => isWord(token, 'ignore'));
  return { template: parseExpression(part(tokens, 0, Math.min(context, ignore))), ignoresMissing: ignore < context };
}

/** Parses the assignments after `with`, such as `a = 1, b = 2`. */
export function parseWithArguments(tokens: readonly Token[]): readonly { readonly name: Word; readonly value: Node }[] {
  return parts(tokens).map(one => {
    const name = wordAt(one, 0, 'the name to set');
    if (!isOperator(one[1], '=')) throw problemAt(one, 1, '`=` and a value are missing');
    return { name, value: parseExpression(part(one, 2, one.length - 1)) };
  });
}
