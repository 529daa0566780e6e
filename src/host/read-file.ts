import type { Probe } from '../core/host.ts';
import { readCommand } from './read-command.ts';

export async function readText(probe: Probe, path: string): Promise<string | undefined> {
  const bytes = await probe.readFile(path);
  return bytes && new TextDecoder().decode(bytes);
}

export interface FileAccess {
  /** In octal. */
  readonly mode: string;
  /** `user:group`. */
  readonly owner: string;
}

/** Undefined if there is no such file. */
export async function readAccess(probe: Probe, path: string): Promise<FileAccess | undefined> {
  const out = await probe.read(readCommand(['stat', '-L', '--format=%a %U:%G', '--', path]));
  const [mode, owner] = out.stdout.trim().split(' ');
  return out.code === 0 && mode && owner ? { mode, owner } : undefined;
}
