import type { Value } from '../../../core/value.ts';
import { booleanType, integerType, stringType } from '../../types/types.ts';
import { followPath } from '../access.ts';
import type { Call } from '../call.ts';
import { requireDefined } from '../missing.ts';
import { orNone, type ParameterSpec } from '../signature.ts';

export const attribute: ParameterSpec = orNone('attribute', stringType, integerType);
export const caseSensitive: ParameterSpec = { name: 'case_sensitive', type: booleanType, default: false };

/** Returns the comparison key of an item: itself or its attribute, lowercased unless `case_sensitive` is set. */
export function keyOf(call: Call): (item: Value) => Value {
  return keyAt(call, call.argument('attribute'));
}

/** Like `keyOf`, but accepts several attributes, as in `a,b`, where `b` breaks ties. */
export function keysOf(call: Call): (item: Value) => Value {
  const path = call.argument('attribute');
  if (typeof path !== 'string' || !path.includes(',')) return keyAt(call, path);
  const keys = path.split(',').map(one => keyAt(call, one));
  return item => keys.map(key => key(item));
}

function keyAt(call: Call, path: Value): (item: Value) => Value {
  const fold = caseFolding(call);
  return item => fold(attributeAt(item, path));
}

/** Returns an item's attribute, or the item itself if the path is none. */
export const attributeAt = (item: Value, path: Value): Value =>
  path === null ? item : requireDefined(followPath(item, path));

/** Returns a function that lowercases strings, unless `case_sensitive` is set. */
export function caseFolding(call: Call): (value: Value) => Value {
  const folds = !call.flag('case_sensitive');
  return value => (folds && typeof value === 'string' ? value.toLowerCase() : value);
}
