import { isList, isMap, OTHER_FIELDS, Unknown, type Value, type ValueMap } from '../../core/value.ts';
import { didYouMean } from '../hints/did-you-mean.ts';
import { Missing, type Slot } from './missing.ts';
import { isNumber, plainFloat } from './numbers.ts';
import { OperandError } from './operand-error.ts';
import { readDateText } from './python/date-format.ts';
import { readDurationText } from './python/duration.ts';
import { charactersOf, kindOf } from './text.ts';

/**
 * Reads a map property, list item or character, counting negative indexes from the end. Returns undefined if absent.
 * Inherited properties and methods are never found.
 */
export function lookUp(value: Value, key: Value): Value | undefined {
  if (value instanceof Unknown) return value;
  if (key instanceof Unknown) return key;
  if (isMap(value)) {
    // Numeric keys, as in `1: a` or `{1: 'a'}`, are stored as strings.
    const name = isNumber(key) ? String(Object.hasOwn(value, String(key)) ? key : plainFloat(key)) : key;
    if (typeof name === 'string' && Object.hasOwn(value, name)) return value[name];
    const other = value[OTHER_FIELDS];
    // The status of a task is never lost.
    return other instanceof Unknown && name !== 'skipped' && name !== 'unreachable' ? other : undefined;
  }
  const index = typeof key === 'string' && /^\d+$/.test(key) ? Number(key) : key;
  if (typeof value === 'string' && typeof index === 'string') {
    const duration = readDurationText(value);
    return duration === undefined ? partOfDate(value, index) : lookUp(duration, index);
  }
  if (typeof index !== 'number' || !Number.isInteger(index)) return undefined;
  if (isList(value)) return value.at(index);
  return typeof value === 'string' ? charactersOf(value).at(index) : undefined;
}

const DATE_PARTS = ['year', 'month', 'day', 'hour', 'minute', 'second', 'microsecond'] as const;

/** Reads a Python `datetime` attribute from a date, which is represented as a string. */
function partOfDate(text: string, name: string): number | undefined {
  const part = DATE_PARTS.find(one => one === name);
  return part && readDateText(text)?.[part];
}

/** Returns Ansible's error message for a task that uses an undefined variable. */
export const undefinedMessage = (why: string): string =>
  `The task includes an option with an undefined variable. The error was: ${why}`;

/** Builds the error that explains why `lookUp` found nothing. `written` is the source text of the expression. */
export function whyMissing(value: Value, key: Value, written?: string): OperandError {
  const { message, hint } = explainMissing(value, key);
  let object = 'str object';
  if (isMap(value)) object = 'dict object';
  else if (isList(value)) object = 'list object';
  else if (value === null) object = 'None';
  const why = typeof key === 'number' ? `${object} has no element ${key}` : `'${object}' has no attribute '${key}'`;
  return new OperandError(message, hint, undefinedMessage(written === undefined ? why : `{{ ${written} }}: ${why}`));
}

function explainMissing(value: Value, key: Value): OperandError {
  if (typeof key !== 'string' && typeof key !== 'number')
    return new OperandError(`a key or an index must be a string or a number, not ${kindOf(key)}`);
  const shown = `\`${key}\``;
  if (isMap(value)) {
    const ended = howItEnded(value);
    if (ended)
      return new OperandError(`the task that registered this ${ended}, so its result has no ${shown}`, testFirst);
    const hint = typeof key === 'string' ? (didYouMean(key, Object.keys(value)) ?? methodHint(key)) : undefined;
    return new OperandError(`the map has no ${shown}`, hint);
  }
  if (value === null) return new OperandError(`the value is none, so it has no ${shown}`);
  if ((isList(value) || typeof value === 'string') && typeof key === 'number') {
    const size = isList(value) ? `${value.length} items` : `${value.length} characters`;
    return new OperandError(`there is no item ${key}: ${kindOf(value)} of ${size}`);
  }
  const looksLikeJson = typeof value === 'string' && /^\s*\{/.test(value);
  return new OperandError(`${kindOf(value)} has no attribute ${shown}`, looksLikeJson ? PARSE_IT : undefined);
}

/** Supplies false for a missing `skipped` field. As in Ansible, only a skipped task's result has it. */
export function impliedValue(value: Value, key: Value): Value | undefined {
  return key === 'skipped' && isMap(value) && typeof value.changed === 'boolean' ? false : undefined;
}

export const PARSE_IT = 'if the text is JSON or YAML, parse it first with `| from_json` or `| from_yaml`';
const testFirst = 'ask for it first (`is not skipped`, `is succeeded`), or write `| default(…)`';

/** Describes why a result lacks most of its fields: the task was skipped or failed. */
function howItEnded({ changed, failed, skipped, message }: ValueMap): string | undefined {
  if (typeof changed !== 'boolean' || typeof message !== 'string') return undefined;
  if (skipped === true) return 'was skipped';
  return failed === true ? `failed (${message})` : undefined;
}

function methodHint(key: string): string | undefined {
  return key === 'items' || key === 'keys' || key === 'values' ? `write .${key}() to call it` : undefined;
}

/** Follows a dotted path such as `member.urls.0`, as `map(attribute=…)` takes it. */
export function followPath(value: Value, path: Value): Slot {
  const keys: readonly Value[] = typeof path === 'string' ? path.split('.') : [path];
  let at = value;
  for (const key of keys) {
    const found = lookUp(at, key);
    if (found === undefined) {
      const holder = at;
      return new Missing(() => whyMissing(holder, key), { instead: impliedValue(holder, key) });
    }
    at = found;
  }
  return at;
}

/**
 * Slices a list or string like Python's `value[from:to:step]`, including omitted and negative bounds. Throws `OperandError`.
 */
export function slice(value: Value, from: Value, to: Value, step: Value): Value {
  if (typeof value !== 'string' && !isList(value)) {
    throw new OperandError(`only a list or a string has parts, not ${kindOf(value)}`);
  }
  const items: readonly Value[] = typeof value === 'string' ? charactersOf(value) : value;
  const by = bound(step) ?? 1;
  if (by === 0) throw new OperandError('the step of a slice cannot be zero');
  const first = by > 0 ? 0 : -1;
  const last = by > 0 ? items.length : items.length - 1;
  const clamp = (at: number) => Math.min(Math.max(at < 0 ? at + items.length : at, first), last);
  const start = bound(from);
  const stop = bound(to);
  const defaultBegin = by > 0 ? 0 : last;
  const begin = start === undefined ? defaultBegin : clamp(start);
  const defaultEnd = by > 0 ? items.length : -1;
  const end = stop === undefined ? defaultEnd : clamp(stop);
  const picked: Value[] = [];
  for (let i = begin; by > 0 ? i < end : i > end; i += by) picked.push(items[i] ?? null);
  return typeof value === 'string' ? picked.join('') : picked;
}

function bound(value: Value): number | undefined {
  if (value === null) return undefined;
  if (typeof value === 'number' && Number.isInteger(value)) return value;
  throw new OperandError(`the bounds of a slice are whole numbers, not ${kindOf(value)}`);
}
