// Verifies the checksums of a segment of the write-ahead log, as etcd does when it starts.

import type { ReadAt } from '../database/bolt.ts';
import { checksumAfter, isTorn } from '../wal.ts';

const CHUNK_BYTES = 512 * 1024;
const MAX_RECORD_BYTES = 64_000_000;

/**
 * Returns the offset of the first invalid record. A write that a crash has cut short does not count, because etcd
 * repairs that.
 */
export async function findDamage(readAt: ReadAt): Promise<number | undefined> {
  let pending: Buffer = Buffer.alloc(0);
  let offset = 0;
  let checksum = 0;
  const fill = async (length: number): Promise<boolean> => {
    while (pending.length < length) {
      const more = await readAt(offset + pending.length, CHUNK_BYTES);
      if (more.length === 0) return false;
      pending = Buffer.concat([pending, more]);
    }
    return true;
  };
  while (await fill(8)) {
    const frame = pending.readBigUInt64LE(0);
    if (frame === 0n) return undefined;
    const length = Number(BigInt.asUintN(56, frame));
    if (length > MAX_RECORD_BYTES) return offset;
    const size = 8 + Math.ceil(length / 8) * 8;
    if (!(await fill(size))) return undefined;
    const next = checksumAfter(pending.subarray(8, 8 + length), checksum);
    if (next === undefined) return isTorn(pending.subarray(8, size), offset + 8) ? undefined : offset;
    checksum = next;
    offset += size;
    pending = pending.subarray(size);
  }
  return undefined;
}
