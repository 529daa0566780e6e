// Module parameters and the journal are JSON, which cannot represent `8.0`, 64-bit integers or numeric keys. A `Form`
// is metadata stored next to the JSON, so that the original value can be restored.

import {
  ExactNumber,
  entriesOf,
  isList,
  isMap,
  isSealed,
  mapFrom,
  mapIn,
  numberFrom,
  type Value,
  type ValueMap,
} from '../value.ts';
import { escapeUnits } from '../visible.ts';

/**
 * The information that a value loses as JSON: that a string is an exact number, or the ordered keys of a list or map
 * with their own forms. A third element marks a key that is an exact number.
 */
export type Form = 'number' | readonly FormEntry[];
type FormEntry = readonly [key: string | number, Form | null] | readonly [key: string, Form | null, 'number'];

/** Returns the information that a value would lose as JSON, or null if it would lose nothing. */
export function formOf(value: Value): Form | null {
  if (value instanceof ExactNumber) return 'number';
  if (isSealed(value) || (!isList(value) && !isMap(value))) return null;
  const entries = isList(value) ? [...value.entries()] : entriesOf(value);
  const forms = entries.map(([key, inner]) =>
    key instanceof ExactNumber ? ([String(key), formOf(inner), 'number'] as const) : ([key, formOf(inner)] as const),
  );
  const hasNumericKey = isMap(value) && entries.some(([key]) => typeof key !== 'string' || /^-?\d+$/.test(key));
  return hasNumericKey || forms.some(([, form]) => form !== null) ? forms : null;
}

export function isForm(value: unknown): value is Form {
  const isEntry = (entry: unknown) => Array.isArray(entry) && (entry[1] === null || isForm(entry[1]));
  return value === 'number' || (Array.isArray(value) && value.every(isEntry));
}

const EXACT_NUMBER = /^-?\d+(?:\.\d+)?(?:e\+\d+)?$/;

/** Restores the original value from its JSON and its form. Parts that have changed since are left as they are. */
export function withForm(json: Value, form: Form | null): Value {
  if (form === null) return json;
  if (form === 'number') return typeof json === 'string' && EXACT_NUMBER.test(json) ? new ExactNumber(json) : json;
  if (isList(json)) return json.map((item, index) => withForm(item, form[index]?.[1] ?? null));
  return isMap(json) ? mapWithForm(json, form) : json;
}

export function mapWithForm(map: ValueMap, form: Form | null | undefined): ValueMap {
  if (!form || form === 'number') return map;
  const known = form.filter(([key]) => Object.hasOwn(map, key));
  const keys = new Set(known.map(([key]) => String(key)));
  return mapFrom([
    ...known.map(
      ([key, inner, isExact]) => [isExact ? numberFrom(String(key)) : key, withForm(map[key] ?? null, inner)] as const,
    ),
    ...Object.entries(map).filter(([key]) => !keys.has(key)),
  ]);
}

/** Serializes a value as JSON with Python's spacing and escapes. Exact numbers are written without quotes. */
export function pythonJson(value: Value): string {
  if (value instanceof ExactNumber) return String(value);
  if (isList(value)) return `[${value.map(pythonJson).join(', ')}]`;
  if (isMap(value)) {
    const entries = Object.entries(value).map(([key, inner]) => `${pythonJson(key)}: ${pythonJson(inner)}`);
    return `{${entries.join(', ')}}`;
  }
  return JSON.stringify(value).replaceAll(/[\x7f-\uffff]/g, escapeUnits);
}

/** Parses JSON that Python has written, and keeps its exact numbers. Throws SyntaxError. */
export function parsePythonJson(text: string): Value {
  return JSON.parse(text, (_, value: Value, written?: { source?: string }) =>
    typeof value === 'number' && written?.source ? numberFrom(written.source) : value,
  );
}

/** Returns a parameter of any type as the playbook has given it, with its exact numbers and numeric keys. */
export function exactParameter(name: string, json: unknown, form: Form | undefined): Value {
  return mapWithForm(mapIn({ [name]: json }), form)[name] ?? null;
}

/** Serializes a value as JSON for people to read. Exact numbers are written without quotes. */
export function readableJson(value: Value, indent?: number): string {
  function withDigits(this: ValueMap, key: string, inner: unknown): unknown {
    const original = this[key];
    return original instanceof ExactNumber ? JSON.rawJSON(String(original)) : inner;
  }
  return JSON.stringify(value, withDigits, indent);
}
