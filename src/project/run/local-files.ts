// Tasks read some files of this machine only when they run: a file to copy, a lookup, an include with a computed name.
// The journal lacks their text, so a run that ends badly notes a salted digest of each, which a resume compares.

import { readFile, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { Machine } from '../../core/template.ts';
import { plainDigest, saltedDigest } from '../../runner/journal/salted-digest.ts';
import type { RunDeps } from '../../runner/run-deps.ts';
import { pathsBelow } from '../local-file.ts';

type Stamps = Readonly<Record<string, string>>;

/**
 * Returns dependencies that note the files which tasks read. `loaded` grows with the files that the playbook loads.
 * The files of earlier processes get a new stamp too, because the run itself may write to them.
 */
export function withStampedFiles(
  deps: RunDeps,
  cwd: string,
  loaded: ReadonlyMap<string, string>,
  earlier: Stamps = {},
): RunDeps {
  const atStart = new Set(loaded.keys());
  const read = new Set(Object.keys(earlier));
  const noting = (machine: Machine): Machine => {
    const text: Machine['text'] = paths => {
      for (const path of paths) read.add(path);
      return machine.text(paths);
    };
    // A copy would draw the seed, which most runs never need.
    return new Proxy(machine, { get: (target, name) => (name === 'text' ? text : Reflect.get(target, name)) });
  };
  return {
    ...deps,
    ...(deps.machine && { machine: noting(deps.machine) }),
    async localFile(name, folders, decrypts) {
      const file = await deps.localFile(name, folders, decrypts);
      read.add(deps.localPath(name, folders));
      return file;
    },
    async stampLocalFiles() {
      const paths = [...read, ...loaded.keys().filter(path => !atStart.has(path))].map(path => resolve(cwd, path));
      const stamps = await Promise.all(paths.map(async path => [path, await stampOf(path)] as const));
      return Object.fromEntries(
        stamps.flatMap(([path, stamp]) => (stamp ? [[path, saltedDigest(stamp, deps.run)]] : [])),
      );
    },
  };
}

/** Returns the files that have changed since the run stamped them. One that is gone does not count. */
export async function changedAmong(stamps: Stamps, run: string): Promise<readonly string[]> {
  const now = await Promise.all(Object.keys(stamps).map(async path => [path, await stampOf(path)] as const));
  return now
    .filter(([path, stamp]) => stamp !== undefined && stamps[path] !== saltedDigest(stamp, run))
    .map(([path]) => path);
}

async function stampOf(path: string): Promise<string | undefined> {
  const names = await pathsBelow(path).catch(() => undefined);
  if (!names) return await stampOfFile(path);
  const entries: (string | undefined)[] = [];
  for (const name of names) entries.push(name, await stampOfFile(join(path, name)));
  return plainDigest(JSON.stringify(entries));
}

/** A file that not everybody may read is known by its size and time, so that its content cannot be guessed at all. */
async function stampOfFile(path: string): Promise<string | undefined> {
  const found = await stat(path).catch(() => undefined);
  if (!found?.isFile() || isVolatile(path)) return undefined;
  if ((found.mode & 0o004) === 0) return `${found.size}@${found.mtimeMs}`;
  return await readFile(path).then(plainDigest, () => undefined);
}

/** True for a path such as /dev/stdin or /proc/uptime, which has another content at each reading. */
export const isVolatile = (path: string): boolean => /^\/(?:dev|proc|sys)\/(?!shm\/)/.test(path);
