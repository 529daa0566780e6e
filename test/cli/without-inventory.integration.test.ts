import { chmod } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { exit } from '../../src/io/io.ts';
import { site } from '../support/cli.ts';

test('a run ends like any failed one if CMDaemon gives no inventory', async () => {
  const here = await site({ 'bin/cmsh': '#!/bin/sh\necho "Not connected!"\nexit 1\n' });
  onTestFinished(here.remove);
  await chmod(join(here.folder, 'bin/cmsh'), 0o755);
  const { exitCode, stderr } = await here.quorate('run', 'rolling-restart');
  expect(exitCode).toBe(exit.invalid);
  expect(stderr).toMatch(/^FAILED after \S+: nothing was changed\n.*Not connected.*\n +systemctl status cmd\n/s);
});
