import { closeSync, constants, fstatSync, openSync, readFileSync, readSync } from 'node:fs';
import { resolve } from 'node:path';
import type { ReadFile } from '../language/syntax/files.ts';
import type { Io } from './io.ts';

/**
 * The maximum number of bytes to read, which is more than any accepted file has. A larger file is truncated, and later
 * reported as too long.
 */
const MAX_BYTES = 8 * 2 ** 20;

/**
 * Returns a function that reads text files, without a byte order mark. It returns undefined if the path is not a
 * regular file: reading a pipe could block forever. It is synchronous, because waiting for another thread takes longer
 * than reading a small file.
 */
export function readText(io: Pick<Io, 'cwd'>): ReadFile {
  return path => {
    let file: number | undefined;
    try {
      // Without O_NONBLOCK, opening a pipe would wait for its writer.
      file = openSync(resolve(io.cwd, path), constants.O_RDONLY | constants.O_NONBLOCK);
      const there = fstatSync(file);
      if (!there.isFile()) return undefined;
      // A file that reports a size of 0 can be endless, like files in /proc.
      if (there.size > 0 && there.size <= MAX_BYTES) return new TextDecoder().decode(readFileSync(file));
      const beginning = Buffer.alloc(MAX_BYTES);
      return new TextDecoder().decode(beginning.subarray(0, readSync(file, beginning)));
    } catch {
      return undefined;
    } finally {
      if (file !== undefined) closeSync(file);
    }
  };
}
