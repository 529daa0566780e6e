import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import type { Change } from '../../core/module.ts';
import { longCachedRead } from '../../host/read-cache.ts';
import { READ_UMASK, readCommand } from '../../host/read-command.ts';
import { isOctal, modeAfter, USUAL_UMASK } from './file-mode.ts';
import type { FileStatus } from './file-status.ts';

/** The permissions that a task asks for. */
export interface WantedPermissions {
  readonly mode?: string | undefined;
  readonly owner?: string | undefined;
  readonly group?: string | undefined;
}

type Commands = readonly (readonly string[])[];

/** Reads the umask with which the task's commands run. */
export function readUmask(probe: Probe): Promise<number> {
  return longCachedRead(probe, 'constant', 'umask', async () => {
    const { stdout, stderr } = await probe.read(readCommand(['sh', '-c', READ_UMASK]));
    if (isOctal(stdout.trim())) return Number.parseInt(stdout, 8);
    throw new Failure('unknown-state', `the umask on ${probe.name} cannot be read: ${stderr.trim()}`);
  });
}

/** Reads the umask only if it has a bearing on `mode`: for letters without a class, or letters for a new file. */
export async function umaskFor(
  probe: Probe,
  mode: string | undefined,
  status: FileStatus | undefined,
): Promise<number> {
  const matters = mode !== undefined && !isOctal(mode) && (status === undefined || /(?:^|,)[-+=]/.test(mode));
  return matters ? await readUmask(probe) : USUAL_UMASK;
}

/** The mode of a file or directory that has just been created. */
export const newMode = (type: 'directory' | 'file', umask: number): number =>
  (type === 'directory' ? 0o777 : 0o666) & ~umask;

/** The file or directory to which a mode is applied. */
export interface ModeTarget {
  /** Undefined if the file is still to be created. */
  readonly status: FileStatus | undefined;
  readonly type: 'directory' | 'file';
  readonly umask: number;
}

/** The mode that a file will have, in octal without leading zeros. */
function wantedMode(mode: string, { status, type, umask }: ModeTarget): string {
  const isDirectory = (status?.type ?? type) === 'directory';
  return modeAfter(mode, { mode: status?.mode ?? newMode(type, umask).toString(8), isDirectory }, umask);
}

/** Formats the wanted mode for chmod(1), which needs five digits to clear the setuid and setgid bits of a directory. */
export function modeArgument(mode: string, target: ModeTarget): string {
  const hasSetId = target.status?.type === 'directory' && target.status.mode.length > 3;
  return wantedMode(mode, target).padStart(hasSetId ? 5 : 4, '0');
}

/** The changes of mode, owner and group. */
export function permissionChanges(
  path: string,
  target: ModeTarget,
  { mode, owner, group }: WantedPermissions,
): readonly Change[] {
  const { status } = target;
  const differs = (what: string, before: string | undefined, after: string | undefined): readonly Change[] =>
    after === undefined || before === after
      ? []
      : [{ what: `${path}: ${what}`, after, ...(before === undefined ? {} : { before }) }];
  return [
    ...differs('mode', status?.mode, mode === undefined ? undefined : wantedMode(mode, target)),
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
