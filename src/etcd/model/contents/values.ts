// Reads the current values below a prefix from a database.
import { isLater, type KeyChange, scanChanges } from './changes.ts';
import type { DatabaseFile } from './scan.ts';

export type StoredValue = Pick<KeyChange, 'value' | 'hasLease'>;

/** Returns the values by key, in the order of the keys. Throws `RangeError` if the file is damaged or truncated. */
export async function readValues(file: DatabaseFile, prefix: string): Promise<ReadonlyMap<string, StoredValue>> {
  const latest = new Map<string, Omit<KeyChange, 'key'>>();
  await scanChanges(file, ({ key: bytes, ...change }) => {
    const key = bytes.toString('latin1');
    if (!key.startsWith(prefix)) return;
    const known = latest.get(key);
    if (!known || isLater(change, known)) latest.set(key, { ...change, value: Buffer.from(change.value) });
  });
  return new Map([...latest].filter(([, { isDeletion }]) => !isDeletion).sort(([a], [b]) => (a < b ? -1 : 1)));
}
