import { readFileSync } from 'node:fs';

/** Returns a unique name for a run. It includes the time, because process IDs are reused. */
export const runName = (kind: string): string => `test-${kind}-${process.pid}-${Date.now().toString(36)}`;

/** True if the process exists and is not a zombie. `pid` may have white space around it. */
export function isAlive(pid: string): boolean {
  try {
    return /\) [^ZX] /.test(readFileSync(`/proc/${pid.trim()}/stat`, 'utf8'));
  } catch {
    return false;
  }
}
