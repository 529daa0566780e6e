import { basename, join, resolve } from 'node:path';
import type { Io } from '../io/io.ts';
import type { RunMetadata } from '../runner/journal/format.ts';
import { MASK } from '../runner/journal/masking/mask.ts';

/** The beginning of the path under which a journal records a shipped file. */
export const SHIPPED = 'playbooks/';

/**
 * Returns the shipped files as the run recorded them, keyed by their absolute path in this installation. The recorded
 * results belong to the tasks in those files, and an update can change the files without changing the version number.
 */
export function recordedShippedFiles(io: Io, { files }: RunMetadata): ReadonlyMap<string, string> {
  // Skip files in which a secret was masked, because they differ from what ran.
  const shipped = Object.entries(files).filter(([path, text]) => path.startsWith(SHIPPED) && !text.includes(MASK));
  return new Map(shipped.map(([path, text]) => [join(io.packageRoot, path), text]));
}

/** Returns the playbook of a recorded run. The path of a shipped playbook is mapped to the current installation. */
export function recordedPlaybook(io: Io, { playbook, cwd, files }: RunMetadata): string {
  const shipped = `${SHIPPED}${basename(playbook)}`;
  const wasShipped = Object.hasOwn(files, shipped) && !Object.hasOwn(files, resolve(cwd, playbook));
  return wasShipped ? join(io.packageRoot, shipped) : playbook;
}

/** True if the run's playbook is a shipped one, or uses one. */
export const usesShippedPlaybook = ({ files }: RunMetadata): boolean =>
  Object.keys(files).some(path => path.startsWith(SHIPPED));
