// Lets age ask for the passphrase of a key, once and before any work begins. The commands that open a copy have no terminal.
import { spawnSync } from 'node:child_process';
import { closeSync, openSync, readFileSync, unlinkSync } from 'node:fs';
import { resolve } from 'node:path';
import { canAsk } from '../io/ask.ts';
import type { Io } from '../io/io.ts';

const ENCRYPTED = /^(age-encryption\.org\/|-----BEGIN AGE ENCRYPTED FILE)/;

/**
 * Returns an `Io` whose local commands can read the decrypted key, if `key` names a file on this machine that has a
 * passphrase. The decrypted key is in memory and has no name, so it ends with this process. Without a terminal or with
 * a wrong passphrase, `io` is returned as it is, and opening a copy names the passphrase as the cause.
 */
export function withUnlockedKey(io: Io, key: unknown): Io {
  if (typeof key !== 'string' || key === '' || !canAsk(io)) return io;
  const path = resolve(io.cwd, key);
  if (!hasPassphrase(path)) return io;
  const temporary = `/dev/shm/quorate-key.${io.random(16)}`;
  const descriptor = openSync(temporary, 'wx', 0o600);
  unlinkSync(temporary);
  const { status } = spawnSync('age', ['--decrypt', path], { env: io.env, stdio: ['inherit', descriptor, 'inherit'] });
  if (status === 0) return { ...io, env: { ...io.env, QUORATE_UNLOCKED_KEY: `/proc/${process.pid}/fd/${descriptor}` } };
  closeSync(descriptor);
  return io;
}

function hasPassphrase(path: string): boolean {
  try {
    return ENCRYPTED.test(readFileSync(path, 'latin1'));
  } catch {
    // The file may be on the head node. If it is nowhere, age says so later.
    return false;
  }
}
