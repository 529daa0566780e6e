import { existsSync } from 'node:fs';
import { readFile, rm, stat, writeFile } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { isAbsolute, join, resolve } from 'node:path';
import { geteuid } from 'node:process';
import { check, lock } from 'proper-lockfile';
import { Failure } from '../core/failure.ts';
import { orUndefined } from '../core/limits/or-undefined.ts';
import { type LockHolder, storedHolder } from '../core/lock.ts';
import { isRecord, parseJson } from '../core/value.ts';
import type { Io } from '../io/io.ts';
import { whyDistrusted } from '../io/trust.ts';
import { makeFolder } from '../runner/journal/make-folder.ts';
import { isAlive, isDead, isOfEarlierBoot, isOfOtherHost, lockOwner } from './lock-owner.ts';

/** Root's state directory at a site with two head nodes. `shared-state.ts` creates it. */
export const SHARED_STATE = '/cm/shared/quorate/state';

/**
 * Returns the state directory: `QUORATE_STATE_DIR`, or root's shared one if it exists, or the one below the XDG state
 * directory. An empty variable counts as not set. So does an XDG variable with a relative path, as XDG requires: the
 * state would depend on the working directory.
 */
export function stateDirectory({ env }: Pick<Io, 'env'>): string {
  if (env.QUORATE_STATE_DIR) return env.QUORATE_STATE_DIR;
  if (!mayShareState({ env })) return ownStateDirectory({ env });
  isShared ??= existsSync(SHARED_STATE) && whyDistrusted(SHARED_STATE, 'folder') === undefined;
  return isShared ? SHARED_STATE : ownStateDirectory({ env });
}

/** This is looked up only once, because the storage may stop answering while a command runs that does not need it. */
let isShared: boolean | undefined;

/** Call this when the shared state directory may have been created. */
export function forgetStateDirectory(): void {
  isShared = undefined;
}

export const mayShareState = ({ env }: Pick<Io, 'env'>): boolean => !env.QUORATE_STATE_DIR && geteuid?.() === 0;

export function ownStateDirectory({ env }: Pick<Io, 'env'>): string {
  const absolute = (path: string | undefined) => (path !== undefined && isAbsolute(path) ? path : undefined);
  const home = () => absolute(env.HOME) ?? homeOfUser();
  return join(absolute(env.XDG_STATE_HOME) ?? join(home(), '.local', 'state'), 'quorate');
}

/** Returns the user's home directory. For a user unknown to the system it returns `/`, as container runtimes do. */
const homeOfUser = (): string => orUndefined(() => userInfo().homedir) || '/';

/**
 * Returns the state directory if only the user or root can write to it; anybody else could otherwise make root resume a
 * run of theirs. Throws Failure `untrusted-file`.
 */
export function trustedStateDirectory(io: Pick<Io, 'env'>): string {
  const state = stateDirectory(io);
  const why = whyDistrusted(resolve(state), 'folder');
  if (why === undefined) return state;
  throw new Failure('untrusted-file', `the state directory ${state} is not used, because ${why}`, {
    note: 'set QUORATE_STATE_DIR to a directory of your own, or use `sudo -H`, because sudo may keep the HOME of another user',
  });
}

/**
 * Runs `work`, which writes to the state directory. If the file system does not allow that, the error says what to do.
 */
export async function withStateDirectory<T>(state: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof Error && 'errno' in error)) throw error;
    const isFull = 'code' in error && ['ENOSPC', 'EDQUOT', 'EIO'].includes(String(error.code));
    throw new Failure(
      'journal-failed',
      `the run cannot be recorded in ${state}, so nothing was started: ${error.message}`,
      {
        note: isFull
          ? 'make room on its file system, or set QUORATE_STATE_DIR to a directory on another one'
          : 'set QUORATE_STATE_DIR to a directory that you can write to',
        cause: error,
      },
    );
  }
}

/**
 * The time after which a lock that is not renewed can be taken over. This matters for holders on another host (shared
 * storage); a holder that was killed on this host is noticed at once.
 */
const STALE_MS = 10_000;
const UNTIL_STALE = { retries: STALE_MS / 500 + 2, factor: 1, minTimeout: 500, maxTimeout: 500 };

export interface FileLock {
  release(): Promise<void>;
}

/** A lock that another process holds. The holder is unknown if it has only just taken it. */
export interface TakenLock {
  readonly holder: LockHolder | undefined;
}

/**
 * Takes the lock of a folder, so that only one run at a time uses a state directory, or only one process a run. If the
 * lock is taken, returns its holder. It does not exclude machines with other state directories.
 */
export async function takeLock(folder: string, run: string, io: Io): Promise<FileLock | TakenLock> {
  makeFolder(folder, 0o700);
  const path = join(folder, 'lock');
  const holder = join(folder, 'holder');
  const owner = lockOwner(io, run);
  // Prevents another process from taking over the lock between the check of the holder and its replacement.
  const leave = await lock(join(folder, 'lock.gate'), {
    ...asNamed(join(folder, 'lock.gate')),
    stale: STALE_MS,
    retries: { retries: 150, factor: 1, minTimeout: 100, maxTimeout: 100 },
  });
  try {
    const before = await holderOf(folder);
    // A suspended process does not renew its lock, but would continue to write to the journal when it is resumed.
    if (before && isAlive(before.process) && (await exists(path))) return { holder: before };
    if (before && isDead(before.process)) await rm(path, { recursive: true, force: true });
    // The holder is probably gone, for example because the other head node failed; the lock expires soon, so wait for
    // that.
    const maybeGone = before && (isOfEarlierBoot(before.process) || isOfOtherHost(before.process));
    const retries = maybeGone ? UNTIL_STALE : 0;
    let lost = false;
    const onCompromised = (error: Error) => {
      lost = true;
      io.err.write(
        `quorate: the lock ${path} can no longer be renewed, so another run might take it: ${error.message}\n`,
      );
    };
    const unlock = await lock(path, { ...asNamed(path), stale: STALE_MS, retries, onCompromised });
    const { who, sinceMs, process } = owner;
    await writeFile(holder, `${JSON.stringify({ run, who, sinceMs, process })}\n`, { mode: 0o600 }).catch(
      async error => {
        await unlock();
        throw error;
      },
    );
    const isOurs = async () => (await holderOf(folder))?.process === process;
    const remove = async () => {
      if (!lost) await unlock();
      else if (await isOurs()) await rm(path, { recursive: true, force: true });
    };
    // If the lock can't be removed (a read-only file system), others still notice that its holder is gone.
    const release = () => remove().catch(() => undefined);
    return { release };
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ELOCKED')) throw error;
    return { holder: await holderOf(folder) };
  } finally {
    await leave();
  }
}

/** Returns true while a living process holds the lock of a folder, as far as this host can tell. */
export async function isLocked(folder: string): Promise<boolean> {
  const path = join(folder, 'lock');
  const holder = await holderOf(folder);
  if (holder && isAlive(holder.process)) return await exists(path);
  const held = await check(path, { ...asNamed(path), stale: STALE_MS }).catch(() => false);
  return held && !(holder && isDead(holder.process));
}

async function exists(path: string): Promise<boolean> {
  return await stat(path).then(
    () => true,
    () => false,
  );
}

/**
 * Returns true if the state directory has this run and no process uses it any more, for example because its head node
 * failed.
 */
export async function isAbandoned(state: string, run: string): Promise<boolean> {
  const folder = join(state, 'runs', run);
  return (await exists(folder)) && !(await isLocked(folder));
}

/** Returns the run that is currently changing the membership, if it uses this state directory. */
export async function runningRun(state: string): Promise<LockHolder | undefined> {
  if (whyDistrusted(resolve(state), 'folder') !== undefined) return undefined;
  return (await isLocked(state)) ? await holderOf(state) : undefined;
}

/** Returns a function that filters run IDs to those that, according to the state directory, have no active process. */
export function finishedRuns(io: Io): (runs: readonly string[]) => Promise<readonly string[]> {
  const folder = (run: string) => join(stateDirectory(io), 'runs', run);
  return async runs => {
    const over = await Promise.all(runs.map(async run => await isOver(folder(run))));
    return runs.filter((_, index) => over[index]);
  };
}

/**
 * Returns true if a run certainly has no active process: its lock is free or expired, and its holder is dead or from an
 * earlier boot of this host. For a run that is not in this state directory, nothing is certain.
 */
async function isOver(folder: string): Promise<boolean> {
  const path = join(folder, 'lock');
  const holder = await holderOf(folder);
  if (!holder || !(isDead(holder.process) || isOfEarlierBoot(holder.process))) return false;
  return !(await check(path, { ...asNamed(path), stale: STALE_MS }).catch(() => true));
}

/** Uses the path itself as the lock, instead of a file next to it. */
function asNamed(path: string) {
  return { lockfilePath: path, realpath: false };
}

async function holderOf(folder: string): Promise<LockHolder | undefined> {
  const held = parseJson(await readFile(join(folder, 'holder'), 'utf8').catch(() => ''));
  return isRecord(held) ? storedHolder(held) : undefined;
}
