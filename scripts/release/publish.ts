import { access, constants, copyFile, mkdir, readdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { checksumList, SUMS } from './release.ts';

/** Makes sure that a release can go to a folder without costing anybody a file. All its names but one begin with `quorate`. */
export async function checkFolder(folder: string): Promise<void> {
  await mkdir(folder, { recursive: true });
  await access(folder, constants.W_OK);
  const sums = await readFile(join(folder, SUMS), 'utf8').catch(() => '');
  if (sums.split('\n').every(line => line === '' || /^\w{64} {2}quorate[-_]\d/.test(line))) return;
  throw new Error(`${join(folder, SUMS)} is not that of a release, and would be replaced\n  → name another folder`);
}

/** Copies the finished files and their checksums to `folder`, where only files of the same names change. Returns their paths. */
export async function publish(made: string, folder: string): Promise<readonly string[]> {
  const names = (await readdir(made)).toSorted();
  await writeFile(join(made, SUMS), await checksumList(made, names));
  const all = [...names, SUMS];
  for (const name of all) {
    // Renamed, so that nobody sees half a file, and a link of that name is replaced and not followed.
    const partial = join(folder, `.${name}.${process.pid}`);
    await copyFile(join(made, name), partial, constants.COPYFILE_EXCL);
    await rename(partial, join(folder, name));
  }
  return all.map(name => join(folder, name));
}
