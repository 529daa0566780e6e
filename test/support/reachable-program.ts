import { execFileSync } from 'node:child_process';
import { constants, cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { thisProcess } from '../../src/lab/machine.ts';
import { builtProgram } from './built-program.ts';

const checkout = join(builtProgram, '../..');

/** A Node with shared libraries finds them only from its own place, so it is linked instead. */
export function copyNode(path: string): void {
  if (thisProcess.hasSharedNode) symlinkSync(process.execPath, path);
  else cpSync(process.execPath, path, { mode: constants.COPYFILE_FICLONE });
}

/**
 * For a suite that starts quorate as another user, who can reach neither the program nor its Node where the checkout lies below
 * a private folder, such as root's home. Returns a function that gives the paths of a copy that everybody can read.
 */
export function withReachableProgram(): () => { readonly node: string; readonly program: string } {
  let folder = '';
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'quorate-reachable-'));
    // Other tests write compiled code meanwhile.
    const filter = (path: string): boolean => path !== join(checkout, 'dist/compiled');
    for (const name of ['dist', 'playbooks', 'docs', 'package.json'])
      cpSync(join(checkout, name), join(folder, name), { recursive: true, filter });
    copyNode(join(folder, 'node'));
    execFileSync('chmod', ['-R', 'go+rX', folder]);
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  return () => ({ node: join(folder, 'node'), program: join(folder, 'dist/quorate.js') });
}
