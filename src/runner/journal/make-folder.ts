import { mkdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { orUndefined } from '../../core/limits/or-undefined.ts';

/**
 * Creates a folder and its missing parents. Throws the file system's error if that fails. Replaces the option
 * `recursive` of Node's `mkdir`, which never returns below /proc.
 */
export function makeFolder(path: string, mode = 0o777): void {
  try {
    makeOne(path, mode);
  } catch (error) {
    if (!isMissing(error) || dirname(path) === path) throw error;
    makeFolder(dirname(path), mode);
    makeOne(path, mode);
  }
}

function makeOne(path: string, mode: number): void {
  try {
    mkdirSync(path, { mode });
  } catch (error) {
    if (!orUndefined(() => statSync(path).isDirectory())) throw error;
  }
}

const isMissing = (error: unknown): boolean => error instanceof Error && 'code' in error && error.code === 'ENOENT';
