import type { Probe } from '../core/host.ts';
import { readCommand, SAME_FILE } from './read-command.ts';
import { scriptOutput } from './script-output.ts';
import { CHANGED_SINCE_START } from './scripts/inspections.ts';

export async function readText(probe: Pick<Probe, 'readFile'>, path: string): Promise<string | undefined> {
  const bytes = await probe.readFile(path);
  return bytes && new TextDecoder().decode(bytes);
}

export interface FileAccess {
  /** The file permissions in octal. */
  readonly mode: string;
  /** The file's owner, as `user:group`. */
  readonly owner: string;
}

/** Returns a file's mode and owner, or undefined if it does not exist. */
export async function readAccess(probe: Probe, path: string): Promise<FileAccess | undefined> {
  const out = await probe.read(readCommand(['stat', '-L', '--format=%a %U:%G', '--', path]));
  const [mode, owner] = out.stdout.trim().split(' ');
  return out.code === 0 && mode && owner ? { mode, owner } : undefined;
}

/** True if two paths are equal, or lead to the same file through links. */
export async function isSameFile(probe: Probe, a: string, b: string): Promise<boolean> {
  return a === b || (await probe.read(readCommand(['sh', '-c', SAME_FILE, 'same', a, b]))).code === 0;
}

/**
 * True if one of the files was changed after the process had started, so that it may not have read their present
 * contents.
 */
export async function hasChangedSinceStart(probe: Probe, pid: number, paths: readonly string[]): Promise<boolean> {
  const out = await probe.read(readCommand(['sh', '-c', CHANGED_SINCE_START, 'changed', String(pid), ...paths]));
  // If the process has ended, report no change, because it will read the files at its next start.
  return out.code !== 1 && scriptOutput(out, `the times of files on ${probe.name}`) !== '';
}
