// Fetches and decrypts an off-site copy. age does not prove who made a copy, so nothing in it is trusted.
import { posix } from 'node:path';
import { Failure } from '../../../core/failure.ts';
import type { Host } from '../../../core/host.ts';
import { readCommand } from '../../../host/read-command.ts';
import { OPEN_COPY, TAKE_FROM_COPY } from '../../../host/scripts/snapshots.ts';
import { COPY_ENDING, listCopies, type OffsiteCopy, REMOTE, withoutTime } from './copies.ts';

/** A machine that runs commands. It need not be in an inventory, because the cluster may be gone. */
export type Shell = Pick<Host, 'name' | 'read' | 'run' | 'progress'>;

/** A file of the host on which the API server ran. */
export interface CopiedFile {
  readonly bytes: Buffer;
  readonly mode: number;
}

/** The files of a copy, by their absolute paths. */
export type CopiedFiles = ReadonlyMap<string, CopiedFile>;

/**
 * True if `snapshot` names an off-site copy, or a remote whose newest copy is meant. The name of an ordinary snapshot may
 * have a colon too, so a remote counts only if a key is given.
 */
export const isOffsite = (snapshot: string, key: string): boolean =>
  snapshot.endsWith(COPY_ENDING) || (key !== '' && REMOTE.test(snapshot));

/** Returns the path of the copy that `snapshot` means. Throws Failure if there is none, or if it is ambiguous. */
export async function findCopy(here: Shell, snapshot: string): Promise<string> {
  if (snapshot.startsWith('/')) return snapshot;
  const isNamed = snapshot.endsWith(COPY_ENDING);
  const remote = isNamed ? snapshot.slice(0, Math.max(snapshot.indexOf(':'), snapshot.lastIndexOf('/')) + 1) : snapshot;
  if (remote === '')
    throw new Failure('invalid-value', `${snapshot} is neither on a remote nor an absolute path`, {
      hint: 'write it as REMOTE:PATH/NAME',
    });
  const copies = await listCopies(here, remote);
  const hint = `to list the copies there: quorate snapshots --remote ${remote}`;
  const copy = isNamed
    ? copies.find(({ path }) => path === snapshot)
    : copies.find(({ revision }) => revision !== null);
  if (!copy) throw new Failure('task-failed', `there is no copy ${isNamed ? '' : 'in '}${snapshot}`, { hint });
  if (!isNamed && copies.some(other => areOfTwoClusters(copy, other)))
    throw new Failure('task-failed', `${remote} has copies of several clusters, so you must name one`, { hint });
  return copy.path;
}

/** The identity key outlasts a restore, which the ID of the cluster does not. But a cluster gets it only with its first change. */
function areOfTwoClusters(a: OffsiteCopy, b: OffsiteCopy): boolean {
  if (a.cluster !== b.cluster) return true;
  if (a.identity !== '' && b.identity !== '') return a.identity !== b.identity;
  return a.clusterId !== '' && b.clusterId !== '' && a.clusterId !== b.clusterId;
}

/** The name that the snapshot in a copy gets on a disk. */
export const snapshotNameOf = (copy: string): string => posix.basename(copy.replace(':', '/'), COPY_ENDING);

/**
 * Saves the snapshot of a copy as `dest`, and returns its other files, which never reach a disk. Throws Failure
 * `task-failed` if the copy cannot be read or decrypted.
 */
export async function openCopy(here: Shell, copy: string, key: string, dest: string): Promise<CopiedFiles> {
  if (key === '')
    throw new Failure('invalid-value', `${copy} is encrypted, and no key is given`, {
      hint: 'name the file that age-keygen has made: -e offsite_key=FILE, or for inspect --offsite-key FILE',
    });
  here.progress({ text: `fetching and decrypting ${copy}` });
  const out = await here.run(['bash', '-c', OPEN_COPY, 'bash', copy, key, dest, TAKE_FROM_COPY]);
  const unusable = (why: string, hint?: string): Failure =>
    new Failure('task-failed', `${copy} cannot be opened on ${here.name}: ${why}`, { hint });
  if (out.code !== 0) {
    const why = withoutTime(
      out.stderr.split('\n').find(line => !line.includes('Removing leading')) || `status ${out.code}`,
    );
    throw unusable(why, /identit/.test(why) ? `${key} must be the private key of the schedule's recipient` : undefined);
  }
  if ((await here.read(readCommand(['test', '-f', dest]))).code !== 0) throw unusable('it contains no snapshot');
  const files = new Map<string, CopiedFile>();
  for (const line of out.stdout.split('\n').filter(Boolean)) {
    const [mode = '', encodedName = '', content = ''] = line.split(' ');
    const name = Buffer.from(encodedName, 'base64').toString();
    if (!/^files\/[\w./@+~-]+$/.test(name) || posix.normalize(name) !== name)
      throw unusable(`it contains ${JSON.stringify(name)}, which no schedule puts into a copy`);
    files.set(name.slice('files'.length), { bytes: Buffer.from(content, 'base64'), mode: Number.parseInt(mode, 8) });
  }
  return files;
}
