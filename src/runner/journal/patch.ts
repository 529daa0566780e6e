// Describes a JSON value by its difference from an earlier one.
import { isDeepStrictEqual } from 'node:util';
import { isRecord, type Json, type JsonMap } from '../../core/value.ts';

export type Patch =
  /** Replaces the whole value. */
  | { readonly value: Json }
  /** Appends to a string. */
  | { readonly append: string }
  /** Replaces a run of items in a list. */
  | { readonly start: number; readonly remove: number; readonly insert: readonly Json[] }
  /** Changes one item of a list. */
  | { readonly index: number; readonly item: Patch }
  /** Changes or adds fields of a map. */
  | { readonly fields: { readonly [key: string]: Patch } };

export function patchBetween(before: Json | undefined, after: Json): Patch {
  if (typeof before === 'string' && typeof after === 'string' && after.startsWith(before))
    return { append: after.slice(before.length) };
  if (Array.isArray(before) && Array.isArray(after)) return patchOfList(before, after);
  if (isRecord(before) && isRecord(after)) return patchOfMap(before, after);
  return { value: after };
}

/** The order of a map's keys counts, because playbooks loop over them. */
const isSame = (one: Json | undefined, other: Json | undefined): boolean =>
  one === other || JSON.stringify(one) === JSON.stringify(other);

function patchOfList(before: readonly Json[], after: readonly Json[]): Patch {
  const shortest = Math.min(before.length, after.length);
  let start = 0;
  while (start < shortest && isSame(before[start], after[start])) start += 1;
  let tail = 0;
  while (start + tail < shortest && isSame(before.at(-1 - tail), after.at(-1 - tail))) tail += 1;
  const remove = before.length - start - tail;
  const insert = after.slice(start, after.length - tail);
  if (remove !== 1 || insert.length !== 1) return { start, remove, insert };
  return { index: start, item: patchBetween(before[start], insert[0] ?? null) };
}

function patchOfMap(before: JsonMap, after: JsonMap): Patch {
  const keys = Object.keys({ ...after });
  const hasGrown = Object.keys(before).every((key, at) => key === keys[at]);
  const keepsKeys = hasGrown || isDeepStrictEqual(Object.keys({ ...before, ...after }), keys);
  if (!keepsKeys) return { value: after };
  const earlier = (key: string) => (Object.hasOwn(before, key) ? before[key] : undefined);
  const changed = keys.filter(key => !isSame(earlier(key), after[key]));
  return { fields: Object.fromEntries(changed.map(key => [key, patchBetween(earlier(key), after[key] ?? null)])) };
}

/** Returns the later value, which shares its unchanged parts with `before`. */
export function applyPatch(before: Json | undefined, patch: Patch): Json {
  if ('value' in patch) return patch.value;
  if ('append' in patch) return `${before}${patch.append}`;
  if ('fields' in patch) {
    const map = isRecord(before) ? before : {};
    const changed = Object.entries(patch.fields).map(([key, inner]) => [key, applyPatch(map[key], inner)]);
    return { ...map, ...Object.fromEntries(changed) };
  }
  const list: readonly Json[] = Array.isArray(before) ? before : [];
  if ('index' in patch) return list.with(patch.index, applyPatch(list[patch.index], patch.item));
  return list.slice(0, patch.start).concat(patch.insert, list.slice(patch.start + patch.remove));
}
