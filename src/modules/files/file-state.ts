import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { readCommand } from '../../host/read-command.ts';
import { touchesDataDirectory } from '../../host/shell-analysis/data-directory.ts';
import { isSystemDirectory, plainPath } from '../common/paths.ts';
import { modeAfter } from './file-mode.ts';
import { umaskFor, type WantedPermissions } from './file-permissions.ts';
import { type FileStatus, fileStatus, missingParents } from './file-status.ts';

/** The parameters of `file` that decide what must be read. */
interface Wanted extends WantedPermissions {
  readonly path: string;
  readonly state?: string;
  readonly src?: string;
  readonly force: boolean;
  readonly follow?: boolean;
  readonly recurse: boolean;
}

/** The state that `file` finds on the host. */
export interface PathState {
  readonly host: string;
  /** The path's status, or undefined if nothing exists there. */
  readonly status: FileStatus | undefined;
  readonly umask: number;
  /** The target of a link, without resolving it. */
  readonly target: string;
  /** True if the path is the wanted link already. */
  readonly isLinked: boolean;
  /** If a link is followed, the status of its intended target, which gets the mode and owner. */
  readonly destination?: FileStatus | undefined;
  /** The directories that `mkdir -p` creates on the way, outermost first. */
  readonly missingParents: readonly string[];
  /** The number of entries whose mode or owner must change, if `recurse` is set. */
  readonly differing: number;
  /** True if `recurse` goes through the links in the directory. */
  readonly followsLinks: boolean;
  /** True if the path is, contains, or is part of the data of an etcd member. */
  readonly holdsMember: boolean;
}

/**
 * Reads the current state of the path. Throws Failure `task-failed` if it cannot be brought into the requested state.
 */
export async function readPath(probe: Probe, given: Wanted): Promise<PathState | { why: string }> {
  const { path, state, follow = true } = given;
  const itself = state === 'link' || state === 'absent' || !follow;
  const status = await fileStatus(probe, itself ? plainPath(path) : path, !itself);
  if (status !== undefined && 'why' in status) return status;
  refuseOtherType(probe, given, status);
  const target = status?.type === 'link' ? await read(probe, ['readlink', '-n', '--', plainPath(path)]) : '';
  const isLinked = (state === 'link' && target === given.src) || (await isSameFile(probe, given, status));
  if (state === 'link' && !isLinked && !given.force) await refuseMissingTarget(probe, given);
  const hasPermissions = (given.mode ?? given.owner ?? given.group) !== undefined;
  const isNew = state === 'directory' && status === undefined;
  const destination =
    state === 'link' && follow && hasPermissions ? await fileStatus(probe, targetPath(given), true) : undefined;
  if (destination !== undefined && 'why' in destination) return destination;
  // The links below a directory can lead anywhere, so they are followed only on request.
  const followsLinks = given.follow === true;
  const umask = await umaskFor(probe, given.mode, destination ?? status);
  const recurses = given.recurse && status?.type === 'directory';
  return {
    destination,
    host: probe.name,
    status,
    umask,
    target,
    isLinked,
    missingParents: isNew && hasPermissions ? await missingParents(probe, path) : [],
    differing: recurses ? await countDiffering(probe, given, { followsLinks, umask }) : 0,
    followsLinks,
    holdsMember: state === 'absent' && status !== undefined && (await touchesMember(probe, path, status)),
  };
}

function refuseOtherType(probe: Probe, { path, state, force }: Wanted, status: FileStatus | undefined): void {
  const result = { path, state: status?.type ?? 'absent' };
  const fails = (why: string): Failure => new Failure('task-failed', `${path} on ${probe.name} ${why}`, { result });
  if (status === undefined && (state === undefined || state === 'file')) throw fails('does not exist');
  if (state === 'directory' && status !== undefined && status.type !== 'directory') {
    throw fails(`is not a directory but a ${status.type}`);
  }
  if (state === 'file' && status?.type !== 'file') throw fails(`is not a regular file but a ${status?.type}`);
  const isReplaceable = status === undefined || status.type === 'link' || (force && status.type === 'file');
  if (state === 'link' && !isReplaceable) {
    throw fails(
      `is a ${status.type}, which a link does not replace${status.type === 'file' ? ' without `force`' : ''}`,
    );
  }
}

const targetPath = ({ path, src = '' }: Wanted): string =>
  src.startsWith('/') ? src : `${path.slice(0, path.lastIndexOf('/') + 1)}${src}`;

/** Refuses a dangling link, which is nearly always a mistake. Ansible also requires `force` for one. */
async function refuseMissingTarget(probe: Probe, given: Wanted): Promise<void> {
  const { path } = given;
  const target = targetPath(given);
  const { code } = await probe.read(readCommand(['test', '-e', target]));
  if (code === 0) return;
  throw new Failure('task-failed', `${target} on ${probe.name} does not exist, so ${path} would lead nowhere`, {
    note: 'if it will exist later, set `force: true`',
  });
}

/** True if the path is already a hard link to `src`. */
async function isSameFile(
  probe: Probe,
  { path, state, src = '', force }: Wanted,
  status: FileStatus | undefined,
): Promise<boolean> {
  if (state !== 'hard') return false;
  const source = await fileStatus(probe, src, false);
  if (source === undefined || 'why' in source)
    throw new Failure('task-failed', `${src} on ${probe.name} does not exist`);
  const isSame = status !== undefined && source.inode === status.inode && source.device === status.device;
  if (isSame || status === undefined || force) return isSame;
  throw new Failure('task-failed', `${path} on ${probe.name} is another file; \`force\` replaces it`);
}

/** Counts the entries below a directory that don't have the wanted permissions. A link has an owner, and no mode. */
async function countDiffering(
  probe: Probe,
  { path, mode, owner, group }: Wanted,
  { followsLinks, umask }: Pick<PathState, 'followsLinks' | 'umask'>,
): Promise<number> {
  const entries = async (option: '-H' | '-L') =>
    (await read(probe, ['find', option, path, '-mindepth', '1', '-printf', '%m %y %u %U %g %G\\n'])).split('\n');
  if (followsLinks) await refuseLinksToSystem(probe, path);
  const links = followsLinks ? (await entries('-H')).filter(line => line.split(' ')[1] === 'l') : [];
  const lines = [...links, ...(await entries(followsLinks ? '-L' : '-H'))];
  return lines.filter(line => {
    const [is = '', type, user, uid, itsGroup, gid] = line.split(' ');
    if (is === '') return false;
    const isDirectory = type === 'd';
    const hasMode =
      mode === undefined ||
      type === 'l' ||
      modeAfter(mode, { mode: is, isDirectory }, umask) === Number.parseInt(is, 8).toString(8);
    const hasOwner = owner === undefined || owner === user || owner === uid;
    return !hasMode || !hasOwner || !(group === undefined || group === itsGroup || group === gid);
  }).length;
}

async function refuseLinksToSystem(probe: Probe, path: string): Promise<void> {
  const targets = await read(probe, [
    'find',
    '-H',
    path,
    '-type',
    'l',
    '-xtype',
    'd',
    '-exec',
    'readlink',
    '-f',
    '{}',
    '+',
  ]);
  const system = targets.split('\n').find(target => target !== '' && isSystemDirectory(target));
  if (system === undefined) return;
  throw new Failure('invalid-value', `a link in ${path} on ${probe.name} leads to the system directory ${system}`, {
    note: 'remove `follow: true`',
  });
}

/**
 * Whether the path overlaps an etcd member's data. It is resolved first, because a parent may be a link. Throws for a
 * system directory.
 */
async function touchesMember(probe: Probe, path: string, status: FileStatus): Promise<boolean> {
  const plain = plainPath(path);
  const cut = plain.lastIndexOf('/');
  const parent = await read(probe, ['readlink', '-n', '-f', '--', plain.slice(0, cut) || '/']);
  const real = plainPath(`${parent}${plain.slice(cut)}`);
  if (status.type !== 'link' && status.type !== 'file' && isSystemDirectory(real)) {
    throw new Failure('invalid-value', `${path} on ${probe.name} is ${real}: ${real} is a system directory`);
  }
  if (touchesDataDirectory(real)) return true;
  if (status.type !== 'directory') return /\/member\/(wal|snap)\//.test(real);
  const names = (await read(probe, ['ls', '-A', '-1', '--', plain])).split('\n');
  return names.includes('member') || (names.includes('wal') && names.includes('snap')) || /\/member\//.test(real);
}

async function read(probe: Probe, argv: readonly string[]): Promise<string> {
  const out = await probe.read(readCommand(argv));
  if (out.code === 0) return out.stdout;
  throw new Failure('task-failed', `${argv[0]} on ${probe.name}: ${out.stderr.trim() || `status ${out.code}`}`);
}
