// Compares the current keys of two databases. Values are compared, not revisions, so they may be of different clusters.
import { digest } from '../../../core/digest.ts';
import { scanChanges } from './changes.ts';
import { keyText } from './key-names.ts';
import { KeyTable } from './key-table.ts';
import type { DatabaseFile } from './scan.ts';
import { keyIn } from './stored-pair.ts';

export interface KeyDigests {
  readonly revision: number;
  readonly table: KeyTable;
}

/** Reads the keys that begin with `prefix`. Throws `RangeError` if the file is damaged or truncated. */
export async function readKeyDigests(file: DatabaseFile, prefix: string): Promise<KeyDigests> {
  const table = new KeyTable(value => digest('sha256', value).readUIntLE(0, 6));
  const { revision } = await scanChanges(file, change => {
    if (prefix === '' || keyIn(change).startsWith(prefix)) table.add(change);
  });
  return { revision, table };
}

export interface Differences {
  readonly gone: readonly string[];
  readonly new: readonly string[];
  readonly changed: readonly string[];
  readonly unchangedCount: number;
}

export function differencesOf(before: KeyTable, after: KeyTable): Differences {
  const gone: string[] = [];
  const added: string[] = [];
  const changed: string[] = [];
  let unchangedCount = 0;
  for (const old of before) {
    if (!old.exists) continue;
    const now = after.get(old.key);
    if (!now?.exists) gone.push(old.key);
    else if (now.digest !== old.digest) changed.push(old.key);
    else unchangedCount += 1;
  }
  for (const { key, exists } of after) if (exists && !before.get(key)?.exists) added.push(key);
  const listed = (keys: string[]): readonly string[] => keys.sort().map(keyText);
  return { gone: listed(gone), new: listed(added), changed: listed(changed), unchangedCount };
}
