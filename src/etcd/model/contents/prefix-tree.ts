// Groups keys by their prefixes. Each prefix counts all keys that begin with it, as `etcdctl get --prefix` does.
import { compareTexts } from '../../../core/value.ts';
import { keyText } from './key-names.ts';
import type { KeyFigures } from './key-table.ts';
import { addTo, type Listing, noUsage, spaceOf, type Usage } from './usage.ts';

export interface PrefixUsage extends Usage {
  readonly prefix: string;
  /** The number of listed prefixes that contain this one. */
  readonly depth: number;
}

interface Folder extends Usage {
  /** The number of parts in its prefix. */
  readonly level: number;
  /** Undefined if there are too many to keep. The largest are then found in further passes, if they are to be listed. */
  children: Map<string, Folder> | undefined;
}

const newFolder = (level: number): Folder => ({ ...noUsage(), level, children: new Map() });

/** Matches the next part of a key, with the separator that ends it. */
const PART = /.[^/:._-]*[/:._-]/sy;
const MAX_DEPTH = 8;
const MAX_CHILDREN = 1000;
const MAX_FOLDERS = 100_000;
/** When the search for the largest parts has this many candidates, it drops the smaller half. */
const MAX_CANDIDATES = 400_000;
/** A prefix with less than this share of the space is not split further. */
const SPLIT_SHARE = 0.1;

function partAt(key: string, position: number): string | undefined {
  PART.lastIndex = position;
  return PART.test(key) ? key.slice(position, PART.lastIndex) : undefined;
}

export class PrefixTree {
  readonly #keys: Iterable<KeyFigures>;
  readonly #start: string;
  readonly #undivided: readonly string[];
  readonly #root = newFolder(0);
  #folderCount = 0;

  /**
   * `keys` must yield all keys that are added, each time that it is iterated. Those must begin with `start`. The prefixes
   * in `undivided` are not split.
   */
  constructor(keys: Iterable<KeyFigures>, start: string, undivided: readonly string[]) {
    this.#keys = keys;
    this.#start = start;
    this.#undivided = undivided;
  }

  add(figures: KeyFigures): void {
    this.#addBelow(this.#root, this.#start.length, figures);
  }

  /** Adds a key to a folder whose prefix has the given length, and to the folders within it. */
  #addBelow(top: Folder, length: number, figures: KeyFigures): void {
    const end = this.#endOfParts(figures.key);
    let folder: Folder | undefined = top;
    for (let position = length; folder;) {
      addTo(folder, figures);
      const part: string | undefined =
        folder.children && folder.level < MAX_DEPTH && position < end ? partAt(figures.key, position) : undefined;
      if (part === undefined) return;
      folder = folder.children?.get(part) ?? this.#addChild(folder, part);
      position += part.length;
    }
  }

  #endOfParts(key: string): number {
    return this.#undivided.find(prefix => key.startsWith(prefix))?.length ?? key.length;
  }

  #addChild(folder: Folder, part: string): Folder | undefined {
    if (folder.children?.size === MAX_CHILDREN || this.#folderCount >= MAX_FOLDERS) folder.children = undefined;
    if (!folder.children) return undefined;
    const child = newFolder(folder.level + 1);
    folder.children.set(part, child);
    this.#folderCount += 1;
    return child;
  }

  /** Lists at most `limit` prefixes on each level, the largest first, each followed by those within it. */
  list(limit: number): Listing<PrefixUsage> {
    let hasMore = false;
    const rowsBelow = (parent: Folder, start: string, depth: number): readonly PrefixUsage[] => {
      const children = parent.children ?? this.#largestChildren(parent, start, limit + 1);
      hasMore ||= children.size > limit;
      return [...children]
        .sort(([a, ofA], [b, ofB]) => spaceOf(ofB) - spaceOf(ofA) || compareTexts(a, b))
        .slice(0, limit)
        .flatMap(([part, child]) => {
          const [prefix, folder] = longestPrefix(start + part, child);
          const { keys, bytes, historyBytes } = folder;
          const isLarge = spaceOf(folder) >= SPLIT_SHARE * spaceOf(this.#root);
          const within = isLarge ? rowsBelow(folder, prefix, depth + 1) : [];
          return [{ prefix: keyText(prefix), depth, keys, bytes, historyBytes }, ...within];
        });
    };
    const rows = rowsBelow(this.#root, this.#start, 0);
    return { rows, hasMore };
  }

  /** Finds the largest children of a folder in one pass through the keys, and adds them up exactly in a second one. */
  #largestChildren({ level }: Folder, prefix: string, count: number): ReadonlyMap<string, Folder> {
    let spaces = new Map<string, number>();
    const largest = (limit: number) => [...spaces].sort(([, a], [, b]) => b - a).slice(0, limit);
    for (const [part, figures] of this.#partsAfter(prefix)) {
      spaces.set(part, (spaces.get(part) ?? 0) + spaceOf(figures));
      if (spaces.size === MAX_CANDIDATES) spaces = new Map(largest(MAX_CANDIDATES / 2));
    }
    const children = new Map(largest(count).map(([part]) => [part, newFolder(level + 1)]));
    this.#folderCount = 0;
    for (const [part, figures] of this.#partsAfter(prefix)) {
      const child = children.get(part);
      if (child) this.#addBelow(child, prefix.length + part.length, figures);
    }
    return children;
  }

  *#partsAfter(prefix: string): Iterable<readonly [part: string, figures: KeyFigures]> {
    for (const figures of this.#keys) {
      const { key } = figures;
      if (!key.startsWith(prefix) || prefix.length >= this.#endOfParts(key)) continue;
      const part = partAt(key, prefix.length);
      if (part !== undefined) yield [part, figures];
    }
  }
}

/** Extends a prefix for as long as all of its keys agree. */
function longestPrefix(prefix: string, folder: Folder): readonly [string, Folder] {
  const [part, child] = folder.children?.entries().next().value ?? [];
  return child && spaceOf(child) === spaceOf(folder) ? longestPrefix(prefix + part, child) : [prefix, folder];
}
