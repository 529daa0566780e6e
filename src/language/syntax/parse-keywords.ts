import type { Hint } from '../../core/diagnostic.ts';
import { risks } from '../../core/risk-names.ts';
import { certainCorrection, nearMiss, suggest } from '../hints/did-you-mean.ts';
import { invalidTemplate, literalTemplate, type TypedTemplate } from '../templates/typed-template.ts';
import { holdsExpression, type Located, type MapNode, type Node, textsIn } from './document.ts';
import { parseEnvironment } from './environment.ts';
import { becomeMethods, connectionTypes, hostOrders, type Keywords, type Shape, strategies } from './keywords.ts';
import {
  type Parser,
  parseAmount,
  parseBoolean,
  parseConditions,
  parseCount,
  parseIdentifier,
  parseLabel,
  parseNames,
  parseSwitch,
  parseTemplate,
  parseText,
  parseTexts,
  parseVars,
} from './parse-values.ts';
import { withoutPrefix } from './prefix.ts';
import { parseSerial } from './serial.ts';

/** Leaves a value unparsed, because it has its own parser or depends on context such as the module. */
const asWritten = (_parser: Parser, node: Node): Node => node;

/** The parser for each shape of keyword value. The argument `what` names the keyword in messages. */
const parsers = {
  apply: asWritten,
  args: asWritten,
  'become-method': parseBecomeMethod,
  boolean: parseBoolean,
  'boolean-or-expression': parseSwitch,
  'cautious-boolean': (parser: Parser, node: Node, what: string) =>
    holdsExpression(node) ? { value: true, span: node.span } : parseBoolean(parser, node, what),
  conditions: parseConditions,
  connection: parseConnection,
  count: parseCount,
  environment: parseEnvironment,
  handlers: asWritten,
  hosts: parseTemplate,
  identifier: parseIdentifier,
  'identifier-or-expression': (parser: Parser, node: Node, what: string) =>
    holdsExpression(node) ? parseTemplate(parser, node) : parseIdentifier(parser, node, what),
  include: asWritten,
  included: asWritten,
  'included-role': asWritten,
  label: parseLabel,
  loop: parseLoop,
  'loop-control': asWritten,
  meta: asWritten,
  'module-defaults': asWritten,
  order: parseOrder,
  notify: parseNotify,
  params: asWritten,
  percentage: parseAmount,
  risks: parseRisks,
  role: asWritten,
  roles: asWritten,
  seconds: parseAmount,
  serial: parseSerial,
  steps: asWritten,
  strategy: parseStrategy,
  tags: parseTags,
  template: parseTemplate,
  text: parseText,
  texts: parseTexts,
  topics: parseTopics,
  vars: parseVars,
  'vars-files': asWritten,
  'vars-prompt': asWritten,
} satisfies Record<Shape, (parser: Parser, node: Node, what: string) => unknown>;

type ValueOf<S extends Shape> = NonNullable<ReturnType<(typeof parsers)[S]>>;

/** The values of keywords, by name. A value that is invalid is reported and left out. */
export type Values<K extends Keywords> = { readonly [Name in keyof K]?: ValueOf<K[Name]['shape']> };

/** A YAML map, such as a play, block or task, with the parsed values of its keywords. */
export interface KeywordMap<K extends Keywords> {
  readonly map: MapNode;
  readonly values: Values<K>;
}

/** Parses the values of those keys that are keywords. */
export function parseKeywords<K extends Keywords>(parser: Parser, map: MapNode, keywords: K): KeywordMap<K> {
  const values = map.entries.flatMap(({ key, value }) => {
    const keyword = Object.hasOwn(keywords, key) ? keywords[key] : undefined;
    if (keyword && hasNoEffect(parser, key, value, keyword.shape)) return [];
    const parsed = keyword && parsers[keyword.shape](parser, value, `\`${key}\``);
    return parsed === undefined ? [] : [[key, parsed] as const];
  });
  return { map, values: Object.fromEntries(values) as Values<K> };
}

/** The keyword shapes for which an empty value counts as omitted, as in Ansible. */
const mayBeEmpty: ReadonlySet<Shape> = new Set([
  'label',
  'identifier',
  'identifier-or-expression',
  'boolean',
  'boolean-or-expression',
  'cautious-boolean',
  'conditions',
  'environment',
  'count',
  'seconds',
  'notify',
  'loop',
  'texts',
]);

/** The keywords for which Ansible fails on an empty value. */
const needsValue = ['failed_when', 'delay', 'async'];

/** Warns and returns true if a keyword has no value, for example because its lines are commented out. */
function hasNoEffect(parser: Parser, key: string, value: Node, shape: Shape): boolean {
  if (value.kind !== 'scalar' || value.value !== null || !mayBeEmpty.has(shape) || needsValue.includes(key))
    return false;
  parser.warning('invalid-value', value.span, `\`${key}\` has no value, so it has no effect`, { hint: 'remove it' });
  return true;
}

/** The handlers that a task notifies. Names with expressions are only known when it runs. */
interface Notified {
  readonly names: readonly Located<string>[];
  readonly late: readonly TypedTemplate[];
}

function parseNotify(parser: Parser, node: Node, what: string): Notified {
  const items = node.kind === 'list' ? node.items : [node];
  const [late, known] = [items.filter(holdsExpression), items.filter(item => !holdsExpression(item))];
  return {
    names: known.flatMap(item => parseTexts(parser, item, what)),
    late: late.map(item => parseTemplate(parser, item)),
  };
}

/** Parses a handler's `listen` topics. As in Ansible, expressions in a topic are not evaluated. */
function parseTopics(parser: Parser, node: Node, what: string): readonly Located<string>[] {
  for (const item of node.kind === 'list' ? node.items : [node]) {
    if (!holdsExpression(item)) continue;
    const message = `${what} has no expressions: only a \`notify\` with the same braces as text would match`;
    parser.warning('invalid-value', item.span, message, { hint: 'write the topic out' });
  }
  const topics = textsIn(node, true);
  if (!topics) parser.invalid(node, what, 'a name or a list of names');
  return topics ?? [];
}

/** Parses `allow`. An unknown name is not an error, because it accepts nothing. */
function parseRisks(parser: Parser, node: Node, what: string): readonly string[] {
  const names = parseNames(parser, node, what);
  const warn = (name: string, why: string, hint: Hint): void => {
    const item = node.kind === 'list' ? node.items.find(one => one.kind === 'scalar' && one.value === name) : node;
    parser.warning('invalid-value', (item ?? node).span, `\`${name}\` ${why}`, { hint });
  };
  for (const name of names.filter(one => !Object.hasOwn(risks, one))) {
    const hint = nearMiss(name, Object.keys(risks)) ?? 'to list the risks: quorate doc risks';
    warn(name, `is not a risk, so it has no effect in ${what}`, hint);
  }
  if (names.includes('voter-down') && !names.includes('voters-down'))
    warn('voter-down', 'does not accept the usual refusal while a voter is down', suggest('voters-down'));
  return names;
}

/** Parses tags. One with an expression is kept unevaluated, so it cannot be selected. */
function parseTags(parser: Parser, node: Node, what: string): readonly string[] {
  const items = node.kind === 'list' ? node.items : [node];
  return items.flatMap(item =>
    holdsExpression(item) && item.kind === 'scalar' ? [String(item.value)] : parseNames(parser, item, what),
  );
}

function parseOrder(parser: Parser, node: Node, what: string): TypedTemplate | undefined {
  if (holdsExpression(node)) return parseTemplate(parser, node);
  if (node.kind === 'scalar' && node.value === 'shuffle') {
    const message = `${what} is that of the inventory: after \`shuffle\`, a resume could not continue in the same order`;
    parser.warning('invalid-value', node.span, message, { hint: 'remove it' });
    return undefined;
  }
  const order = hostOrders.find(one => node.kind === 'scalar' && node.value === one);
  if (!order) parser.invalid(node, what, `one of ${hostOrders.join(', ')}`);
  return order && literalTemplate(order, node.span);
}

function parseStrategy(parser: Parser, node: Node, what: string): TypedTemplate | undefined {
  if (holdsExpression(node)) return parseTemplate(parser, node);
  const name = node.kind === 'scalar' ? withoutPrefix(String(node.value)) : '';
  // Ansible's `debug` strategy runs tasks in the same order as `linear`.
  if (name === 'debug') return literalTemplate('linear', node.span);
  if (strategies.includes(name)) return literalTemplate(name, node.span);
  parser.unusable(node, what, `one of ${strategies.join(', ')}`, mayBePlugin(name, strategies));
  return undefined;
}

/**
 * True if an unknown strategy or connection may be an Ansible plugin. Only a misspelling of a known name is certainly
 * wrong.
 */
const mayBePlugin = (name: string, known: readonly string[]): boolean =>
  name !== '' && certainCorrection(name, known) === undefined;

/** Parses a connection type. Ansible's `smart` and `paramiko` are treated as ssh. */
function parseConnection(parser: Parser, node: Node, what: string): (typeof connectionTypes)[number] | undefined {
  const name = node.kind === 'scalar' ? withoutPrefix(String(node.value)) : '';
  if (['smart', 'paramiko', 'paramiko_ssh'].includes(name)) return 'ssh';
  const known = connectionTypes.find(type => type === name);
  if (!known) parser.unusable(node, what, `one of ${connectionTypes.join(', ')}`, mayBePlugin(name, connectionTypes));
  return known;
}

function parseBecomeMethod(parser: Parser, node: Node, what: string): undefined {
  if (holdsExpression(node) || (node.kind === 'scalar' && becomeMethods.includes(withoutPrefix(String(node.value)))))
    return;
  const hint = 'allow the login user to use sudo without a password';
  parser.warning('invalid-value', node.span, `${what} has no effect: users are always changed with \`sudo\``, {
    hint,
    variant: 'idle-become-method',
  });
}

function parseLoop(parser: Parser, node: Node, what: string): TypedTemplate {
  if (node.kind === 'list' || holdsExpression(node)) return parseTemplate(parser, node);
  if (node.kind === 'map') parser.invalid(node, what, 'a list', 'for a map, use `| dict2items`');
  else parser.invalid(node, what, 'a list, or an expression for one', 'write "{{ name }}", or a list');
  return invalidTemplate(node.span);
}
