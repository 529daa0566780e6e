// Sums up what fills an etcd database. The result has the names of keys, but none of their values.
import { compareTexts } from '../../../core/value.ts';
import { scanChanges } from './changes.ts';
import { keyText, objectPlaceOf } from './key-names.ts';
import { type KeyFigures, KeyTable } from './key-table.ts';
import { PrefixTree, type PrefixUsage } from './prefix-tree.ts';
import type { DatabaseFile } from './scan.ts';
import { addTo, type Listing, noUsage, spaceOf, type Usage } from './usage.ts';

export interface Selection {
  /** Only keys that begin with it are listed. */
  readonly prefix: string;
  /** The length of each list. */
  readonly top: number;
}

export interface NamedUsage extends Usage {
  readonly name: string;
}

export type ListedKey = Omit<KeyFigures, 'digest'>;

/** `keys`, `bytes` and `historyBytes` are those of the whole database, whatever is selected. */
export interface Contents extends Usage {
  readonly revision: number;
  readonly sizeBytes: number;
  /** The pages that etcd can reuse, and that a defragmentation gives back. */
  readonly freeBytes: number;
  /** The index, the unused ends of pages, and etcd's own records. */
  readonly overheadBytes: number;
  readonly prefixes: readonly PrefixUsage[];
  readonly resources: readonly NamedUsage[];
  readonly namespaces: readonly NamedUsage[];
  readonly largest: readonly ListedKey[];
  readonly mostWritten: readonly ListedKey[];
  /** The lists that have more entries than are shown. */
  readonly shortened: readonly ('prefixes' | 'resources' | 'namespaces')[];
  /** The prefixes below which Kubernetes keeps its objects. */
  readonly kubernetesPrefixes: readonly string[];
}

/** Reads a whole database. Throws `RangeError` if the file is damaged or truncated. */
export async function readContents(file: DatabaseFile, { prefix, top }: Selection): Promise<Contents> {
  const table = new KeyTable();
  const { revision, sizeBytes, usedBytes, kubernetesPrefixes } = await scanChanges(file, change => table.add(change));
  const total = noUsage();
  const prefixes = new PrefixTree(table, prefix, prefix === '' ? kubernetesPrefixes : []);
  const objects = new KubernetesObjects(kubernetesPrefixes);
  const largest = new Ranking(top, ({ bytes }) => bytes);
  const mostWritten = new Ranking(top, ({ writes }) => (writes > 1 ? writes : 0));
  for (const figures of table) {
    addTo(total, figures);
    if (prefix !== '' && !figures.key.startsWith(prefix)) continue;
    prefixes.add(figures);
    largest.add(figures);
    mostWritten.add(figures);
    objects.add(figures);
  }
  const { resources, namespaces } = objects;
  const freeBytes = Math.max(0, sizeBytes - usedBytes);
  const lists = { prefixes: prefixes.list(top), resources: resources.list(top), namespaces: namespaces.list(top) };
  return {
    revision,
    sizeBytes,
    ...total,
    freeBytes,
    overheadBytes: sizeBytes - freeBytes - spaceOf(total),
    prefixes: lists.prefixes.rows,
    resources: lists.resources.rows,
    namespaces: lists.namespaces.rows,
    largest: largest.list(),
    mostWritten: mostWritten.list(),
    shortened: (['prefixes', 'resources', 'namespaces'] as const).filter(name => lists[name].hasMore),
    kubernetesPrefixes: kubernetesPrefixes.map(keyText),
  };
}

class Groups {
  readonly #usages = new Map<string, Usage>();

  usageOf(name: string): Usage {
    return this.#usages.getOrInsertComputed(name, noUsage);
  }

  list(limit: number): Listing<NamedUsage> {
    const rows = [...this.#usages]
      .sort(([a, ofA], [b, ofB]) => spaceOf(ofB) - spaceOf(ofA) || compareTexts(a, b))
      .slice(0, limit)
      .map(([name, usage]) => ({ name: keyText(name), ...usage }));
    return { rows, hasMore: this.#usages.size > limit };
  }
}

const MAX_REMEMBERED_FOLDERS = 10_000;

/** Adds up the objects of Kubernetes by resource and by namespace. */
class KubernetesObjects {
  readonly resources = new Groups();
  readonly namespaces = new Groups();
  readonly #prefixes: readonly string[];
  /** Keys that agree up to their last slash count for the same groups, so only the first of them is parsed. */
  readonly #byFolder = new Map<string, readonly Usage[]>();

  constructor(prefixes: readonly string[]) {
    this.#prefixes = prefixes;
  }

  add(figures: KeyFigures): void {
    const folder = figures.key.slice(0, figures.key.lastIndexOf('/') + 1);
    for (const usage of this.#byFolder.get(folder) ?? this.#usagesOf(folder)) addTo(usage, figures);
  }

  #usagesOf(folder: string): readonly Usage[] {
    const place = objectPlaceOf(folder, this.#prefixes);
    if (!place) return [];
    const usages = [this.resources.usageOf(place.resource)];
    if (place.namespace) usages.push(this.namespaces.usageOf(place.namespace));
    if (this.#byFolder.size < MAX_REMEMBERED_FOLDERS) this.#byFolder.set(folder, usages);
    return usages;
  }
}

/** Keeps the keys with the highest scores above zero. */
class Ranking {
  readonly #limit: number;
  readonly #score: (figures: KeyFigures) => number;
  #candidates: KeyFigures[] = [];
  /** The last of the best keys so far. Many keys can have its score, so their names must decide too. */
  #last: KeyFigures | undefined;

  constructor(limit: number, score: (figures: KeyFigures) => number) {
    this.#limit = limit;
    this.#score = score;
  }

  add(figures: KeyFigures): void {
    if (this.#score(figures) === 0 || (this.#last && this.#compare(figures, this.#last) > 0)) return;
    this.#candidates.push(figures);
    if (this.#candidates.length < 2 * this.#limit) return;
    this.#candidates = this.#best();
    this.#last = this.#candidates.at(-1);
  }

  #compare(a: KeyFigures, b: KeyFigures): number {
    return this.#score(b) - this.#score(a) || compareTexts(a.key, b.key);
  }

  #best(): KeyFigures[] {
    return this.#candidates.sort((a, b) => this.#compare(a, b)).slice(0, this.#limit);
  }

  list(): readonly ListedKey[] {
    return this.#best().map(({ digest: _digest, ...figures }) => ({ ...figures, key: keyText(figures.key) }));
  }
}
