// Provides access to CMDaemon's state file. The file is read and replaced as a whole, and changed only under a lock, so
// that CMDaemon and all cmsh processes see the same history.

import { type FSWatcher, watch } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import lockfile from 'proper-lockfile';
import { replaceFile } from '../site/replace-file.ts';
import type { State } from './state.ts';

/** The polling interval, for file systems that do not report changes. */
const POLL_MS = 1_000;

export interface Store {
  /** Reads the current state. Rejects if the file is missing or has another format. */
  load(): Promise<State>;
  /**
   * Runs `change` on the latest state under the lock, and saves the result unless `change` returns false. Resolves to
   * the resulting state.
   */
  update(change: (state: State) => boolean): Promise<State>;
  /** Calls `onChange` whenever the file is replaced, until `signal` aborts. A spurious extra call is possible. */
  watch(onChange: () => void, signal: AbortSignal): void;
}

/** Returns a store for the state file at `path`, without reading it yet. */
export function openStore(path: string): Store {
  const load = async (): Promise<State> => {
    const state: State = JSON.parse(await readFile(path, 'utf8'));
    if (state.format !== 1) throw new Error(`${path}: not a state of format 1`);
    return state;
  };
  return {
    load,
    update: async change => {
      // A killed process leaves its lock behind, so a lock expires if it is not renewed for 3 s.
      const release = await lockfile.lock(path, {
        realpath: false,
        stale: 3_000,
        update: 1_000,
        retries: { retries: 500, factor: 1.5, minTimeout: 5, maxTimeout: 40 },
      });
      try {
        const state = await load();
        if (change(state)) await replaceFile(path, `${JSON.stringify(state, null, 1)}\n`, 0o600);
        return state;
      } finally {
        await release();
      }
    },
    watch: (onChange, signal) => watchFile(path, onChange, signal),
  };
}

function watchFile(path: string, onChange: () => void, signal: AbortSignal): void {
  let seen = '';
  let watcher: FSWatcher | undefined;
  const look = async (): Promise<void> => {
    const found = await stat(path, { bigint: true }).catch(() => undefined);
    const now = found === undefined ? '' : `${found.ino}/${found.mtimeNs}`;
    if (now === seen || signal.aborted) return;
    seen = now;
    onChange();
  };
  const timer = setInterval(() => void look(), POLL_MS);
  try {
    watcher = watch(dirname(path), (_event, name) => {
      if (name === basename(path)) void look();
    });
    watcher.on('error', () => watcher?.close());
  } catch {
    // No inotify here: the timer is enough.
  }
  signal.addEventListener('abort', () => {
    clearInterval(timer);
    watcher?.close();
  });
}
