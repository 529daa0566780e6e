// Fetches and decrypts an off-site copy. age does not prove who made a copy, so nothing in it is trusted.

import { posix } from 'node:path';
import type { Advice } from '../../../core/commands/advice.ts';
import { Failure } from '../../../core/failure.ts';
import type { Host } from '../../../core/host.ts';
import { shellCommand } from '../../../core/manual-steps.ts';
import { readCommand } from '../../../host/read-command.ts';
import { OPEN_COPY, TAKE_FROM_COPY } from '../../../host/scripts/snapshots.ts';
import { chooseCopy } from '../../model/copies/choose.ts';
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

/** Returns the remote in the name of an off-site copy, or an empty string for a file on this machine. */
export const remoteOf = (copy: string): string =>
  copy.startsWith('/') ? '' : copy.slice(0, Math.max(copy.indexOf(':'), copy.lastIndexOf('/')) + 1);

export interface FoundCopy {
  readonly path: string;
  /** Explains why later copies were not chosen, if there are any. */
  readonly passedOver?: string | undefined;
}

/** Finds the copy that `snapshot` means. Throws Failure if there is none, or if only the user can choose. */
export async function findCopy(here: Shell, snapshot: string): Promise<FoundCopy> {
  if (snapshot.startsWith('/')) return { path: snapshot };
  if (!snapshot.endsWith(COPY_ENDING)) return chooseIn(snapshot, await listCopies(here, snapshot));
  const remote = remoteOf(snapshot);
  if (remote === '')
    throw new Failure('invalid-value', `${snapshot} is neither on a remote nor an absolute path`, {
      note: 'write it as REMOTE:PATH/NAME',
    });
  const copies = await listCopies(here, remote, { only: snapshot.slice(remote.length) });
  if (copies.some(({ path }) => path === snapshot)) return { path: snapshot };
  throw notChosen(`there is no copy ${snapshot}`, remote);
}

function chooseIn(remote: string, copies: readonly OffsiteCopy[]): FoundCopy {
  const names = [...new Set(copies.map(({ cluster }) => cluster))];
  if (names.length > 1)
    throw notChosen(`${remote} has copies of several clusters (${names.join(', ')}), so you must name one`, remote);
  const choice = chooseCopy(
    copies.flatMap(({ revision, ...copy }) => (revision === null ? [] : { ...copy, revision })),
  );
  if ('doubt' in choice) throw notChosen(`you must name a copy in ${remote}: ${choice.doubt}`, remote);
  const [best] = choice.ranked;
  if (!best)
    throw notChosen(`there is no copy in ${remote}${copies.length > 0 ? ' whose side file can be read' : ''}`, remote);
  return { path: best.path, passedOver: choice.passedOver ?? describeUnreadCopy(copies, best.takenMs) };
}

/** A copy without a side file could have changed the choice if it is later than the chosen one, or the first of all. */
function describeUnreadCopy(copies: readonly OffsiteCopy[], chosenMs: number): string | undefined {
  const unread = copies.find(copy => copy.revision === null && (copy.takenMs > chosenMs || copy === copies.at(-1)));
  return unread && `${unread.path} was passed over, because its side file is missing or cannot be read`;
}

/** A remote is listed without an inventory, and for all clusters. */
const notChosen = (message: string, remote: string): Failure =>
  new Failure('task-failed', message, {
    choices: [{ purpose: 'To list the copies there', command: { report: 'snapshots', options: ['--remote', remote] } }],
  });

/** The failure for a name that no snapshot has, and that looks like a remote. */
export const mayBeRemote = (name: string): Failure =>
  keyIsMissing(`there is no snapshot ${name}. If that is a remote, its copies are encrypted`);

const keyIsMissing = (cause: string): Failure =>
  new Failure('invalid-value', `${cause}, and no key is given`, {
    note: 'name the file that age-keygen has made: -e offsite_key=FILE, or for inspect --offsite-key FILE',
  });

/** The name that the snapshot in a copy gets on a disk. */
export const snapshotNameOf = (copy: string): string => posix.basename(copy.replace(':', '/'), COPY_ENDING);

/**
 * Saves the snapshot of a copy as `dest`, and returns its other files, which never reach a disk. Throws Failure
 * `task-failed` if the copy cannot be read or decrypted.
 */
export async function openCopy(here: Shell, copy: string, key: string, dest: string): Promise<CopiedFiles> {
  if (key === '') throw keyIsMissing(`${copy} is encrypted`);
  here.progress({ text: `fetching and decrypting ${copy}` });
  const out = await here.run(['bash', '-c', OPEN_COPY, 'bash', copy, key, dest, TAKE_FROM_COPY]);
  const unusable = (why: string, advice?: Advice): Failure =>
    new Failure('task-failed', `${copy} cannot be opened on ${here.name}: ${why}`, advice);
  if (out.code !== 0) {
    const why = withoutTime(
      out.stderr.split('\n').find(line => !line.includes('Removing leading')) || `status ${out.code}`,
    );
    throw unusable(why, adviceAboutKey(why, key));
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

function adviceAboutKey(why: string, key: string): Advice {
  if (/passphrase/.test(why)) {
    const command = `age --decrypt --output /dev/shm/key ${shellCommand([key])}`;
    return {
      note: 'quorate asks for the passphrase of a key of age only at a terminal of the machine that has the file',
      choices: [{ purpose: 'Otherwise give it a decrypted key, and delete that afterwards', command }],
    };
  }
  return /identit/.test(why) ? { note: `${key} must be the private key of the schedule's recipient` } : {};
}
