// Visits the texts in the JSON of a recording, each with the field that holds it.

export interface PlacedText {
  readonly text: string;
  /** The names of the enclosing fields, joined by dots. The key of a map counts as a name, and itself has the name `KEY`. */
  readonly field: string;
}

/** The platform's description has tables whose keys are host names. All other keys are names of fields. */
const KEYED_BY_HOST = /_(urls|dirs|names|addresses)$|\.addresses$/;

const WRAPPERS: readonly string[] = ['value', '$set'];

/** Returns a copy of parsed JSON in which each text is replaced. */
export function mapTexts(value: unknown, replace: (placed: PlacedText) => string, field = ''): unknown {
  if (typeof value === 'string') return replace({ text: value, field });
  if (typeof value !== 'object' || value === null) return value;
  const below = (name: unknown, inner: unknown): unknown => mapTexts(inner, replace, `${field}.${name}`);
  const mapPair = (pair: unknown): unknown =>
    Array.isArray(pair) ? [below('KEY', pair[0]), below(pair[0], pair[1])] : mapTexts(pair, replace, field);
  if (Array.isArray(value))
    return value.map(item => (field.endsWith('.traits') ? mapPair(item) : mapTexts(item, replace, field)));
  const entries = Object.entries(value).map(([key, inner]) => {
    if (key === '$map' && Array.isArray(inner)) return [key, inner.map(mapPair)];
    if (WRAPPERS.includes(key)) return [key, mapTexts(inner, replace, field)];
    return KEYED_BY_HOST.test(field) ? [below('host', key), below('ofHost', inner)] : [key, below(key, inner)];
  });
  return Object.fromEntries(entries);
}

export function textsIn(value: unknown): readonly PlacedText[] {
  const texts: PlacedText[] = [];
  mapTexts(value, placed => {
    texts.push(placed);
    return placed.text;
  });
  return texts;
}

/** Returns a test for the fields whose names end in one of these patterns, which are separated by white space. */
export function fieldsLike(patterns: string): (placed: PlacedText) => boolean {
  const pattern = new RegExp(`\\.(${patterns.trim().split(/\s+/).join('|')})$`);
  return ({ field }) => pattern.test(field);
}

/** True for the name that a host has in the inventory. */
export const isHostField = fieldsLike(`
  (hosts|nodes).name (?<!httpGet.)host (?<!inputs.)([a-z_]+_)?(nodes|hosts) (?<!inputs.)node [a-z]+Hosts newestHost spares missingOn
  paths.from hangingApiServers apiServers(Aside|Missing|Silent) (closerLooks|survivorSnapshots).KEY`);

/** Parses a recording without its report, which follows from the rest. */
export const evidenceIn = (text: string): object => ({ ...JSON.parse(text), report: undefined });
