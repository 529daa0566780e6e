// Checks the storage that is to hold the copy of a member's data.
import { Failure } from '../core/failure.ts';
import type { Probe } from '../core/host.ts';
import { onNode, shellCommand } from '../core/manual-steps.ts';
import { parseFields } from '../etcd/client/survey/member-data.ts';
import { readCommand } from '../host/read-command.ts';
import { scriptOutput } from '../host/script-output.ts';
import { INSPECT_COPY_PLACE, SHARED_STORAGE } from '../host/scripts/snapshots.ts';

/** The names that `stat --file-system` has for the file systems on a host's own disks, or in its memory. */
const LOCAL_TYPE = /^(ext[234].*|xfs|btrfs|zfs|f2fs|jfs|reiserfs|msdos|exfat|overlay(fs)?|tmpfs|ramfs)$/;

export interface PlannedCopy {
  readonly directory: string;
  /** The directories that are to be copied. */
  readonly sources: readonly string[];
  /** The snapshot that is saved before the copy is made. */
  readonly snapshot: { readonly directory: string; readonly bytes: number };
}

export interface CopyPlace {
  /** The mount point of a file system that should hold the copy, but is not mounted. */
  readonly unmounted: string | undefined;
  readonly isOnOwnDisk: boolean;
  /** Says how much room is lacking, if any is. */
  readonly lackOfRoom: string | undefined;
}

export async function readCopyPlace(host: Probe, { directory, sources, snapshot }: PlannedCopy): Promise<CopyPlace> {
  const words = [directory, snapshot.directory, String(snapshot.bytes), ...sources];
  const out = await host.read(readCommand(['sh', '-c', INSPECT_COPY_PLACE, 'sh', ...words]));
  const fields = parseFields(scriptOutput(out, `the storage of ${directory} on ${host.name}`));
  const isOnOwnDisk = LOCAL_TYPE.test(fields.get('type') ?? '') && !fields.has('shared');
  const unmounted = fields.get('unmounted');
  // A head node may export the shared storage from its own disk, and a node may have it as a part of a larger mount.
  const needsSharedMount = host.platform.sharedStorage !== undefined && !host.group('headnode').includes(host.name);
  const isHarmless = unmounted === SHARED_STORAGE && !(needsSharedMount && isOnOwnDisk);
  return { unmounted: isHarmless ? undefined : unmounted, isOnOwnDisk, lackOfRoom: fields.get('lack') };
}

export function notMountedFailure(host: Probe, directory: string, mountPoint: string): Failure {
  const message = `${mountPoint} is not mounted on ${host.name}, so the copy in ${directory} would be on that node's own disk, and be lost with it`;
  if (host.group('passive_headnode').includes(host.name))
    return new Failure('task-failed', message, { note: passiveHeadAdvice(host.name, mountPoint) });
  const command = onNode(host, shellCommand(['mount', mountPoint]));
  const choices = [{ purpose: 'To mount it', command }];
  return new Failure('task-failed', message, { choices });
}

/** BCM mounts the head nodes' common storage only on the active one. */
export const passiveHeadAdvice = (name: string, mountPoint: string): string =>
  `${name} is the passive head node. Do not mount ${mountPoint} there, because a disk that both head nodes mount is corrupted. For a copy of its member, give other storage with -e copies_dir=DIRECTORY`;
