import { entriesOf, isList, isMap, isSealed, mapFrom, OMIT, type Value } from '../value.ts';

export function hasOmitted(value: Value): boolean {
  if (isSealed(value)) return false;
  return isList(value) || isMap(value) ? Object.values(value).some(hasOmitted) : value === OMIT;
}

/** Removes the items and the fields that were set to `omit`. */
export function withoutOmitted(value: Value): Value {
  if (isSealed(value)) return value;
  if (isList(value)) return value.filter(item => item !== OMIT).map(withoutOmitted);
  if (!isMap(value)) return value;
  return mapFrom(
    entriesOf(value)
      .filter(([, inner]) => inner !== OMIT)
      .map(([key, inner]) => [key, withoutOmitted(inner)]),
  );
}
