import { lstat, readdir } from 'node:fs/promises';
import { isAbsolute, join, resolve } from 'node:path';

/**
 * Returns the folders whose copies of members hold etcd's private keys (`NODE/etc`), as a copy by hand or by the first
 * release does. Root on any node that mounts such a folder can read the keys. Links are not followed, because anybody
 * with write access could create them.
 */
export async function foldersWithKeys(given: readonly string[]): Promise<readonly string[]> {
  const folders = [...new Set(given.filter(isAbsolute).map(folder => resolve(folder)))];
  const found = await Promise.all(folders.map(hasKeys));
  return folders.filter((_, at) => found[at]);
}

async function hasKeys(folder: string): Promise<boolean> {
  const nodes = await readdir(folder, { withFileTypes: true }).catch(() => []);
  const etcs = nodes.filter(entry => entry.isDirectory()).map(entry => join(folder, entry.name, 'etc'));
  const names = await Promise.all(etcs.map(namesIn));
  return names.flat().some(name => /\.key$|key\.pem$/.test(name));
}

async function namesIn(folder: string): Promise<readonly string[]> {
  const found = await lstat(folder).catch(() => undefined);
  return found?.isDirectory() ? await readdir(folder).catch(() => []) : [];
}
