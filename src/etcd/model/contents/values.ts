// Reads the current values below a prefix from a database, and counts its keys.
import { isLater, type KeyChange, type Position, type Scan, scanChanges } from './changes.ts';
import { KeyTable } from './key-table.ts';
import type { DatabaseFile } from './scan.ts';
import { keyIn, valueIn } from './stored-pair.ts';

export interface StoredValue {
  readonly value: Buffer;
  readonly hasLease: boolean;
}

export interface KeyCount extends Scan {
  /** The number of keys that exist in the whole database. */
  readonly keyCount: number;
}

/** Counts the keys, and lets `visit` see each change. Throws `RangeError` if the file is damaged or truncated. */
export async function countKeys(file: DatabaseFile, visit?: (change: KeyChange) => void): Promise<KeyCount> {
  const table = new KeyTable();
  const scan = await scanChanges(file, change => {
    table.add(change);
    visit?.(change);
  });
  let keyCount = 0;
  for (const { exists } of table) keyCount += Number(exists);
  return { ...scan, keyCount };
}

export interface Values extends KeyCount {
  /** The values by key, in the order of the keys. */
  readonly values: ReadonlyMap<string, StoredValue>;
}

/** Throws `RangeError` if the file is damaged or truncated. */
export async function readValues(file: DatabaseFile, prefix: string): Promise<Values> {
  const latest = new Map<string, StoredValue & Position & Pick<KeyChange, 'isDeletion'>>();
  const count = await countKeys(file, change => {
    const key = keyIn(change);
    if (!key.startsWith(prefix)) return;
    const known = latest.get(key);
    if (known && !isLater(change, known)) return;
    const { revision, subRevision, isDeletion, hasLease } = change;
    latest.set(key, { revision, subRevision, isDeletion, hasLease, value: Buffer.from(valueIn(change)) });
  });
  const present = [...latest].filter(([, { isDeletion }]) => !isDeletion);
  return { ...count, values: new Map(present.sort(([a], [b]) => (a < b ? -1 : 1))) };
}
