import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

/** Loads the progress that earlier invocations saved in this file, merged over the initial values. */
export function remembered<T extends object>(path: string, nothing: T): T {
  try {
    return { ...nothing, ...JSON.parse(readFileSync(path, 'utf8')) };
  } catch {
    return nothing;
  }
}

export function remember(path: string, what: object): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${JSON.stringify(what, undefined, 1)}\n`);
}
