// Lists and verifies the snapshot files on the local machine.

import { createHash } from 'node:crypto';
import { constants, type FileHandle, open, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { messageOf } from '../../core/failure.ts';
import type { Snapshot } from './choose.ts';
import { CHECKSUM_BYTES, describeSnapshot, mayBeSnapshot, unreadable } from './describe.ts';

/** Lists the snapshots of all clusters in these folders, skipping unreadable folders. */
export async function listSnapshotFiles(folders: readonly string[]): Promise<readonly Snapshot[]> {
  const found: (Snapshot | undefined)[] = [];
  for (const folder of folders) {
    const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
    for (const entry of entries) if (entry.isFile()) found.push(await readSnapshotFile(join(folder, entry.name)));
  }
  return found.filter(snapshot => snapshot !== undefined);
}

/** Describes a snapshot by reading a few pages. Undefined if the file is not a snapshot, or has been deleted. */
async function readSnapshotFile(path: string): Promise<Snapshot | undefined> {
  const entry = await stat(path).catch(() => undefined);
  const described = entry && { path, sizeBytes: entry.size, writtenMs: entry.mtimeMs };
  if (!described || !mayBeSnapshot(described)) return undefined;
  try {
    return await withFile(path, file => describeSnapshot(described, readerOf(file)));
  } catch (error) {
    return unreadable(described, `it can't be read (${messageOf(error)})`);
  }
}

/** Reads the whole snapshot, and returns why its trailing checksum fails, or undefined if it matches. */
export async function whyChecksumFails({ path, sizeBytes }: Snapshot): Promise<string | undefined> {
  try {
    return await withFile(path, async file => {
      const position = sizeBytes - CHECKSUM_BYTES;
      const { buffer: wanted } = await file.read({ buffer: Buffer.alloc(CHECKSUM_BYTES), position });
      const hash = createHash('sha256');
      const content = file.createReadStream({ start: 0, end: position - 1, highWaterMark: 1 << 20, autoClose: false });
      for await (const chunk of content) hash.update(chunk);
      return hash.digest().equals(wanted) ? undefined : 'its content does not match its checksum';
    });
  } catch (error) {
    return `it can't be read (${messageOf(error)})`;
  }
}

const readerOf = (file: FileHandle) => async (position: number, length: number) => {
  const { buffer, bytesRead } = await file.read({ buffer: Buffer.alloc(length), position });
  return buffer.subarray(0, bytesRead);
};

/** Opens the file without blocking, because anyone who can write to the folder could put a pipe there. */
async function withFile<T>(path: string, read: (file: FileHandle) => Promise<T>): Promise<T> {
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    return await read(file);
  } finally {
    await file.close();
  }
}
