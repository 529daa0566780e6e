// Writes a file to a host for `copy` and `template`. This is a single procedure, so it stays in one long file.

import { posix } from 'node:path';
import { digest } from '../../core/digest.ts';
import { Failure } from '../../core/failure.ts';
import { fileRisk, type Risk } from '../../core/guard.ts';
import { type Host, INPUT_FILE, PRIVATE_KEY, type Probe } from '../../core/host.ts';
import { type ManualStep, shellCommand } from '../../core/manual-steps.ts';
import type { Change, Observation } from '../../core/module.ts';
import { type Static, Type } from '../../core/schema.ts';
import { givenAccess } from '../../etcd/client/access.ts';
import { ENVIRONMENT_MODULE } from '../../etcd/client/schemas.ts';
import { readCommand } from '../../host/read-command.ts';
import { COPY_FILE } from '../../host/scripts/write-file.ts';
import { touchesDataDirectory } from '../../host/shell-analysis/data-directory.ts';
import { splitWords } from '../commands/command-words.ts';
import { HOST_PATH } from '../common/paths.ts';
import { runChecked } from '../common/run-checked.ts';
import { serviceRisk } from '../common/service-risk.ts';
import { MAX_TEXT_BYTES, withTexts } from '../common/texts.ts';
import { FILE_MODE, permissionParams } from './file-params.ts';
import {
  directoryCommands,
  modeArgument,
  type NewDirectory,
  newMode,
  permissionChanges,
  permissionCommands,
  readUmask,
  umaskFor,
  type WantedPermissions,
} from './file-permissions.ts';
import { attributesOf, type FileStatus, fileStatus, missingParents } from './file-status.ts';
import { checksumOf } from './stat.ts';

/** The parameters that `copy` and `template` share. */
export const writeParams = {
  dest: Type.String({
    ...HOST_PATH,
    description:
      'The path of the file to write. If it is a directory or ends with `/`, the file keeps its name in it. The directory of a file must exist.',
  }),
  force: Type.Boolean({
    default: true,
    description: 'Replace a file with another content. If false, only a missing file is written.',
  }),
  follow: Type.Boolean({
    default: false,
    description: 'If `dest` is a symbolic link, write the file that it leads to. If false, the link is replaced.',
  }),
  backup: Type.Boolean({
    default: false,
    description: 'Keep the old file next to the new one, as `NAME.NUMBER.YYYY-MM-DD@HH:MM:SS~` (UTC).',
  }),
  validate: Type.Optional(
    Type.String({
      pattern: '%s',
      description:
        'A command that checks the new content before it is put in place, such as `visudo -cf %s`. `%s` is the path of a temporary file.',
    }),
  ),
  ...permissionParams,
  mode: Type.Optional(
    Type.String({
      ...FILE_MODE,
      pattern: `${FILE_MODE.pattern}|^preserve$`,
      description:
        'The permissions: octal such as `0644`, symbolic such as `u=rw,g=r`, or `preserve` for those of `src`. By default, a new file gets `0600` if it contains a secret or a private key, or is a plain copy of a file that not everybody can read; otherwise the umask decides.',
    }),
  ),
  environment_module: ENVIRONMENT_MODULE,
};

export const writeResult = Type.Object({
  dest: Type.String(),
  path: Type.String({ description: 'The same as `dest`.' }),
  checksum: Type.String({ description: "SHA-1, hex; '' for a directory." }),
  md5sum: Type.Optional(Type.String({ description: 'MD5, hex, if the content comes from this machine.' })),
  backup_file: Type.Optional(Type.String({ description: 'The path of the backup, if one was made.' })),
  state: Type.String({ description: '`file`, or `directory` if one was copied.' }),
  mode: Type.String({ description: 'Four octal digits.' }),
  owner: Type.String(),
  group: Type.String(),
  uid: Type.Integer(),
  gid: Type.Integer(),
  size: Type.Integer({ description: 'Bytes.' }),
});

/** The file to write. */
export interface FileToWrite extends WantedPermissions {
  readonly dest: string;
  /** The file name to use if `dest` is a directory. Undefined for inline content. */
  readonly name: string | undefined;
  /** The content to write. If it is absent, the content is copied from `hostFile`. */
  readonly bytes?: Uint8Array;
  readonly hostFile?: string;
  /** True if `bytes` are text from the playbook, which a person could type. */
  readonly isTyped: boolean;
  /** True if not every user may read the source. */
  readonly isPrivate: boolean;
  /** The mode that comes with the content if the task does not specify one, whether the file is new or replaced. */
  readonly sourceMode?: string;
  /** True if the task creates the file's directory, should it be missing. */
  readonly createsDirectory?: true;
  readonly directory_mode?: string;
  readonly force: boolean;
  readonly follow: boolean;
  readonly backup: boolean;
  readonly validate?: string;
  readonly environment_module: string;
}

export interface FileState {
  readonly host: string;
  /** The path to write, which is in `dest` if that is a directory. */
  readonly path: string;
  /** The existing file's status, or undefined if there is no such file. */
  readonly status: FileStatus | undefined;
  /** The directories above the file that must be created first. */
  readonly newDirectories?: readonly NewDirectory[] | undefined;
  readonly same: boolean;
  /** The SHA-256 of the new content. */
  readonly wanted: string;
  /** A summary of the changed lines, if both the old and the new content are text. */
  readonly lines: string;
  /** The permissions that the file will have. */
  readonly mode: string;
}

export const directoryModeOf = ({ directory_mode }: FileToWrite): string | undefined =>
  directory_mode === 'preserve' ? undefined : directory_mode;

/** Compares the file on the host with the one to write. */
export async function observeFile(
  probe: Probe,
  given: FileToWrite,
): Promise<Observation<FileState, Static<typeof writeResult>>> {
  const target = await findTarget(probe, given.dest, given.name, given.follow);
  if ('why' in target) return { kind: 'unknown', why: target.why };
  const { path, status, missing } = target;
  if (status !== undefined && status.type !== 'file' && status.type !== 'link') {
    throw new Failure('task-failed', `${path} on ${probe.name} is not a regular file but a ${status.type}`);
  }
  if (status === undefined && missing === undefined && !given.createsDirectory) await requireDirectory(probe, path);
  const { bytes, hostFile = '' } = given;
  const wanted = bytes ? digest('sha256', bytes).toString('hex') : await checksumOf(probe, hostFile, 'sha256');
  const isFile = status?.type === 'file';
  const isKept = status !== undefined && !given.force;
  const same = isKept || (isFile && (await checksumOf(probe, path, 'sha256')) === wanted);
  const replaced = isFile ? status : undefined;
  const lines =
    same || !bytes || !replaced || replaced.size > MAX_TEXT_BYTES ? '' : await lineChange(probe, path, bytes);
  const takesSourceMode = replaced !== undefined && !same && given.mode === undefined;
  const wantedMode = takesSourceMode ? given.sourceMode : given.mode;
  const modeTarget = { status: replaced, type: 'file', umask: await umaskFor(probe, wantedMode, replaced) } as const;
  const isSecret = wantedMode === undefined && !replaced && (await isSecretFile(probe, given));
  const mode =
    wantedMode === undefined
      ? (replaced?.mode ?? (await defaultMode(probe, given, isSecret)))
      : modeArgument(wantedMode, modeTarget);
  const found: FileState = {
    host: probe.name,
    path,
    status,
    same,
    wanted,
    lines,
    mode,
    newDirectories: missing?.map(directory => ({ path: directory, mode: directoryModeOf(given) })),
  };
  const permissions = permissionChanges(path, modeTarget, { ...given, mode: wantedMode });
  const [content, ...others] = isKept ? [] : [...contentChanges(found, isSecret), ...permissions];
  const changes =
    probe.diff && !same && content
      ? [await withContent(probe, given, content, found), ...others]
      : [...(content ? [content] : []), ...others];
  if (changes.length > 0 || status === undefined)
    return {
      kind: 'differs',
      state: found,
      changes,
      current: { dest: path, path, ...(status && attributesOf(status)) },
    };
  return { kind: 'same', state: found, result: await resultOf(probe, given, found, status) };
}

/** Fails before any change if a new file has no directory. In check mode, a skipped task may be the one that creates it. */
async function requireDirectory(probe: Probe, path: string): Promise<void> {
  const directory = posix.dirname(path);
  if (probe.check || (await fileStatus(probe, directory, true)) !== undefined) return;
  throw new Failure(
    'task-failed',
    `the directory ${directory} does not exist on ${probe.name}, so nothing was written`,
    {
      note: 'create it first, with `file` and `state: directory`',
      result: { msg: `Destination directory ${directory} does not exist` },
    },
  );
}

export function risksOfWriting(
  given: Partial<Pick<FileToWrite, 'environment_module'>>,
  { host, path, same }: Pick<FileState, 'host' | 'path' | 'same'>,
): readonly Risk[] {
  if (same || !(touchesDataDirectory(path) || /\/member\/(wal|snap)\//.test(path))) return [fileRisk(host, [path])];
  return [{ ...serviceRisk('wipe', [host], givenAccess(given)), path }];
}

/** Validates the new content, backs up the old file if requested, and replaces the file atomically. */
export async function writeFile(host: Host, given: FileToWrite, found: FileState): Promise<{ backup_file?: string }> {
  const { path, status, same, mode, newDirectories = [] } = found;
  const { bytes, hostFile = '', validate } = given;
  if (!same && validate !== undefined) await checkContent(host, validate, given);
  const kept = given.backup && status !== undefined && !same ? backupPath(path, host.clock.now()) : '';
  if (kept !== '') await runChecked(host, ['cp', '-p', '--', path, kept]);
  for (const argv of directoryCommands(newDirectories, given)) await runChecked(host, argv);
  if (!same && bytes) await host.writeFile(path, bytes, Number.parseInt(mode, 8));
  if (!same && !bytes) await runChecked(host, ['sh', '-c', COPY_FILE, 'sh', path, mode, hostFile]);
  const owner = (await hasItsOwner(host, given, found)) ? {} : ownership(given, status);
  for (const argv of permissionCommands([path], { ...owner, mode })) await runChecked(host, argv);
  return kept === '' ? {} : { backup_file: kept };
}

/** True for a program that needs no `chown`, which would clear its capabilities even if the owner stayed the same. */
async function hasItsOwner(host: Host, given: FileToWrite, { path, status }: FileState): Promise<boolean> {
  if (status?.type !== 'file' || (Number.parseInt(status.mode, 8) & 0o111) === 0) return false;
  const written = await fileStatus(host, path, false);
  if (written === undefined || 'why' in written) return false;
  return permissionChanges(path, { status: written, type: 'file', umask: 0 }, ownership(given, status)).length === 0;
}

/**
 * Names a backup as Ansible does, but with milliseconds in place of the process ID. Programs that read a whole
 * directory skip names that end with `~`.
 */
function backupPath(path: string, nowMs: number): string {
  const time = new Date(nowMs);
  return `${path}.${time.getUTCMilliseconds()}.${time.toISOString().slice(0, 19).replace('T', '@')}~`;
}

/** Content up to this number of characters is shown in the manual command. */
const MAX_TYPED_LENGTH = 500;

/**
 * Returns the shell commands that write the file, or none if they could not be typed, as for long content or a file
 * from another machine.
 */
export function stepsOfWriting(given: FileToWrite, host: string, found: FileState): readonly ManualStep[] {
  const { path, status, same, mode, newDirectories = [] } = found;
  const { bytes, hostFile, backup, isTyped } = given;
  const text = bytes && isTyped ? new TextDecoder().decode(bytes) : undefined;
  if (!same && hostFile === undefined && (text === undefined || text.length > MAX_TYPED_LENGTH)) return [];
  const to = shellCommand([path]);
  const written =
    hostFile === undefined
      ? `printf %s ${shellCommand([text ?? ''])} > ${to}`
      : `cp -- ${shellCommand([hostFile])} ${to}`;
  const commands = [
    ...(backup && status !== undefined && !same ? [`cp -p -- ${to} ${to}.$$.$(date -u +%F@%T)~`] : []),
    ...directoryCommands(newDirectories, given).map(shellCommand),
    ...(same ? [] : [written]),
    ...permissionCommands([path], { ...ownership(given, status), mode }).map(shellCommand),
  ];
  return commands.map(command => ({ host, command }));
}

type Target = Pick<FileState, 'path' | 'status'> & { readonly missing?: readonly string[] };

/**
 * Resolves the path to write. It is inside `dest` if that is a directory. With `follow`, a link resolves to its target.
 */
async function findTarget(
  probe: Probe,
  dest: string,
  name: string | undefined,
  follow: boolean,
): Promise<Target | { readonly why: string }> {
  const isDirectoryName = dest.endsWith('/') && name !== undefined;
  const found = await fileStatus(probe, dest, isDirectoryName);
  if (found !== undefined && 'why' in found) return found;
  if (found === undefined && isDirectoryName)
    return { path: `${dest}${name}`, status: undefined, missing: [...(await missingParents(probe, dest)), dest] };
  const end = found?.type === 'link' ? await fileStatus(probe, dest, true) : found;
  if (end !== undefined && 'why' in end) return end;
  if (end?.type === 'directory' && name !== undefined) {
    return await findTarget(probe, `${dest.replace(/\/$/, '')}/${name}`, undefined, follow);
  }
  if (found?.type !== 'link' || !follow) return { path: dest, status: found };
  const { stdout } = await probe.read(readCommand(['readlink', '-n', '-f', '--', dest]));
  return { path: stdout, status: end };
}

/** Runs the command of `validate` with the new content in a temporary file. */
async function checkContent(host: Host, validate: string, { bytes, hostFile = '' }: FileToWrite): Promise<void> {
  const split = splitWords(validate);
  if ('problem' in split) throw new Failure('invalid-value', `\`validate\` cannot be split: ${split.problem}`);
  const argv = split.words.map(word => word.replaceAll('%s', () => (bytes ? INPUT_FILE : hostFile)));
  const out = await host.run(argv, bytes ? { input: new TextDecoder().decode(bytes) } : {});
  if (out.code === 0) return;
  const { code, stdout, stderr } = out;
  throw new Failure('command-failed', `failed to validate: ${stderr.trim() || stdout.trim() || `status ${code}`}`, {
    result: { exit_status: code, stdout, stderr, changed: false },
  });
}

/** The mode of a new file if `mode` is not given. */
async function defaultMode(probe: Probe, { sourceMode }: FileToWrite, isSecret: boolean): Promise<string> {
  if (isSecret) return '0600';
  return (sourceMode ?? newMode('file', await readUmask(probe)).toString(8)).padStart(4, '0');
}

/** True if only the owner should read a new file, whatever the umask allows. */
async function isSecretFile(probe: Probe, given: FileToWrite): Promise<boolean> {
  const { bytes, hostFile = '', isPrivate, sourceMode } = given;
  if (sourceMode !== undefined) return false;
  if (bytes) return isPrivate || (bytes.length <= MAX_TEXT_BYTES && holdsSecret(probe, bytes));
  const source = await fileStatus(probe, hostFile, true);
  return source !== undefined && !('why' in source) && !/[4-7]$/.test(source.mode);
}

function holdsSecret(probe: Probe, bytes: Uint8Array): boolean {
  const text = new TextDecoder().decode(bytes);
  return PRIVATE_KEY.test(text) || probe.holdsSecret?.(text) === true;
}

/** The owner and group to set: a replaced file keeps its own by default. */
function ownership(given: FileToWrite, status: FileStatus | undefined): Pick<WantedPermissions, 'owner' | 'group'> {
  const replaced = status?.type === 'file' ? status : undefined;
  const owner = given.owner ?? replaced?.owner;
  const group = given.group ?? replaced?.group;
  return { owner, group };
}

/** Counts changed lines. Does not show them, because a file on a host may contain undeclared secrets. */
async function lineChange(probe: Probe, path: string, bytes: Uint8Array): Promise<string> {
  const there = await probe.readFile(path);
  if (!there || bytes.length > MAX_TEXT_BYTES || there.includes(0) || bytes.includes(0)) return '';
  const left = new Map<string, number>();
  for (const line of linesIn(there)) left.set(line, (left.get(line) ?? 0) + 1);
  let more = 0;
  for (const line of linesIn(bytes)) {
    const count = left.get(line) ?? 0;
    if (count > 0) left.set(line, count - 1);
    else more += 1;
  }
  const less = [...left.values()].reduce((sum, count) => sum + count, 0);
  if (more + less === 0) return 'lines in another order';
  return `${more} ${more === 1 ? 'line' : 'lines'} added, ${less} removed`;
}

const linesIn = (bytes: Uint8Array): readonly string[] => new TextDecoder().decode(bytes).split('\n');

/** Adds the old and the new text to the change, if both are small enough. */
async function withContent(
  probe: Probe,
  { bytes, hostFile = '' }: FileToWrite,
  change: Change,
  { path, status }: FileState,
): Promise<Change> {
  const source = bytes ? undefined : await fileStatus(probe, hostFile, true);
  const sizes = [status, source].map(found => (found && !('why' in found) ? found.size : 0));
  if (sizes.some(size => size > MAX_TEXT_BYTES)) return change;
  const after = bytes ?? (await probe.readFile(hostFile));
  return after ? withTexts(change, status && (await probe.readFile(path)), after) : change;
}

function contentChanges({ path, status, same, lines }: FileState, isSecret: boolean): readonly Change[] {
  const summary = lines === '' ? '' : ` (${lines})`;
  const more = isSecret ? ' (readable only to its owner, because it is secret)' : summary;
  const after = `written${more}`;
  let before: string;
  if (status === undefined) before = 'absent';
  else if (status.type === 'link') before = 'a link';
  else before = `${status.size} bytes`;
  return same ? [] : [{ what: `${path}: content`, before, after }];
}

async function resultOf(
  probe: Probe,
  { bytes, force }: FileToWrite,
  { path }: FileState,
  status: FileStatus,
): Promise<Static<typeof writeResult>> {
  const checksum = bytes && force ? digest('sha1', bytes).toString('hex') : await checksumOf(probe, path, 'sha1');
  return {
    dest: path,
    path,
    checksum,
    state: 'file',
    ...(bytes && force ? { md5sum: digest('md5', bytes).toString('hex') } : {}),
    ...attributesOf(status),
  };
}
