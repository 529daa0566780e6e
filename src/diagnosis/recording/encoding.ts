// Turns evidence into JSON and back. JSON lacks maps, sets and numbers that are not finite, so these get a tag.

/** Real evidence is nested about half as deeply, and its longest lists have some thousand entries. */
const DEEPEST = 24;
const LONGEST_LIST = 20_000;

export const encode = (value: unknown): string => JSON.stringify(value, (_, inner: unknown) => tagged(inner));

function tagged(value: unknown): unknown {
  if (value instanceof Map) return { $map: [...value] };
  if (value instanceof Set) return { $set: [...value] };
  return typeof value === 'number' && !Number.isFinite(value) ? { $number: String(value) } : value;
}

/** Throws a SyntaxError for a text that is not JSON, and a RangeError for one that is too deep or too wide. */
export const decode = (text: string): unknown => untagged(JSON.parse(text), 0);

function untagged(value: unknown, depth: number): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (depth > DEEPEST) throw new RangeError('it is nested too deeply');
  const listOf = (items: readonly unknown[]): unknown[] => {
    if (items.length > LONGEST_LIST) throw new RangeError('one of its lists is too long');
    return items.map(item => untagged(item, depth + 1));
  };
  if (Array.isArray(value)) return listOf(value);
  if ('$number' in value) return Number(value.$number);
  if ('$set' in value && Array.isArray(value.$set)) return new Set(listOf(value.$set));
  if ('$map' in value && Array.isArray(value.$map)) return new Map(listOf(value.$map).filter(isPair));
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, untagged(inner, depth + 1)]));
}

const isPair = (value: unknown): value is [unknown, unknown] => Array.isArray(value) && value.length === 2;
