// Tasks read some files of this machine only when they run: a file to copy, a lookup, an include with a computed name.
// The journal lacks their text, so a run that ends badly notes their sizes and times, and a resume compares those.

import { readdir, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { digest } from '../../core/digest.ts';
import type { Machine } from '../../core/template.ts';
import type { RunDeps } from '../../runner/run-deps.ts';

type Stamps = Readonly<Record<string, string>>;

/** Returns dependencies that note the files which tasks read. `loaded` grows with the files that the playbook loads. */
export function withStampedFiles(deps: RunDeps, cwd: string, loaded: ReadonlyMap<string, string>): RunDeps {
  const atStart = new Set(loaded.keys());
  const read = new Set<string>();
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
      return Object.fromEntries(stamps.flatMap(([path, stamp]) => (stamp === undefined ? [] : [[path, stamp]])));
    },
  };
}

/** Returns the files that have changed since they were stamped. One that is gone does not count. */
export async function changedAmong(stamps: Stamps): Promise<readonly string[]> {
  const now = await Promise.all(Object.keys(stamps).map(async path => [path, await stampOf(path)] as const));
  return now.filter(([path, stamp]) => stamp !== undefined && stamp !== stamps[path]).map(([path]) => path);
}

/** The content is left out, because its hash could give a password away. */
async function stampOf(path: string): Promise<string | undefined> {
  const found = await stat(path).catch(() => undefined);
  if (found?.isFile()) return `${found.size}@${found.mtimeMs}`;
  if (!found?.isDirectory()) return undefined;
  const names = await readdir(path, { recursive: true }).catch(() => []);
  const entries = await Promise.all(names.toSorted().map(name => stat(join(path, name)).catch(() => undefined)));
  const files = entries.filter(entry => entry?.isFile()).map(entry => [entry?.size, entry?.mtimeMs]);
  return digest('sha256', JSON.stringify([names.toSorted(), files])).toString('hex');
}
