import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { execaSync } from 'execa';
import { onTestFinished } from 'vitest';

export const busyboxMissing = !existsSync('/bin/busybox') && process.env.CI !== 'true';

/** A PATH with only the programs of BusyBox, until the end of the test. */
export function busyboxPath(): string {
  const folder = mkdtempSync('/tmp/quorate-test-busybox-');
  onTestFinished(() => rmSync(folder, { recursive: true }));
  execaSync('/bin/busybox', ['--install', '-s', folder]);
  return folder;
}
