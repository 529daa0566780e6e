import type { FileAccess } from './read-file.ts';
import { namedScript } from './scripts/named-script.ts';

export const INSTALL_FILES = namedScript('install-files');

/** A file to create or replace. Without a mode and an owner, it keeps those that it has. */
export interface Installation extends Partial<FileAccess> {
  readonly path: string;
  /** The file on the same host that has the new contents. By default they come from stdin. */
  readonly from?: string;
}

/**
 * Returns the command that installs several files together. A replaced file keeps its ACL, its extended attributes and
 * its links. Its old contents are kept as `FILE.~N~`, unless `backup` is `no-backup`.
 */
export const installFilesArgv = (
  files: readonly Installation[],
  backup: 'backup' | 'no-backup' = 'backup',
): readonly string[] => [
  'sh',
  '-c',
  INSTALL_FILES,
  'install',
  backup,
  ...files.flatMap(({ path, from = '-', mode = '', owner = '' }) => [path, from, mode, owner]),
];

/** Returns the command that installs stdin as one file. */
export const installArgv = (path: string, access: Partial<FileAccess> = {}): readonly string[] =>
  installFilesArgv([{ ...access, path }]);
