import { parseAnsibleBoolean } from '../../core/ansible/connection-vars.ts';
import { memoizeByObject } from '../../core/cache/memoize.ts';
import { type Outcome, type Variant, withDoubt } from '../../core/diagnostic.ts';
import { sourceText } from '../../core/source.ts';
import { type Machine, type Scope, scopeWithin } from '../../core/template.ts';
import { ExactNumber } from '../../core/value.ts';
import { floatOf } from '../runtime/numbers.ts';
import {
  compileCondition,
  compileText,
  listTemplate,
  literalTemplate,
  mapTemplate,
  type TypedTemplate,
} from '../templates/template.ts';
import { invalidTemplate } from '../templates/typed-template.ts';
import { holdsExpression, type Located, type MapNode, type Node, type ScalarNode, textsIn } from './document.ts';
import { Findings } from './findings.ts';
import { checkIdentifier } from './identifiers.ts';
import { vaultedValueDiagnostic } from './vault.ts';

/** The context of a parser, which collects its diagnostics. */
export type Parser = Findings & {
  /** The machine that lookups read from. Without one, they find nothing. */
  readonly machine?: Machine | undefined;
};

/** A parser with findings of its own. */
export class SeparateParser extends Findings {
  readonly machine: Machine | undefined;

  constructor(machine: Machine | undefined) {
    super();
    this.machine = machine;
  }
}

/** Maps variable names to the templates of their values. */
export type Vars = ReadonlyMap<string, TypedTemplate>;

const words: ReadonlyMap<string, boolean> = new Map(
  Object.entries({ yes: true, on: true, true: true, no: false, off: false, false: false }),
);

/** Returns the boolean that a word such as `no` stands for, in whichever case. */
export const meaningOfWord = (word: string): boolean | undefined => words.get(word.toLowerCase());

/** Converts a word such as `no` to a boolean, and warns that YAML 1.2 reads such words as strings. */
export function parseBooleanWord(parser: Parser, node: Node): boolean | undefined {
  const written = node.kind === 'scalar' ? (node.word ?? node.value) : undefined;
  if (typeof written !== 'string') return undefined;
  const meant = meaningOfWord(written);
  // In `force=false`, the word is a string although it is written as a boolean is.
  if (meant === undefined || sourceText(node.span) === `${meant}`) return meant;
  const isBlock = node.span.source.text.startsWith('|', node.span.start);
  parser.warning('boolean-string', node.span, `\`${written}\` is a string in YAML 1.2, taken for ${meant} here`, {
    hint: `write ${meant}`,
    isMinor: written.toLowerCase() === `${meant}`,
    fix: isBlock ? undefined : { span: node.span, replacement: `${meant}` },
  });
  return meant;
}

/** Reports compile errors and returns the template, or a placeholder of any type if it is invalid. */
export function templateOrPlaceholder(parser: Parser, node: Node, outcome: Outcome<TypedTemplate>): TypedTemplate {
  parser.report(...outcome.diagnostics);
  const template = outcome.value ?? invalidTemplate(node.span);
  return node.kind === 'scalar' && mayLookUp(String(node.value)) ? bindMachine(parser, template) : template;
}

/** True if a string may contain a call to a lookup. */
export const mayLookUp = (text: string): boolean => /\b(?:lookup|query|q)\s*\(/.test(text);

/** Wraps a template so that its lookups can access the local machine. */
export function bindMachine({ machine }: Parser, template: TypedTemplate): TypedTemplate {
  if (!machine) return template;
  const onMachine = (scope: Scope): Scope => ({ ...scopeWithin(scope, name => scope.get(name)), machine });
  return { ...template, render: scope => template.render(scope.overridesMachine ? scope : onMachine(scope)) };
}

/** Parses a vault value, which is decrypted on use. The password is checked now if decryption is available. */
function parseVaulted(parser: Parser, node: ScalarNode): TypedTemplate {
  const text = String(node.value).trim();
  if (parser.machine && parser.machine.openVault(text) === undefined) parser.report(vaultedValueDiagnostic(node.span));
  const literal = text.replaceAll(/\s+/g, '\n').replaceAll("'", '');
  return bindMachine(
    parser,
    templateOrPlaceholder(
      parser,
      node,
      compileText(`{{ lookup('vaulted', '${literal}') }}`, () => node.span),
    ),
  );
}

function exactTemplate({ value, exact, span }: ScalarNode): TypedTemplate {
  if (exact === 'integer') return literalTemplate(new ExactNumber(String(value)), span);
  const number = exact === 'float' ? floatOf(Number(value)) : new ExactNumber(`0${value}`);
  return { ...literalTemplate(value, span), render: () => number };
}

/** Compiles a scalar to a template. A string may contain expressions. */
export function parseScalar(parser: Parser, node: ScalarNode): TypedTemplate {
  if (node.isVaulted) return parseVaulted(parser, node);
  if (node.exact) return exactTemplate(node);
  return typeof node.value === 'string' && !node.isUnsafe
    ? templateOrPlaceholder(parser, node, compileScalar(node))
    : literalTemplate(node.value, node.span);
}

const compileScalar = memoizeByObject(({ value, locate }: ScalarNode) => compileText(String(value), locate));

export const numberKeysOf = ({ entries }: MapNode): ReadonlySet<string> =>
  new Set(entries.flatMap(({ key, isNumber }) => (isNumber ? key : [])));

/** Compiles any YAML value to a template. Expressions may appear at any depth. */
export function parseTemplate(parser: Parser, node: Node): TypedTemplate {
  switch (node.kind) {
    case 'list':
      return listTemplate(
        node.items.map(item => parseTemplate(parser, item)),
        node.span,
      );
    case 'map':
      return mapTemplate(
        node.entries.map(({ key, value }) => [key, parseTemplate(parser, value)]),
        node.span,
        numberKeysOf(node),
      );
    case 'scalar':
      return parseScalar(parser, node);
  }
}

/**
 * Where a map of variables is written, which decides how its keys are checked:
 * - `keyword`: under `vars`. Ansible validates these names too.
 * - `file`: in a file of variables. Ansible accepts any name there.
 * - `named-file`: in a file that becomes the value of one variable. Its keys are not names, so any key is valid.
 */
export type VarsPlace = 'keyword' | 'file' | 'named-file';

export function parseVars(parser: Parser, node: Node, what: string, place: VarsPlace = 'keyword'): Vars {
  const vars = new Map<string, TypedTemplate>();
  if (node.kind === 'list' && node.items.every(({ kind }) => kind === 'map')) {
    const message = `${what} is a list of maps, which new versions of Ansible refuse`;
    if (node.items.length > 0) parser.warning('invalid-value', node.span, message, { hint: 'write one map' });
    return new Map(node.items.flatMap(item => [...parseVars(parser, item, what, place)]));
  }
  for (const { key, keySpan, value } of parseMap(parser, node, what, 'a map of names and values')?.entries ?? []) {
    const isValid = place === 'named-file' || checkIdentifier(parser, key, keySpan, place === 'file');
    if (isValid) vars.set(key, parseTemplate(parser, value));
  }
  return vars;
}

/** Parses one condition, or a list of conditions that must all be true. Each is an expression without braces. */
export function parseConditions(parser: Parser, node: Node, what: string): readonly TypedTemplate[] {
  if (node.kind === 'list') return node.items.flatMap(item => parseConditions(parser, item, what));
  const word = parseBooleanWord(parser, node);
  if (word !== undefined) return [literalTemplate(word, node.span)];
  if (node.kind === 'scalar' && (typeof node.value === 'boolean' || node.value === 0 || node.value === 1))
    return [literalTemplate(Boolean(node.value), node.span)];
  if (node.kind === 'scalar' && typeof node.value === 'string') {
    return [templateOrPlaceholder(parser, node, compileCondition(node.value, node.locate))];
  }
  if (node.kind === 'map') reportMapAsCondition(parser, node, what);
  // Ansible accepts any number as a truth value and skips an empty item.
  else parser.unusable(node, what, CONDITIONS, true);
  return [];
}

const CONDITIONS = 'an expression, a boolean, or a list of these';

export function reportMapAsCondition(findings: Findings, node: Node, what: string): void {
  findings.invalid(
    node,
    what,
    CONDITIONS,
    'YAML reads a line with `: ` as a map; put the whole condition in quotes, or below `>-`',
  );
}

/** Parses a string that may contain expressions. */
export function parseLabel(parser: Parser, node: Node, what: string): TypedTemplate | undefined {
  if (node.kind === 'scalar' && typeof node.value === 'string') {
    if (what !== '`name`') return parseScalar(parser, node);
    // If Ansible cannot evaluate a task's name, it displays the name as written.
    const found = new SeparateParser(parser.machine);
    const name = parseScalar(found, node);
    parser.report(...found.diagnostics.map(finding => withDoubt(finding, 'unsupported')));
    return name;
  }
  if (node.kind === 'scalar' && node.value !== null) return literalTemplate(String(node.value), node.span);
  // Ansible converts a list or map to a string.
  parser.unusable(node, what, 'a string', what === '`name`');
  return undefined;
}

export function parseText(parser: Parser, node: Node, what: string): Located<string> | undefined {
  if (node.kind === 'scalar' && typeof node.value === 'string' && node.value !== '') {
    return { value: node.value, span: node.span };
  }
  parser.invalid(node, what, 'a string');
  return undefined;
}

export function parseIdentifier(parser: Parser, node: Node, what: string): Located<string> | undefined {
  const name = parseText(parser, node, what);
  return name && checkIdentifier(parser, name.value, name.span, what !== '`register`' && holdsExpression(node))
    ? name
    : undefined;
}

export function parseBoolean(parser: Parser, node: Node, what: string): Located<boolean> | undefined {
  const value =
    parseBooleanWord(parser, node) ?? (node.kind === 'scalar' ? parseAnsibleBoolean(node.value) : undefined);
  if (value !== undefined) return { value, span: node.span };
  parser.unusable(node, what, 'true or false', holdsExpression(node));
  return undefined;
}

/** Parses a boolean, or a `{{ … }}` expression that yields one. */
export function parseSwitch(parser: Parser, node: Node, what: string): TypedTemplate | undefined {
  if (holdsExpression(node)) return parseTemplate(parser, node);
  const boolean = parseBoolean(parser, node, what);
  return boolean && literalTemplate(boolean.value, boolean.span);
}

/** Parses a non-negative integer, or an expression that yields one. */
export function parseCount(parser: Parser, node: Node, what: string): TypedTemplate | undefined {
  return parseNumber(parser, node, what, { wanted: 'a whole number from 0 on', isValid: Number.isInteger });
}

/** Parses a non-negative number, such as a duration in seconds, or an expression that yields one. */
export function parseAmount(parser: Parser, node: Node, what: string): TypedTemplate | undefined {
  return parseNumber(parser, node, what, { wanted: 'a number from 0 on', isValid: () => true });
}

function parseNumber(
  parser: Parser,
  node: Node,
  what: string,
  { wanted, isValid }: { readonly wanted: string; readonly isValid: (value: number) => boolean },
): TypedTemplate | undefined {
  if (holdsExpression(node)) return parseTemplate(parser, node);
  const written = node.kind === 'scalar' ? node.value : undefined;
  // As in Ansible, a number can be quoted.
  const value = typeof written === 'string' && /^\d+(?:\.\d+)?$/.test(written) ? Number(written) : written;
  if (typeof value === 'number' && value >= 0 && isValid(value)) return literalTemplate(value, node.span);
  parser.invalid(node, what, `${wanted}, or an expression for one`);
  return undefined;
}

/** Parses names given as a list or as a comma-separated string. */
export function parseNames(parser: Parser, node: Node, what: string): readonly string[] {
  return (node.kind === 'list' ? node.items : [node]).flatMap(item => {
    if (item.kind === 'scalar' && item.value !== null && !holdsExpression(item)) {
      return String(item.value)
        .split(',')
        .flatMap(name => name.trim() || []);
    }
    parser.invalid(item, what, 'a name or a list of names, without expressions');
    return [];
  });
}

/** Parses a string or a list of strings, keeping the source location of each. */
export function parseTexts(parser: Parser, node: Node, what: string): readonly Located<string>[] {
  const texts = textsIn(node);
  if (!texts)
    parser.unusable(node, what, 'a name or a list of names, without expressions', textsIn(node, true) !== undefined);
  return texts ?? [];
}

/** Parses a map, treating null as empty. */
export function parseMap(parser: Parser, node: Node, what: string, wanted: string): MapNode | undefined {
  if (node.kind === 'map') return node;
  if (node.kind === 'scalar' && node.value === null) return { kind: 'map', span: node.span, entries: [] };
  parser.invalid(node, what, wanted);
  return undefined;
}

/** Parses a list, treating null as empty. */
export function parseList(
  parser: Parser,
  node: Node,
  what: string,
  wanted: string,
  variant?: Variant,
): readonly Node[] {
  if (node.kind === 'list') return node.items;
  if (node.kind === 'scalar' && node.value === null) return [];
  parser.invalid(node, what, wanted, node.kind === 'map' ? 'begin each item with "- "' : undefined, variant);
  return [];
}
