// A loop of `set_fact` that builds a list reports the whole list with each item. The journal stores only what has
// changed, so that it grows with the list and not with its square.
import type { StampedEnd, StampedEvent } from '../../core/event.ts';
import { isRecord, type Json, type JsonMap } from '../../core/value.ts';
import { applyPatch, type Patch, patchBetween } from './patch.ts';

/** A value whose JSON is shorter than this is written out, which keeps most journals easy to read. */
const MIN_PATCHED_LENGTH = 500;

/** An event as the journal stores it. Each patch stands for the value at its path, such as `facts.nodes`. */
export type JournalLine = StampedEvent & { readonly patches?: Readonly<Record<string, Patch>> };

/** A field of an event that holds a fact. */
interface Place {
  readonly path: string;
  readonly owner: object;
  readonly key: string;
  readonly value: Json;
}

/** Copies an event as far as needed to replace its facts, and lists their places in the copy. */
function copyWithFactPlaces(event: StampedEnd): { readonly copy: StampedEnd; readonly places: readonly Place[] } {
  const result = isRecord(event.result) ? { ...event.result } : {};
  if (!event.facts || !isRecord(result.ansible_facts)) return { copy: event, places: [] };
  const [facts, returned] = [{ ...event.facts }, { ...result.ansible_facts }];
  result.ansible_facts = returned;
  const copy = { ...event, facts, result };
  const placesIn = (owner: JsonMap, path: string): readonly Place[] =>
    Object.entries(owner)
      .filter(([key, value]) => Object.hasOwn(facts, key) && value !== returned)
      .map(([key, value]) => ({ path: `${path}.${key}`, owner, key, value }));
  const places = [
    ...placesIn(facts, 'facts'),
    ...placesIn(result, 'result'),
    ...placesIn(returned, 'result.ansible_facts'),
  ];
  if (copy.factsForm !== undefined)
    places.push({ path: 'factsForm', owner: copy, key: 'factsForm', value: copy.factsForm });
  return { copy, places };
}

const endsSetFact = (event: StampedEvent): event is StampedEnd =>
  event.type === 'ended' && event.where.module === 'set_fact';

const keyOf = ({ where }: StampedEnd, path: string): string => JSON.stringify([where.host, path]);

function worthwhilePatch(before: Json | undefined, value: Json): Patch | undefined {
  const patch = patchBetween(before, value);
  return 'value' in patch || JSON.stringify(value).length < MIN_PATCHED_LENGTH ? undefined : patch;
}

/** Returns a function that turns each event of one process into its line. */
export function factPacker(): (event: StampedEvent) => JournalLine {
  const latest = new Map<string, Json>();
  return event => {
    if (!endsSetFact(event)) return event;
    const { copy, places } = copyWithFactPlaces(event);
    const patches: Record<string, Patch> = {};
    // An event has each fact in three places.
    const known = new Map<Json, { readonly before: Json | undefined; readonly patch: Patch | undefined }>();
    for (const { path, owner, key, value } of places) {
      const before = latest.get(keyOf(event, path));
      const same = known.get(value);
      const patch = same && same.before === before ? same.patch : worthwhilePatch(before, value);
      known.set(value, { before, patch });
      latest.set(keyOf(event, path), value);
      if (!patch) continue;
      patches[path] = patch;
      Object.defineProperty(owner, key, { value: null });
    }
    return Object.keys(patches).length === 0 ? event : { ...copy, patches };
  };
}

/**
 * Returns a function that turns each line of a journal into its event. A patched value is computed only when it is
 * read, because all of them together would fill the memory.
 */
export function factUnpacker(): (line: JournalLine) => StampedEvent {
  const histories = new Map<string, History>();
  return ({ patches = {}, ...event }) => {
    if (!endsSetFact(event)) return event;
    const { copy, places } = copyWithFactPlaces(event);
    for (const { path, owner, key, value } of places) {
      const [history, patch] = [histories.get(keyOf(event, path)), patches[path]];
      if (history && patch) Object.defineProperty(owner, key, { get: history.add(patch) });
      else histories.set(keyOf(event, path), new History(value));
    }
    return copy;
  };
}

/** The successive values at one place. Reading them in their order applies each patch once. */
class History {
  readonly #first: Json;
  readonly #patches: Patch[] = [];
  #lastRead: { readonly count: number; readonly value: Json };

  constructor(first: Json) {
    this.#first = first;
    this.#lastRead = { count: 0, value: first };
  }

  /** Returns a function that computes the value after this patch. */
  add(patch: Patch): () => Json {
    const count = this.#patches.push(patch);
    return () => {
      const from = this.#lastRead.count <= count ? this.#lastRead : { count: 0, value: this.#first };
      this.#lastRead = { count, value: this.#patches.slice(from.count, count).reduce<Json>(applyPatch, from.value) };
      return this.#lastRead.value;
    };
  }
}
