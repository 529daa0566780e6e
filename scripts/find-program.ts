import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import type { Need } from './programs.ts';

const SYSTEM_FOLDERS = ['/usr/bin', '/usr/sbin', '/bin', '/sbin'];

/**
 * Returns the path of a declared program, or undefined if this machine lacks it. A program of a Debian package is taken
 * from the system's folders, because another one of that name, such as the Python of pyenv, is not on a new machine.
 */
export function findProgram(name: string, { debianPackage }: Need): string | undefined {
  const folders = debianPackage === undefined ? foldersOfMachine() : SYSTEM_FOLDERS;
  return folders.map(folder => join(folder, name)).find(existsSync);
}

/** The PATH without the checkout's own programs. */
function foldersOfMachine(): readonly string[] {
  return (process.env.PATH ?? '').split(delimiter).filter(folder => !folder.includes('node_modules'));
}

export function isInstalled(need: Need): boolean {
  const hasPrograms = need.programs.every(name => findProgram(name, need) !== undefined);
  return hasPrograms && (need.path === undefined || existsSync(need.path));
}
