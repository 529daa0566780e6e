// The systemctl of a host of the platform `local` understands the commands that quorate advises.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { LOCAL_UNIT, processManager } from '../../src/platforms/local/process-manager.ts';
import { systemdSteps } from '../../src/platforms/systemd/manual-steps.ts';

test('the advised stop ends etcd, and a failure can be forgotten', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-local-'));
  const systemctl = (...words: string[]) => execa(join(folder, 'bin/systemctl'), [...words, 'etcd'], { reject: false });
  onTestFinished(async () => {
    await systemctl('stop');
    await rm(folder, { recursive: true });
  });
  for (const directory of ['bin', 'units']) await mkdir(join(folder, directory));
  const files = {
    'bin/systemctl': processManager.systemctl,
    'bin/etcd': '#!/bin/bash\nwhile :; do sleep 0.1; done\n',
    'etcd.env': '',
    [LOCAL_UNIT]: `EnvironmentFile=${folder}/etcd.env\nExecStart=${folder}/bin/etcd\n`,
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text, { mode: 0o700 });

  await systemctl('enable', '--now');
  expect((await systemctl('is-active')).stdout).toBe('active');
  const stop = systemdSteps.stop({ name: 'node001', folder });
  expect(stop).toBe(`${folder}/bin/systemctl disable --now etcd`);
  await execa('sh', ['-c', stop]);
  expect((await systemctl('is-active')).stdout).toBe('inactive');
  expect((await systemctl('reset-failed')).exitCode).toBe(0);
});
