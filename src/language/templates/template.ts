import type { Outcome } from '../../core/diagnostic.ts';
import { Failure } from '../../core/failure.ts';
import { orUndefined } from '../../core/limits/or-undefined.ts';
import type { Locate, Span } from '../../core/source.ts';
import type { Scope, Template } from '../../core/template.ts';
import { mapFrom, numberFrom, OMIT, unknownIn, type Value, type ValueMap } from '../../core/value.ts';
import { check } from '../analysis/expressions/check.ts';
import { runToCheck } from '../analysis/expressions/checked.ts';
import { testedResults } from '../analysis/expressions/maybe-undefined.ts';
import { Evaluator } from '../runtime/evaluate.ts';
import { type Evaluate, requireDefinedInText } from '../runtime/missing.ts';
import { truthOf } from '../runtime/operators.ts';
import { PartlyDefined, withParts } from '../runtime/partly-defined.ts';
import { FALSE_STRING, spellsFalse } from '../runtime/switches.ts';
import { joinOutput, textOf } from '../runtime/text.ts';
import { tokenizeBraced } from '../syntax/expressions/braced-condition.ts';
import { parseExpression } from '../syntax/expressions/parser.ts';
import { definedWhere, identityOf, type Node, partsWhere } from '../syntax/expressions/syntax.ts';
import { tokenize, withVerbatimStrings } from '../syntax/expressions/tokens.ts';
import {
  anything,
  type Conjunct,
  listOf,
  oneOf,
  stringType,
  stringValuesOf,
  type Type,
  union,
} from '../types/types.ts';
import { withAnsiblesBreaks } from './line-breaks.ts';
import { compileStatements, compileTemplate, segmentsOfValue, withBreaksOf } from './template-text.ts';
import { createTemplate, literalTemplate, render, syntaxErrors, type TypedTemplate } from './typed-template.ts';

export { literalTemplate, type TypedTemplate } from './typed-template.ts';

/** How an expression is used: alone in braces, without braces, as a condition, or embedded in a string. */
type Use = 'value' | 'expression' | 'condition' | 'part of a string';

function expressionTemplate(node: Node, span: Span, locate: Locate, as: Use): TypedTemplate {
  const condition = as === 'condition';
  let evaluate: Evaluate | undefined;
  return createTemplate({
    span,
    definedWhenTrue: definedWhere(node, true),
    asks: condition ? asksOf(node) : undefined,
    render: scope => {
      // Compile lazily, because lint renders few of the expressions it parses.
      evaluate ??= evaluatorOf(node, locate, as);
      return render(evaluate, scope, span);
    },
    check: types => check(node, types, locate, condition),
  });
}

function evaluatorOf(node: Node, locate: Locate, as: Use): Evaluate {
  const evaluator = new Evaluator(locate, compileTemplate);
  if (as === 'condition') return evaluator.condition(node);
  const evaluate = evaluator.value(node);
  if (as === 'expression') return evaluate;
  return scope => {
    const slot = evaluate(scope);
    // A variable that only names another one has the same parts.
    if (as === 'value' && slot instanceof PartlyDefined) throw slot.gap;
    return joinOutput(null, requireDefinedInText(slot));
  };
}

function asksOf(node: Node): readonly string[] {
  const within = definedWhere(node, true).filter(path => path.includes('.'));
  return [...new Set([...testedResults(node), ...within].map(path => path.replace(/\..*/s, '')))];
}

function conjunctsOf(node: Node, text: string): readonly Conjunct[] {
  return partsWhere(node, true).map(part => {
    const written = text.slice(part.start, part.end).replaceAll(/\s+/g, ' ');
    return { identity: identityOf(part), text: part.kind === 'not' ? `not ${written}` : written };
  });
}

function omittedInText(span: Span): Failure {
  return new Failure('evaluation-failed', '`omit` leaves out a whole parameter; within a string it has no meaning', {
    span,
    note: "give the text another value there: default('…')",
  });
}

/** Joins text and expressions. The output is unknown if any part is. */
function mixedTemplate(parts: readonly (string | TypedTemplate)[], span: Span): TypedTemplate {
  const templates = parts.filter(part => typeof part !== 'string');
  const evaluate: Evaluate = scope => {
    let output: Value = null;
    for (const part of parts) {
      const value = typeof part === 'string' ? part : part.render(scope);
      const unknown = unknownIn(value);
      if (unknown) return unknown;
      if (value === OMIT) throw omittedInText(typeof part === 'string' ? span : part.span);
      output = joinOutput(output, value);
    }
    return output;
  };
  return createTemplate({
    span,
    render: scope => render(evaluate, scope, span),
    outline: part => parts.map(one => (typeof one === 'string' ? one : textOf(part(one)))).join(''),
    check: types => {
      const checked = new Map(templates.map(template => [template, template.check(types)]));
      const texts = parts.map(part =>
        typeof part === 'string' ? [part] : stringValuesOf(checked.get(part)?.type ?? anything),
      );
      const isText = parts.some(part => typeof part === 'string') || texts.every(Boolean);
      const whole = runToCheck(isText ? joinedType(texts) : anything, [...checked.values()]);
      // `ansible_{{ interface }}` is the name of a fact.
      const namesFact = parts[0] === 'ansible_';
      return namesFact ? { ...whole, uses: [...whole.uses, { name: 'ansible_facts', span, tolerant: true }] } : whole;
    },
  });
}

/** The maximum number of possible values tracked for a string type. */
const mostTexts = 50;

function joinedType(parts: readonly (readonly string[] | undefined)[]): Type {
  let texts: readonly string[] = [''];
  for (const part of parts) {
    if (!part || texts.length * part.length > mostTexts) return stringType;
    texts = texts.flatMap(before => part.map(after => before + after));
  }
  return oneOf(...texts);
}

/**
 * Compiles a playbook value. A lone `{{ … }}` yields its native value (a string keeps a trailing newline), mixed text
 * and statements yield their output, and plain text is a literal. Unknown filters and tests are reported by the
 * template's check. Never throws.
 */
export function compileText(text: string, locate: Locate): Outcome<TypedTemplate> {
  const compiled = compileSegments(text, locate);
  return compiled.value ? { ...compiled, value: { ...compiled.value, written: text } } : compiled;
}

const RAW = /\{%[-+]?\s*raw\b/;

function compileSegments(text: string, locate: Locate): Outcome<TypedTemplate> {
  const span = locate(0, text.length);
  if (!/\{[{%#]/.test(text)) return { value: literalTemplate(text, span), diagnostics: [] };
  try {
    const segments = segmentsOfValue(text);
    if (RAW.test(text) || segments.some(({ kind }) => kind === 'statement'))
      return { value: compileStatements(text, locate), diagnostics: [] };
    const use = segments.length === 1 ? 'value' : 'part of a string';
    const parts = segments.map(segment =>
      segment.kind === 'text'
        ? segment.text
        : expressionTemplate(parseExpression(segment.tokens), locate(segment.start, segment.end), locate, use),
    );
    if (parts.length === 0) return { value: literalTemplate(null, span), diagnostics: [] };
    if (parts.every(part => typeof part === 'string'))
      return { value: literalTemplate(withBreaksOf(text, parts.join('')), span), diagnostics: [] };
    const [first] = parts;
    const template = use === 'value' && typeof first === 'object' ? first : mixedTemplate(parts, span);
    const whole = text.endsWith('\n') ? withAnsiblesBreaks(template, text) : template;
    return { value: { ...whole, span }, diagnostics: [] };
  } catch (error) {
    return syntaxErrors(error, locate);
  }
}

function compileBare(text: string, locate: Locate, condition: boolean): Outcome<TypedTemplate> {
  const braces = text.indexOf('{{');
  try {
    const tokens = braces < 0 ? tokenize(text, 0).tokens : tokenizeBraced(text);
    // Ansible evaluates a condition in `{% if %}`, and any other bare expression in `{{ }}`.
    const node = parseExpression(condition ? tokens : withVerbatimStrings(tokens));
    const value = expressionTemplate(node, locate(0, text.length), locate, condition ? 'condition' : 'expression');
    const isAllBraced = condition && /^\{\{[^{}]*\}\}$/.test(text.trim());
    const braced = isAllBraced ? bracedCondition(node, value.span, locate) : {};
    return {
      value: condition ? { ...value, ...braced, conjuncts: conjunctsOf(node, text) } : value,
      diagnostics: braces < 0 ? [] : [needlessBraces(locate(braces, braces + 2))],
    };
  } catch (error) {
    return syntaxErrors(error, locate);
  }
}

/** Ansible evaluates what the braces give once more, so `when: "{{ wipe }}"` is false after `-e wipe=false`. */
function bracedCondition(node: Node, span: Span, locate: Locate): Pick<TypedTemplate, 'render' | 'check'> {
  const expression = expressionTemplate(node, span, locate, 'expression');
  return {
    render: scope => {
      const value = expression.render(scope);
      if (typeof value !== 'string') return truthOf(value);
      if (['', 'false', 'False', '0'].includes(value)) return false;
      const refusal = spellsFalse(value) ? FALSE_STRING : isCondition(value, scope) && CONDITION_IN_TEXT;
      if (!refusal) return true;
      throw new Failure('evaluation-failed', refusal.message, { span, note: refusal.hint });
    },
    check: types => check(node, types, locate, 'in braces'),
  };
}

/** Text can come from a host, so quorate never evaluates it. */
const CONDITION_IN_TEXT = {
  message: 'the braces give the text of a condition, which is not evaluated and would count as true',
  hint: 'put the braces into the variable instead, as in `is_ready: "{{ count > 1 }}"`',
};

function isCondition(text: string, scope: Scope): boolean {
  const node = orUndefined(() => parseExpression(tokenize(text, 0).tokens));
  if (node?.kind === 'name') return typeof orUndefined(() => scope.get(node.name)) === 'boolean';
  return node !== undefined && ['compare', 'logic', 'not', 'test', 'filter'].includes(node.kind);
}

const needlessBraces = (span: Span) => ({
  code: 'expression-syntax' as const,
  severity: 'warning' as const,
  variant: 'braces-in-condition' as const,
  message: 'this is an expression already',
  span,
  hint: 'write it without {{ }}',
});

/** Compiles an expression without braces, which renders to its native value. Never throws. */
export function compileExpression(text: string, locate: Locate): Outcome<TypedTemplate> {
  return compileBare(text, locate, false);
}

/**
 * Compiles a condition (`when`, `until`, `changed_when`, `failed_when`, `that`). It is an expression without braces
 * that renders to true, false or Unknown, using Python's truthiness. Never throws.
 */
export function compileCondition(text: string, locate: Locate): Outcome<TypedTemplate> {
  return compileBare(text, locate, true);
}

/** Returns a template's value with each expression replaced by the result of `part`. */
export function replaceExpressions(template: Template, part: (expression: Template) => Value): Value {
  return template.outline ? template.outline(part) : part(template);
}

/** Combines templates into one that renders to a list. */
export function listTemplate(items: readonly TypedTemplate[], span: Span): TypedTemplate {
  return createTemplate({
    span,
    items,
    literal: items.every(item => item.literal),
    render: scope =>
      withParts(
        scope,
        () => items.map(item => item.render(scope)),
        key => (typeof key === 'number' ? items.at(key) : undefined),
      ),
    outline: part => items.map(item => replaceExpressions(item, part)),
    check: types => {
      const checked = items.map(item => item.check(types));
      return runToCheck(listOf(union(...checked.map(({ type }) => type))), checked);
    },
  });
}

/** Combines templates into one that renders to a map. If a key is repeated, the last entry wins. */
export function mapTemplate(
  entries: readonly (readonly [string, TypedTemplate])[],
  span: Span,
  numberKeys?: ReadonlySet<string>,
): TypedTemplate {
  const keyOf = (key: string) => (numberKeys?.has(key) ? numberFrom(key) : key);
  return createTemplate({
    span,
    entries,
    literal: entries.every(([, value]) => value.literal),
    render: scope =>
      withParts(
        scope,
        () => mapFrom(entries.map(([key, value]) => [keyOf(key), value.render(scope)])),
        key => entries.findLast(([name]) => name === textOf(key))?.[1],
      ),
    outline: (part): ValueMap =>
      Object.fromEntries(entries.map(([key, value]) => [key, replaceExpressions(value, part)])),
    check: types => {
      const checked = entries.map(([key, value]) => [key, value.check(types)] as const);
      const properties = new Map(checked.map(([key, { type }]) => [key, { type, optional: false }]));
      return runToCheck(
        { kind: 'map', properties },
        checked.map(([, one]) => one),
      );
    },
  });
}
