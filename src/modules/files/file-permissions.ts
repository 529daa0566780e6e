import type { Change } from '../../core/module.ts';
import { modeAfter } from './file-mode.ts';
import type { FileStatus } from './file-status.ts';

/** The permissions that a task asks for. */
export interface WantedPermissions {
  readonly mode?: string | undefined;
  readonly owner?: string | undefined;
  readonly group?: string | undefined;
}

type Commands = readonly (readonly string[])[];

/** The initial mode of a new file or directory under the usual umask. */
const NEW = { directory: '755', file: '644' } as const;

/** The mode that a file will have, in octal without leading zeros. */
export function wantedMode(mode: string, status: FileStatus | undefined, type: 'directory' | 'file'): string {
  const isDirectory = (status?.type ?? type) === 'directory';
  return modeAfter(mode, { mode: status?.mode ?? NEW[type], isDirectory });
}

/** Formats the wanted mode for chmod(1), which needs five digits to clear the setuid and setgid bits of a directory. */
export function modeArgument(mode: string, status: FileStatus | undefined, type: 'directory' | 'file'): string {
  const hasSetId = status?.type === 'directory' && status.mode.length > 3;
  return wantedMode(mode, status, type).padStart(hasSetId ? 5 : 4, '0');
}

/** The changes of mode, owner and group. */
export function permissionChanges(
  path: string,
  status: FileStatus | undefined,
  { mode, owner, group }: WantedPermissions,
  type: 'directory' | 'file' = 'file',
): readonly Change[] {
  const differs = (what: string, before: string | undefined, after: string | undefined): readonly Change[] =>
    after === undefined || before === after
      ? []
      : [{ what: `${path}: ${what}`, after, ...(before === undefined ? {} : { before }) }];
  return [
    ...differs('mode', status?.mode, mode === undefined ? undefined : wantedMode(mode, status, type)),
    ...(owner === String(status?.uid) ? [] : differs('owner', status?.owner, owner)),
    ...(group === String(status?.gid) ? [] : differs('group', status?.group, group)),
  ];
}

/** Returns the commands that set the owner, group and mode of paths. With `ofLink`, they do not follow links. */
export function permissionCommands(
  paths: readonly string[],
  { mode, owner, group }: WantedPermissions,
  { ofLink = false }: { readonly ofLink?: boolean } = {},
): Commands {
  const owned = `${owner ?? ''}${group === undefined ? '' : `:${group}`}`;
  return [
    ...(owned === '' ? [] : [['chown', ...(ofLink ? ['-h'] : []), owned, '--', ...paths]]),
    // `chmod` must follow `chown`, which clears setuid and setgid.
    ...(mode === undefined || ofLink ? [] : [['chmod', mode, '--', ...paths]]),
  ];
}

/** A directory that a task creates. Without a mode, the umask decides. */
export interface NewDirectory {
  readonly path: string;
  readonly mode?: string | undefined;
}

/** Returns the commands that create directories, which must be listed outermost first. */
export function directoryCommands(directories: readonly NewDirectory[], { owner, group }: WantedPermissions): Commands {
  if (directories.length === 0) return [];
  const commands: string[][] = [];
  for (const [index, { path, mode }] of directories.entries()) {
    // Neighbours with the same mode share one command.
    if (index === 0 || directories[index - 1]?.mode !== mode)
      commands.push(['mkdir', '-p', ...(mode === undefined ? [] : ['-m', mode]), '--']);
    commands.at(-1)?.push(path);
  }
  const paths = directories.map(({ path }) => path);
  return [...commands, ...permissionCommands(paths, { owner, group })];
}
