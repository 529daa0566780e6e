import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { onTestFinished } from 'vitest';
import { localHost } from './local-host.ts';

/** Runs a script in a temporary folder of this machine, which the test then uses as a host. */
export async function inFolder(script: string) {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-files-'));
  const { host, connection } = await localHost(basename(folder));
  onTestFinished(async () => {
    await connection.close();
    await rm(folder, { recursive: true });
  });
  const sh = async (lines: string): Promise<string> => (await execa('sh', ['-ec', lines], { cwd: folder })).stdout;
  await sh(script);
  return { host, sh, at: (name: string): string => join(folder, name) };
}
