import { ExactNumber, entriesOf, isList, isMap, Unknown, type Value } from '../../core/value.ts';
import { OperandError } from './operand-error.ts';
import { durationNotation, durationText, isDuration } from './python/duration.ts';

/** The maximum length of a printed list or map. A shared value is printed once per reference. */
const longestNotation = 20_000_000;

/**
 * Converts a value for interpolation into a string, as Ansible does: `True`, `['a', 'b']`, and an empty string for
 * none.
 */
export function textOf(value: Value): string {
  if (typeof value === 'string') return value;
  if (isDuration(value)) return durationText(value);
  return value === null ? '' : notation(value, { left: longestNotation });
}

/**
 * Joins two pieces of a template's output. As in Ansible, none is no output, and a piece that stays alone keeps its
 * type. Anything else becomes text, which is never parsed.
 */
export function joinOutput(before: Value, after: Value): Value {
  if (before === null) return isDuration(after) ? durationText(after) : after;
  return after === null ? before : textOf(before) + textOf(after);
}

/** Converts a value like Python's `str()`, so null becomes `None`. Filters and operators use this form. */
export function pythonText(value: Value): string {
  return value === null ? 'None' : textOf(value);
}

/** Formats a value like Python's `repr`. `room` tracks the remaining character budget. */
function notation(value: Value, room: { left: number }): string {
  room.left -= typeof value === 'string' ? value.length : 1;
  if (room.left < 0) throw new OperandError(`the string becomes longer than ${longestNotation} characters`);
  if (value === null) return 'None';
  if (value === true) return 'True';
  if (value === false) return 'False';
  if (typeof value === 'number') return numberText(value);
  if (value instanceof ExactNumber) return String(value);
  if (typeof value === 'string') return quotedText(value);
  if (isList(value)) return `[${value.map(item => notation(item, room)).join(', ')}]`;
  if (!isMap(value)) return '?';
  if (isDuration(value)) return durationNotation(value);
  return `{${entriesOf(value)
    .map(([key, v]) => `${notation(key, room)}: ${notation(v, room)}`)
    .join(', ')}}`;
}

/** Formats a number as Python does, which uses a two-digit exponent for values below 1e-4. */
export function numberText(value: number): string {
  if (Number.isNaN(value)) return 'nan';
  const small = value !== 0 && Math.abs(value) < 1e-4;
  const text = small ? value.toExponential() : String(value);
  return text.replace(/e([+-])(\d)$/, 'e$10$2');
}

const shortEscapes: ReadonlyMap<string, string> = new Map([
  ['\n', '\\n'],
  ['\r', '\\r'],
  ['\t', '\\t'],
  ['\\', '\\\\'],
]);

function quotedText(text: string): string {
  const quote = text.includes("'") && !text.includes('"') ? '"' : "'";
  const body = text.replace(/[\x00-\x1f\x7f\\]/g, character => {
    const code = character.charCodeAt(0).toString(16).padStart(2, '0');
    return shortEscapes.get(character) ?? `\\x${code}`;
  });
  return quote + (quote === "'" ? body.replaceAll("'", "\\'") : body) + quote;
}

/** Python truthiness: zero, empty and none are false. The caller must check for Unknown first. */
export function truthy(value: Value): boolean {
  if (isList(value)) return value.length > 0;
  if (isDuration(value)) return Object.values(value).some(part => part !== 0);
  if (isMap(value)) return Object.keys(value).length > 0;
  return Boolean(value instanceof ExactNumber ? Number(value) : value);
}

/** Describes a value's type for messages, such as "a list". It never includes the value itself, which may be secret. */
export function kindOf(value: Value): string {
  if (value === null) return 'none';
  if (value instanceof Unknown) return 'an unknown value';
  if (typeof value === 'boolean') return 'a boolean';
  if (typeof value === 'number') return Number.isInteger(value) ? 'an integer' : 'a float';
  if (value instanceof ExactNumber) return value.whole === undefined ? 'a float' : 'an integer beyond 2^53';
  if (typeof value === 'string') return 'a string';
  return isList(value) ? 'a list' : 'a map';
}

/** Splits a string into code points, which is how Python counts characters. */
export function charactersOf(text: string): readonly string[] {
  return Array.from(text);
}
