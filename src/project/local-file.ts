import { statSync } from 'node:fs';
import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { Failure } from '../core/failure.ts';
import type { LocalFile } from '../core/host.ts';
import { orUndefined } from '../core/limits/or-undefined.ts';
import type { Io } from '../io/io.ts';
import { type KindOf, pathsOf, whyNoFile } from '../language/analysis/local-files.ts';

const VAULT_HEADER = '$ANSIBLE_VAULT;';

/**
 * Resolves a local path against the first folder that contains it, or else against the last folder, which is the
 * playbook's. A trailing slash is kept.
 */
export function localPath(io: Io, name: string, folders: readonly string[]): string {
  const paths = pathsOf(name.replace(/^~(?=\/|$)/, io.env.HOME ?? '~'), folders);
  const path = paths.find(one => kindOfLocal(io)(one) !== undefined) ?? paths.at(-1) ?? name;
  return resolve(io.cwd, path) + (name.endsWith('/') ? '/' : '');
}

/** The size limit for a file to send, because it is held in memory and sent through a pipe. */
const MAX_BYTES = 64 * 2 ** 20;

export function kindOfLocal(io: Io): KindOf {
  return path => {
    const found = orUndefined(() => statSync(resolve(io.cwd, path)));
    if (!found) return undefined;
    if (found.isFile()) return 'file';
    return found.isDirectory() ? 'directory' : 'other';
  };
}

/** Returns a `readLocalFile` that keeps one copy in memory of a file that many hosts get. */
export function sharingReader(
  io: Io,
): (name: string, folders: readonly string[], decrypts: boolean) => Promise<LocalFile> {
  const reading = new Map<string, Promise<LocalFile>>();
  const inUse = new Map<string, WeakRef<LocalFile>>();
  return (name, folders, decrypts) => {
    const key = JSON.stringify([name, folders, decrypts]);
    // A later host reads the file again, because a task may have changed it.
    const read = async (): Promise<LocalFile> => {
      const file = await readLocalFile(io, name, folders, decrypts).finally(() => reading.delete(key));
      const shared = inUse.get(key)?.deref();
      if (shared && isDeepStrictEqual(shared, file)) return shared;
      inUse.set(key, new WeakRef(file));
      return file;
    };
    return reading.getOrInsertComputed(key, read);
  };
}

/**
 * Reads the local file or directory that a module's parameter names, from the first folder that has it. Throws Failure
 * `file-not-found` if none has it, `invalid-value` if it is larger than 64 MiB or has a circular link, and `encrypted-value` if it must be
 * decrypted and no given password fits.
 */
export async function readLocalFile(
  io: Io,
  name: string,
  folders: readonly string[],
  decrypts: boolean,
): Promise<LocalFile> {
  const why = whyNoFile({ name, folders }, kindOfLocal(io));
  for (const path of why === undefined ? pathsOf(name, folders) : []) {
    const found = await readPath(resolve(io.cwd, path), path);
    if (!found) continue;
    const opened = (file: LocalFile): LocalFile => (decrypts ? decrypted(io, file) : file);
    if (!found.isDirectory) return opened(found.file);
    return { ...found.file, entries: (await readEntries(resolve(io.cwd, path))).map(opened) };
  }
  const { message = `${name} cannot be read on this machine`, hint } = why ?? {};
  throw new Failure('file-not-found', message, { note: hint });
}

/** Reads a local file or directory, and names the result `path`. Returns undefined if it cannot be read. */
async function readPath(
  absolute: string,
  path: string,
): Promise<{ readonly file: LocalFile; readonly isDirectory: boolean } | undefined> {
  const found = await stat(absolute).catch(() => undefined);
  if (!found?.isFile() && !found?.isDirectory()) return undefined;
  const isDirectory = found.isDirectory();
  if (!isDirectory && found.size > MAX_BYTES) throw tooLarge(path);
  const bytes = isDirectory ? new Uint8Array() : await readFile(absolute).catch(() => undefined);
  const mode = (found.mode & 0o7777).toString(8);
  const isPrivate = (found.mode & 0o004) === 0;
  return bytes && { isDirectory, file: { path, bytes, mode, ...(isPrivate ? { private: true } : {}) } };
}

async function readEntries(directory: string): Promise<readonly LocalFile[]> {
  const entries: LocalFile[] = [];
  let size = 0;
  for (const name of await pathsBelow(directory)) {
    const entry = await readPath(join(directory, name), name);
    if (!entry) continue;
    size += entry.file.bytes.length;
    if (size > MAX_BYTES) throw tooLarge(directory);
    entries.push(entry.isDirectory ? { ...entry.file, entries: [] } : entry.file);
  }
  return entries;
}

/** Lists everything below a directory, sorted, and follows links. Throws Failure `invalid-value` for a circular one. */
export async function pathsBelow(directory: string): Promise<readonly string[]> {
  const found: string[] = [];
  const enter = async (folder: string, around: readonly string[]): Promise<void> => {
    const place = join(directory, folder);
    const real = await realpath(place);
    if (around.some(outer => `${outer}/`.startsWith(join(real, '/'))))
      throw new Failure('invalid-value', `${place} is a link to a directory around it, so a copy would never end`, {
        note: 'remove that link, or name a directory without it',
      });
    for (const name of await readdir(place)) {
      const path = join(folder, name);
      found.push(path);
      const target = await stat(join(directory, path)).catch(() => undefined);
      if (target?.isDirectory()) await enter(path, [...around, real]);
    }
  };
  await enter('', []);
  return found.toSorted();
}

/** Decrypts an Ansible Vault file for sending to hosts. Any other file is returned unchanged. */
function decrypted({ vault }: Io, file: LocalFile): LocalFile {
  const beginning = Buffer.from(file.bytes.subarray(0, VAULT_HEADER.length)).toString('latin1');
  if (beginning !== VAULT_HEADER) return file;
  const bytes = vault?.openBytes(Buffer.from(file.bytes).toString('latin1'));
  if (bytes) return { ...file, bytes, private: true };
  throw new Failure('encrypted-value', `${file.path} is encrypted with Ansible Vault, and no given password opens it`, {
    note: 'give the password with --vault-password-file FILE, or send the file as it is with `decrypt: false`',
  });
}

function tooLarge(path: string): Failure {
  return new Failure('invalid-value', `${path} is larger than 64 MiB, the limit for files to send`, {
    note: 'put it where the host can read it, such as /cm/shared, and use remote_src or rsync_dir',
  });
}
