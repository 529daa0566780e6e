import { Failure, ValueLost } from '../../../core/failure.ts';
import { unlessFailure } from '../../../core/limits/or-nothing.ts';
import { orUndefined } from '../../../core/limits/or-undefined.ts';
import type { Task } from '../../../core/plan.ts';
import type { Span } from '../../../core/source.ts';
import type { Scope, Template } from '../../../core/template.ts';
import {
  ExactNumber,
  entriesOf,
  isList,
  isMap,
  isSealed,
  type Json,
  LostValue,
  mapFrom,
  UNKNOWN_TEXT,
  Unknown,
  type Value,
  type ValueMap,
} from '../../../core/value.ts';
import { type VariableScope, valuesLayer } from './scope.ts';

/** Converts a value to JSON, which shares its sealed parts. */
export const jsonOf = (value: Value): Json => (isSealed(value) ? (value as Json) : convert(value, jsonOf));

/** Converts a value to JSON that the caller may change. */
export const jsonCopyOf = (value: Value): Json => convert(value, jsonCopyOf);

function convert(value: Value, convertPart: (part: Value) => Json): Json {
  if (value instanceof Unknown) return UNKNOWN_TEXT;
  if (isList(value)) return value.map(convertPart);
  if (value instanceof ExactNumber) return value.toJSON();
  if (isMap(value)) return mapFrom(entriesOf(value).map(([key, inner]) => [key, convertPart(inner)]));
  return value;
}

export const jsonFields = (map: ValueMap): Readonly<Record<string, Json>> =>
  Object.fromEntries(Object.entries(map).map(([name, value]) => [name, jsonOf(value)]));

/** Converts a module's return value to a map. `undefined` fields are left out. */
export function resultMap(returned: unknown): ValueMap {
  const value = fromModule(returned);
  return value !== undefined && isMap(value) ? value : {};
}

function fromModule(returned: unknown): Value | undefined {
  switch (typeof returned) {
    case 'string':
    case 'boolean':
    case 'number':
      return returned;
    case 'object': {
      if (returned === null || returned instanceof ExactNumber) return returned;
      if (Array.isArray(returned)) return returned.map(item => fromModule(item) ?? null);
      const fields: [string, Value][] = [];
      for (const [key, inner] of Object.entries(returned)) {
        const value = fromModule(inner);
        if (value !== undefined) fields.push([key, value]);
      }
      return Object.fromEntries(fields);
    }
    default:
      return undefined;
  }
}

/** Formats a value for labels and messages. */
export function textOf(value: Value): string {
  return typeof value === 'string' || value instanceof ExactNumber ? String(value) : JSON.stringify(jsonOf(value));
}

/** The number in a keyword such as `retries`; `undefined` if it is not set, or unknown in check mode. */
export function numberIfKnown(template: Template | undefined, scope: Scope, keyword: string): number | undefined {
  if (template === undefined) return undefined;
  const rendered = template.render(scope);
  if (rendered === null || rendered instanceof Unknown) return undefined;
  const value = jsonOf(rendered);
  const number = typeof value === 'string' && value.trim() !== '' ? Number(value) : value;
  if (typeof number === 'number' && Number.isFinite(number) && number >= 0) return number;
  throw new Failure('invalid-value', `${keyword} must be a number of at least 0, not ${textOf(value)}`, {
    span: template.span,
  });
}

/** The boolean in a keyword such as `check_mode`; `undefined` if it is not set, or unknown in check mode. */
export function booleanIfKnown(template: Template | undefined, scope: Scope): boolean | undefined {
  if (template === undefined) return undefined;
  const value = template.render(scope);
  return value === null || value instanceof Unknown ? undefined : holds(value, template.span);
}

/** Throws `ValueLost` if any part of a value is lost. */
export function throwIfLost(value: Value): void {
  if (value instanceof LostValue) throw new ValueLost(value);
  if (!isSealed(value) && (isList(value) || isMap(value))) Object.values(value).forEach(throwIfLost);
}

/** The value, or `undefined` if it is unknown. */
export function valueIfKnown<T>(value: T | Unknown): T | undefined {
  return value instanceof Unknown ? undefined : value;
}

/** Returns the variable scope for a task's own conditions, which includes its registered result. */
export function withRegister(task: Task, names: VariableScope, result: ValueMap): VariableScope {
  return task.register === undefined ? names : names.with(valuesLayer('handed', { [task.register]: result }));
}

/**
 * Evaluates whether all conditions are true. One false condition makes the result false, even if another is unknown.
 * Numbers, lists, maps and null have Jinja's truthiness. Strings are rejected, because "false" would count as true
 * (ansible/ansible #15636).
 */
export function allHold(conditions: readonly Template[], scope: Scope): boolean | Unknown {
  const failing = firstFailing(conditions, scope);
  return failing === undefined || (failing instanceof Unknown ? failing : false);
}

/** The first false condition; otherwise the first unknown value; undefined if all conditions are true. */
export function firstFailing(conditions: readonly Template[], scope: Scope): Template | Unknown | undefined {
  let unknown: Unknown | undefined;
  for (const condition of conditions) {
    const value = condition.render(scope);
    if (value instanceof Unknown) unknown ??= value;
    else if (!holds(value, condition.span)) return condition;
  }
  return unknown;
}

function holds(value: Value, span: Span): boolean {
  if (typeof value === 'string') {
    throw new Failure('type-mismatch', `the condition is a string (${JSON.stringify(value)}), not true or false`, {
      span,
      note: 'compare it with a value, or add `| bool` or `| length > 0`',
    });
  }
  if (isList(value)) return value.length > 0;
  if (isMap(value)) return Object.keys(value).length > 0;
  return Boolean(value);
}

/** True only if the condition evaluates to true without an error. */
export function isSurelyTrue(condition: Template | undefined, names: VariableScope): boolean {
  return condition !== undefined && orUndefined(() => allHold([condition], names)) === true;
}

/** The task's own `diff`, if it is set. A value that cannot be determined hides the content, which may be secret. */
export function taskDiffSetting({ diff }: Task, names: VariableScope): boolean | undefined {
  return diff === undefined || orUndefined(() => diff.render(names)) === null ? undefined : isSurelyTrue(diff, names);
}

/** Like `allHold`, but undefined if the conditions are unknown or cannot be evaluated. */
export function allHoldIfKnown(conditions: readonly Template[], scope: Scope): boolean | undefined {
  return valueIfKnown(unlessFailure(() => allHold(conditions, scope)));
}
