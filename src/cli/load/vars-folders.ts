import { readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Listed, VarsFolders } from '../../language/inventory/vars-beside.ts';
import type { Io } from '../io.ts';
import { readOpened } from './vault.ts';

/** Gives access to files and folders of this machine, and follows links. */
export function varsFolders(io: Io): VarsFolders {
  return {
    readFile: readOpened(io),
    list: path => {
      const folder = resolve(io.cwd, path);
      try {
        return readdirSync(folder).flatMap(name => listedAt(folder, name) ?? []);
      } catch {
        return undefined;
      }
    },
  };
}

/** Undefined for a link that leads nowhere. */
function listedAt(folder: string, name: string): Listed | undefined {
  const found = statSync(join(folder, name), { throwIfNoEntry: false });
  return found && { name, isFolder: found.isDirectory() };
}
