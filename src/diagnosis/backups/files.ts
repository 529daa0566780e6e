// Snapshots in folders of this machine.
import { createHash } from 'node:crypto';
import { constants, type FileHandle, open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Snapshot } from './choose.ts';
import { CHECKSUM_BYTES, describeSnapshot, isSnapshotName, unread } from './describe.ts';

/** The files that the playbooks and the schedule have written, of whatever cluster. A folder that can't be read has none. */
export async function listSnapshotFiles(folders: readonly string[]): Promise<readonly Snapshot[]> {
  const found: Snapshot[] = [];
  for (const folder of folders) {
    const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
    const names = entries.filter(entry => entry.isFile() && isSnapshotName(entry.name)).map(({ name }) => name);
    for (const name of names) found.push(await readSnapshotFile(join(folder, name)));
  }
  return found;
}

/** Reads only a few pages. Never throws: `damage` says what is wrong. */
export async function readSnapshotFile(path: string): Promise<Snapshot> {
  try {
    return await withFile(path, async file => {
      const { size, mtimeMs } = await file.stat();
      return await describeSnapshot({ path, sizeBytes: size, writtenMs: mtimeMs }, readerOf(file));
    });
  } catch (error) {
    return { ...unread({ path, sizeBytes: 0, writtenMs: 0 }), damage: `it can't be read (${messageOf(error)})` };
  }
}

/** Reads all of it. Undefined if its content matches the checksum at its end. */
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

/** Whoever can write to the folder could put a pipe there, which would block. */
async function withFile<T>(path: string, read: (file: FileHandle) => Promise<T>): Promise<T> {
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    return await read(file);
  } finally {
    await file.close();
  }
}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
