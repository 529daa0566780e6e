import { alternatives, fits, type Type } from './types.ts';

const BOOLEAN = /^(y|yes|on|1|true|t|n|no|off|0|false|f)$/i;

/**
 * True if a value of type `actual` may be valid for a parameter of type `wanted`, allowing for the conversions in
 * `core/parameters/convert.ts`.
 */
export function isConvertible(actual: Type, wanted: Type): boolean {
  if (fits(actual, wanted)) return true;
  return alternatives(actual).some(from => alternatives(wanted).some(to => converts(from, to)));
}

function converts(from: Type, to: Type): boolean {
  // Null leaves the parameter unset.
  if (from.kind === 'null') return true;
  if (from.kind === 'list' && to.kind === 'list') return isConvertible(from.items, to.items);
  if (from.kind === 'list' || from.kind === 'map') return false;
  if (to.kind === 'list') return isConvertible(from, to.items);
  // As in Ansible, the boolean in `upgrade: no` can match the string choice "no".
  if (to.kind === 'string' && from.kind === 'boolean') return to.values?.some(word => BOOLEAN.test(word)) ?? true;
  if (to.kind === 'string') return from.kind !== 'string' && to.values === undefined;
  if (from.kind !== 'string') return to.kind === 'boolean' && from.kind === 'integer';
  const { values } = from;
  if (to.kind === 'boolean') return values === undefined || values.some(value => BOOLEAN.test(value));
  return values === undefined || values.some(to.kind === 'map' ? text => text.startsWith('{') : isNumber);
}

const isNumber = (text: string): boolean => text.trim() !== '' && Number.isFinite(Number(text));
