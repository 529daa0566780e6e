/** The place of a key and its value in a page of the database. The page is valid only while the pair is being visited. */
export interface StoredPair {
  readonly page: Buffer;
  readonly keyAt: number;
  readonly keyBytes: number;
  readonly valueAt: number;
  readonly valueBytes: number;
}

export type StoredKey = Pick<StoredPair, 'page' | 'keyAt' | 'keyBytes'>;

/** Returns the bytes of the key, one to a character (Latin-1). */
export const keyIn = ({ page, keyAt, keyBytes }: StoredKey): string => page.toString('latin1', keyAt, keyAt + keyBytes);

/** Returns the value without copying it. */
export const valueIn = ({ page, valueAt, valueBytes }: StoredPair): Buffer =>
  page.subarray(valueAt, valueAt + valueBytes);
