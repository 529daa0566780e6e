// Adds up the space that groups of keys take.
import { compareTexts } from '../../../core/value.ts';
import { KUBERNETES_PREFIX, keyText } from './key-names.ts';
import type { KeyFigures } from './key-table.ts';

export interface Usage {
  /** The number of keys that exist. */
  keys: number;
  /** The size of these keys and their current values. */
  bytes: number;
  /** The size of older versions, including those of deleted keys. */
  historyBytes: number;
}

export const noUsage = (): Usage => ({ keys: 0, bytes: 0, historyBytes: 0 });

export const spaceOf = ({ bytes, historyBytes }: Pick<Usage, 'bytes' | 'historyBytes'>): number => bytes + historyBytes;

export function addTo(usage: Usage, { exists, bytes, historyBytes }: KeyFigures): void {
  usage.keys += Number(exists);
  usage.bytes += bytes;
  usage.historyBytes += historyBytes;
}

export interface PrefixUsage extends Usage {
  readonly prefix: string;
  /** The number of listed prefixes that contain this one. */
  readonly depth: number;
}

interface Folder extends Usage {
  /** Undefined if there are so many that they must be the names of single things. */
  children: Map<string, Folder> | undefined;
}

const newFolder = (): Folder => ({ ...noUsage(), children: new Map() });

/** Matches the next part of a key, with the separator that ends it. */
const PART = /.[^/:._-]*[/:._-]/sy;
const DEEPEST = 8;
const MOST_CHILDREN = 1000;
const MOST_FOLDERS = 100_000;
/** A prefix with less than this share of the space is not split further. */
const SPLIT_SHARE = 0.1;

/** Groups keys by their prefixes. Each prefix counts all keys that begin with it, as `etcdctl get --prefix` does. */
export class PrefixTree {
  readonly #start: string;
  readonly #root = newFolder();
  #folderCount = 0;

  /** All keys must begin with `start`. */
  constructor(start: string) {
    this.#start = start;
  }

  add(figures: KeyFigures): void {
    let folder = this.#root;
    addTo(folder, figures);
    // The objects of Kubernetes are grouped by resource and namespace instead.
    const deepest = this.#start === '' && figures.key.startsWith(KUBERNETES_PREFIX) ? 1 : DEEPEST;
    PART.lastIndex = this.#start.length;
    for (let depth = 0; depth < deepest && folder.children; depth += 1) {
      const [part] = PART.exec(figures.key) ?? [];
      if (part === undefined) return;
      const child = folder.children.get(part) ?? this.#addChild(folder, part, depth);
      if (!child) return;
      addTo(child, figures);
      folder = child;
    }
  }

  #addChild(folder: Folder, part: string, depth: number): Folder | undefined {
    if (folder.children?.size === MOST_CHILDREN) folder.children = undefined;
    if (!folder.children || (depth > 0 && this.#folderCount >= MOST_FOLDERS)) return undefined;
    const child = newFolder();
    folder.children.set(part, child);
    this.#folderCount += 1;
    return child;
  }

  /** Lists at most `most` prefixes on each level, the largest first, each followed by those within it. */
  list(most: number): readonly PrefixUsage[] {
    const rowsBelow = (parent: Folder, start: string, depth: number): readonly PrefixUsage[] =>
      [...(parent.children ?? [])]
        .sort(([a, ofA], [b, ofB]) => spaceOf(ofB) - spaceOf(ofA) || compareTexts(a, b))
        .slice(0, most)
        .flatMap(([part, child]) => {
          const [prefix, folder] = longestPrefix(start + part, child);
          const { keys, bytes, historyBytes } = folder;
          const isLarge = spaceOf(folder) >= SPLIT_SHARE * spaceOf(this.#root);
          const within = isLarge ? rowsBelow(folder, prefix, depth + 1) : [];
          return [{ prefix: keyText(prefix), depth, keys, bytes, historyBytes }, ...within];
        });
    return rowsBelow(this.#root, this.#start, 0);
  }
}

/** Extends a prefix for as long as all of its keys agree. */
function longestPrefix(prefix: string, folder: Folder): readonly [string, Folder] {
  const [part, child] = folder.children?.entries().next().value ?? [];
  return child && spaceOf(child) === spaceOf(folder) ? longestPrefix(prefix + part, child) : [prefix, folder];
}
