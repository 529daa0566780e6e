// Each connection has a folder with the ssh master's socket and the name of the process that opened it, so that sockets
// left by killed processes can be found.
import { lstat, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { geteuid } from 'node:process';
import { Unreachable } from '../../core/failure.ts';
import { after } from '../../core/timer.ts';

/** The process that opens connections. */
export interface Opener {
  /** Identifies this process of quorate. Unlike a PID, it is never reused. */
  readonly process: string;
  /** True if the process with that name has certainly ended. */
  hasEnded(process: string): boolean;
}

// $TMPDIR is not used, because a socket's path is limited to 108 bytes, and ssh appends 17 while it opens the socket.
const PARENT = '/tmp';
const PREFIX = 'quorate-ssh-';
const END_LIMIT_MS = 3_000;

/**
 * Creates a folder for the socket of one ssh master, which the caller must remove. Throws `Unreachable` if it cannot be
 * created.
 */
export async function connectionFolder(host: string, opener: Opener | undefined, parent = PARENT): Promise<string> {
  const folder = await mkdtemp(join(parent, PREFIX)).catch((error: Error) => {
    const purpose = 'ssh keeps its sockets there. Make room, or see that you may write there';
    const choices = [{ purpose, command: `df -h ${parent}; ls -ld ${parent}` }];
    throw new Unreachable(host, `nothing can be written to ${parent} on this machine (${error.message})`, { choices });
  });
  // Ignore a failure to write this file. Its only purpose is to let a later process recognize the folder as abandoned.
  if (opener) await writeFile(join(folder, 'opener'), opener.process, { mode: 0o600 }).catch(() => {});
  return folder;
}

export const socketIn = (folder: string): string => join(folder, 'master');

/** Stops the ssh masters left behind by this user's killed processes, and removes their folders. Never throws. */
export async function clearAbandoned(opener: Opener): Promise<void> {
  const names = await readdir(PARENT).catch(() => []);
  const folders = names.filter(name => name.startsWith(PREFIX)).map(name => join(PARENT, name));
  await Promise.all(folders.map(folder => clearOne(folder, opener).catch(() => {})));
}

async function clearOne(folder: string, opener: Opener): Promise<void> {
  const found = await lstat(folder);
  // Anyone can write to /tmp, so files of other users are not trusted.
  if (!found.isDirectory() || found.uid !== geteuid?.()) return;
  if (!opener.hasEnded(await readFile(join(folder, 'opener'), 'utf8'))) return;
  await closeConnection(folder);
}

/**
 * The bytes that `ssh -O exit` sends, as 32-bit words: MUX_MSG_HELLO for version 4, then MUX_C_TERMINATE (OpenSSH's
 * PROTOCOL.mux).
 */
const TERMINATE = Buffer.from('00000008 00000001 00000004 00000008 10000005 00000000'.replaceAll(' ', ''), 'hex');

/**
 * Stops the ssh master whose socket is in this folder, without the cost of starting another ssh, and removes the
 * folder. Never throws.
 */
export async function closeConnection(folder: string): Promise<void> {
  await new Promise(resolve => {
    const socket = connect(socketIn(folder)).on('error', resolve).on('close', resolve).resume();
    const cancelTimer = after(END_LIMIT_MS, () => socket.destroy());
    socket.on('close', cancelTimer).write(TERMINATE);
  });
  await rm(folder, { recursive: true, force: true }).catch(() => {});
}
