// Adds up the space that groups of keys take.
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

export interface Listing<T> {
  readonly rows: readonly T[];
  /** True if there are smaller ones, which are not listed. */
  readonly hasMore: boolean;
}
