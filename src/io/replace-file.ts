import { realpathSync } from 'node:fs';
import { chmod, chown, mkdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import type { Io } from './io.ts';

/** Writes a report, creating its folder if needed. Returns the reason if it could not be written. */
export async function writeReport(io: Io, path: string, report: string): Promise<string | undefined> {
  try {
    await mkdir(dirname(resolve(io.cwd, path)), { recursive: true });
  } catch {
    return `the folder ${dirname(path)} cannot be created`;
  }
  return replaceFile(io, path, report);
}

/**
 * Replaces a file atomically, and keeps its mode and, if permitted, its owner. A symbolic link stays a link. Anything
 * that is not a regular file, such as /dev/stdout, is written to directly. Returns the reason if the file could not be
 * written.
 */
export async function replaceFile(io: Io, path: string, text: string): Promise<string | undefined> {
  let made: string | undefined;
  try {
    const there = await stat(resolve(io.cwd, path)).catch(() => undefined);
    const real = there ? realpathSync(resolve(io.cwd, path)) : resolve(io.cwd, path);
    if (there && !there.isFile()) {
      await writeFile(real, text);
      return undefined;
    }
    const beside = join(dirname(real), `.${basename(real)}.${io.random(4)}`);
    await writeFile(beside, '', { flag: 'wx', ...(there ? { mode: there.mode } : {}) });
    made = beside;
    await writeFile(made, text);
    if (there) {
      await chmod(made, there.mode);
      await chown(made, there.uid, there.gid).catch(() => undefined);
    }
    await rename(made, real);
    return undefined;
  } catch (error) {
    if (made !== undefined) await rm(made, { force: true });
    return reasonOf(error);
  }
}

/** Messages for write errors. Node's own would name the temporary file, which means nothing to the user. */
const reasons: ReadonlyMap<unknown, string> = new Map([
  ['ENOENT', 'its folder does not exist'],
  ['EISDIR', 'it is a folder; name a file in it'],
  ['EACCES', 'permission denied'],
  ['EROFS', 'the file system is read-only'],
  ['ENOSPC', 'no space left on device'],
]);

function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return reasons.get('code' in error ? error.code : undefined) ?? error.message;
}
