// Decides what a command does if the storage of the state directory hangs.

import { resolve } from 'node:path';
import { type Choice, seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import { withStateDirectory } from '../../io/command-line.ts';
import type { Io } from '../../io/io.ts';
import { mayShareState, ownStateDirectory, SHARED_STATE, stateDirectory } from '../state.ts';
import { LocalStorage } from './local-storage.ts';
import { remoteMountOf } from './mounts.ts';

/** A directory that has no records, and takes none. */
const NO_STATE = '/proc/quorate';

async function useState(io: Io, storage: LocalStorage): Promise<boolean> {
  if (mayShareState(io) && !(await storage.answers(SHARED_STATE))) return false;
  return (await storage.use([resolve(io.cwd, stateDirectory(io))])).length > 0;
}

/** Returns an `Io` without records if they cannot be read. Those of another directory might be out of date. */
export async function withStateIfReadable(io: Io, storage: LocalStorage): Promise<Io> {
  return (await useState(io, storage)) ? io : { ...io, env: { ...io.env, QUORATE_STATE_DIR: NO_STATE } };
}

/**
 * Runs a command that needs the state directory. Throws Failure `journal-failed` if that hangs. `again` is the command's
 * own line, unless it is about a recorded run and so cannot work with another directory.
 */
export async function runWithState<T>(io: Io, again: string | undefined, command: (io: Io) => Promise<T>): Promise<T> {
  const storage = new LocalStorage(io);
  try {
    if (await useState(io, storage)) return await command({ ...io, outlastStorage: () => storage.outlastHangs() });
    const message = `the storage ${storage.hanging.join(', ')} does not answer, and the records of runs may be there, so nothing was started`;
    throw new Failure('journal-failed', message, { note: 'check its server', choices: [withoutStorage(io, again)] });
  } finally {
    storage.close();
  }
}

function withoutStorage(io: Io, again: string | undefined): Choice {
  if (again === undefined) return seeStatus('To see meanwhile what the cluster needs');
  const own = ownStateDirectory(io);
  const local = remoteMountOf(own) === undefined ? own : `/var/tmp/quorate-state-${io.random(4)}`;
  const command = withStateDirectory({ env: { QUORATE_STATE_DIR: local } }, again);
  return { purpose: 'To go on with a local state directory, which may not know of earlier runs', command };
}
