import { Failure } from '../../core/failure.ts';
import type { Risk } from '../../core/guard.ts';
import { fileRisk } from '../../core/guard.ts';
import type { Host, LocalFile, Probe } from '../../core/host.ts';
import { type ManualStep, shellCommand } from '../../core/manual-steps.ts';
import type { Change, Differs, Observation } from '../../core/module.ts';
import type { Static } from '../../core/schema.ts';
import { readCommand } from '../../host/read-command.ts';
import { plainPath } from '../common/paths.ts';
import { runChecked } from '../common/run-checked.ts';
import { directoryCommands, type NewDirectory, type WantedPermissions } from './file-permissions.ts';
import { attributesOf, fileStatus, missingParents } from './file-status.ts';
import {
  directoryModeOf,
  type FileState,
  type FileToWrite,
  observeFile,
  risksOfWriting,
  stepsOfWriting,
  writeFile,
  type writeResult,
} from './write-file.ts';

type Result = Static<typeof writeResult>;

/** The state that `copy` finds on the host, for one file or for a whole directory. */
export interface CopyState {
  /** Directories that do not exist yet, outermost first. */
  readonly newDirectories: readonly NewDirectory[];
  /** Symbolic links that differ or do not exist yet. */
  readonly newLinks: readonly { readonly path: string; readonly target: string }[];
  readonly parts: readonly { readonly file: FileToWrite; readonly found: FileState; readonly differs: boolean }[];
}

/** Compares files with those on the host. The result is that of the last one. */
export async function observeCopy(
  probe: Probe,
  files: readonly FileToWrite[],
): Promise<Observation<CopyState, Result>> {
  const parts: CopyState['parts'][number][] = [];
  const changes: Change[] = [];
  let result: Result | undefined;
  let current: Differs<unknown>['current'];
  for (const file of files) {
    const observation = await observeFile(probe, file);
    if (observation.kind === 'unknown') return observation;
    parts.push({ file, found: observation.state, differs: observation.kind === 'differs' });
    if (observation.kind === 'differs') changes.push(...observation.changes);
    else result = observation.result;
    if (observation.kind === 'differs') current = observation.current;
  }
  const state = { newDirectories: [], newLinks: [], parts };
  return changes.length > 0 || result === undefined
    ? { kind: 'differs', state, changes, current }
    : { kind: 'same', state, result };
}

/** An entry of the source directory. A file has either its content or its path on the host. */
export type Entry = Pick<LocalFile, 'path' | 'mode'> & {
  /** True if the entry is not world-readable. */
  readonly isPrivate: boolean;
  readonly isDirectory: boolean;
  readonly bytes?: Uint8Array;
  readonly hostFile?: string;
  /** The target, if the entry is a symbolic link. */
  readonly target?: string;
};

export const entriesOf = (files: readonly LocalFile[]): readonly Entry[] =>
  files.map(file => ({ ...file, isPrivate: file.private === true, isDirectory: file.entries !== undefined }));

/**
 * Lists the entries of a directory on the host. As in Ansible, links are copied as links. Throws Failure `task-failed`.
 */
export async function entriesOnHost(probe: Probe, directory: string): Promise<readonly Entry[]> {
  const argv = ['find', `${directory}/`, '-mindepth', '1', '-printf', '%y %m\\0%P\\0%l\\0'];
  const { code, stdout, stderr } = await probe.read(readCommand(argv));
  if (code !== 0) throw new Failure('task-failed', `${directory} on ${probe.name}: ${stderr.trim()}`);
  return [...stdout.matchAll(/([A-Za-z]) (\d+)\0([^\0]*)\0([^\0]*)\0/g)].map(
    ([, type, mode = '', path = '', target = '']) => {
      const entry = { path, mode, isPrivate: !/[4-7]$/.test(mode), isDirectory: type === 'd' };
      return type === 'l' ? { ...entry, target } : { ...entry, hostFile: `${directory}/${path}` };
    },
  );
}

/** Returns the mode of a directory that is copied. Without `directory_mode`, one on the host keeps its own. */
function modeOfCopy({ hostFile, mode }: Entry, wanted: FileToWrite): string | undefined {
  return directoryModeOf(wanted) ?? (hostFile === undefined ? undefined : mode);
}

/** Compares a directory with the one at `dest`. `mode` is that of the files. */
export async function observeDirectory(
  probe: Probe,
  { src = '', dest }: { readonly src?: string; readonly dest: string },
  wanted: FileToWrite,
  entries: readonly Entry[],
): Promise<Observation<CopyState, Result>> {
  const top = plainPath(src.endsWith('/') ? dest : `${dest}/${wanted.name}`);
  const below = entries.filter(one => one.isDirectory);
  const modes = new Map([
    ...[...(await missingParents(probe, top)), top].map(path => [path, directoryModeOf(wanted)] as const),
    ...below.map(one => [plainPath(`${top}/${one.path}`), modeOfCopy(one, wanted)] as const),
  ]);
  const newDirectories: NewDirectory[] = [];
  for (const [path, mode] of modes) {
    const status = await fileStatus(probe, path, true);
    if (status !== undefined && 'why' in status) return { kind: 'unknown', why: status.why };
    if (status === undefined) newDirectories.push({ path, mode });
  }
  const newLinks: CopyState['newLinks'][number][] = [];
  for (const { path, target } of entries) {
    if (target === undefined) continue;
    const { stdout } = await probe.read(readCommand(['readlink', '-n', '--', `${top}/${path}`]));
    if (stdout !== target) newLinks.push({ path: `${top}/${path}`, target });
  }
  const files = entries.flatMap((one): readonly FileToWrite[] => {
    if (one.isDirectory || one.target !== undefined) return [];
    const ownMode = wanted.mode === 'preserve' ? one.mode : wanted.mode;
    const part = { ...wanted, name: undefined, dest: `${top}/${one.path}`, createsDirectory: true as const };
    const content: Pick<FileToWrite, 'bytes' | 'hostFile' | 'sourceMode'> = one.bytes
      ? { bytes: one.bytes }
      : { hostFile: one.hostFile ?? '', sourceMode: one.mode ?? '644' };
    return [{ ...part, ...content, isPrivate: one.isPrivate, mode: ownMode }];
  });
  const observation = await observeCopy(probe, files);
  if (observation.kind === 'unknown') return observation;
  const state = { ...observation.state, newDirectories, newLinks };
  const created = newDirectories.map(({ path }) => ({ what: path, before: 'absent', after: 'a directory' }));
  const linked = newLinks.map(({ path, target }) => ({ what: path, after: `a link to ${target}` }));
  const changes = [...created, ...linked, ...(observation.kind === 'differs' ? observation.changes : [])];
  if (changes.length > 0) return { kind: 'differs', state, changes };
  const status = await fileStatus(probe, top, true);
  const unknown = { mode: '', owner: '', group: '', uid: 0, gid: 0, size: 0 };
  const about = attributesOf(status && 'mode' in status ? status : unknown);
  return { kind: 'same', state, result: { dest: top, path: top, checksum: '', state: 'directory', ...about } };
}

/** All the files belong to one task, so the risk of wiping a member is reported only once. */
export function risksOfCopy({ parts }: CopyState): readonly Risk[] {
  const changed = parts.filter(({ differs }) => differs);
  const wipe = changed.flatMap(({ file, found }) => risksOfWriting(file, found)).find(({ kind }) => kind === 'service');
  if (wipe) return [wipe];
  return changed.slice(0, 1).map(({ found }) =>
    fileRisk(
      found.host,
      changed.map(part => part.found.path),
    ),
  );
}

/** The commands that create directories and links. */
function preparations(
  { newDirectories, newLinks }: CopyState,
  given: WantedPermissions,
): readonly (readonly string[])[] {
  return [
    ...directoryCommands(newDirectories, given),
    ...newLinks.map(({ path, target }) => ['ln', '-sfnT', '--', target, path]),
  ];
}

export async function writeCopy(
  host: Host,
  state: CopyState,
  given: WantedPermissions,
): Promise<{ backup_file?: string }> {
  const { parts } = state;
  for (const argv of preparations(state, given)) await runChecked(host, argv);
  let written: { backup_file?: string } = {};
  for (const { file, found } of parts.filter(({ differs }) => differs))
    written = { ...written, ...(await writeFile(host, file, found)) };
  return written;
}

/** Returns the shell commands for a copy, or none if one of the files cannot be typed. */
export function stepsOfCopy(host: string, state: CopyState, given: WantedPermissions): readonly ManualStep[] {
  const { parts } = state;
  const steps = parts.map(({ file, found }) => stepsOfWriting(file, host, found));
  if (steps.some((one, i) => one.length === 0 && parts[i]?.found.same === false)) return [];
  return [...preparations(state, given).map(argv => ({ host, command: shellCommand(argv) })), ...steps.flat()];
}
