import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { loadScript } from '../../src/host/scripts/load.ts';

/** Watches a process for storage whose `stat` runs this code. The code finds the process in `WATCHED`. */
async function watch(stat: string, limitS: number) {
  const folder = await mkdtemp(`${tmpdir()}/watch-storage-`);
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(`${folder}/stat`, `#!/bin/sh\n${stat}\n`, { mode: 0o755 });
  const watched = execa('sleep', ['600'], { reject: false });
  const pid = String(watched.pid);
  const words = ['-c', loadScript('watch-storage'), 'sh', pid, folder, String(limitS), 'it hangs'];
  const env = { PATH: `${folder}:${process.env.PATH}`, WATCHED: pid };
  const { stderr } = await execa('sh', words, { cwd: folder, env });
  return { said: stderr.trim(), signal: (await watched).signal };
}

test('a process whose storage hangs is killed, with the cause', async () => {
  expect(await watch('exec sleep 600', 1)).toEqual({ said: 'it hangs', signal: 'SIGKILL' });
});

test('Ctrl-C shortens the wait', async () => {
  expect(await watch('kill -s INT $PPID; exec sleep 600', 600)).toEqual({ said: 'it hangs', signal: 'SIGKILL' });
});

test('a process whose storage answers outlives the limit, and the watchdog ends with it', async () => {
  const endsAtFifthCall = 'echo >> calls; [ "$(wc -l < calls)" -lt 5 ] || kill $WATCHED';
  expect(await watch(endsAtFifthCall, 3)).toEqual({ said: '', signal: 'SIGTERM' });
});
