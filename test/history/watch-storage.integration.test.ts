import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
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
  const words = [
    '-c',
    `exec 3> said\n${loadScript('watch-storage')}`,
    'sh',
    pid,
    folder,
    String(limitS),
    'it hangs',
    'it waits',
  ];
  const env = { PATH: `${folder}:${process.env.PATH}`, WATCHED: pid };
  await execa('sh', words, { cwd: folder, env });
  return { said: (await readFile(`${folder}/said`, 'utf8')).trim(), signal: (await watched).signal };
}

test('the watchdog kills a process whose storage hangs, and prints the cause', async () => {
  expect(await watch('exec sleep 600', 1)).toEqual({ said: 'it hangs', signal: 'SIGKILL' });
});

test('Ctrl-C shortens the wait for storage that hangs', async () => {
  expect(await watch('kill -s INT $PPID; exec sleep 600', 600)).toEqual({ said: 'it hangs', signal: 'SIGKILL' });
});

test('the watchdog does not kill a process whose storage responds, and exits with that process', async () => {
  const endsAtFifthCall = 'echo >> calls; [ "$(wc -l < calls)" -lt 5 ] || kill $WATCHED';
  expect(await watch(endsAtFifthCall, 3)).toEqual({ said: '', signal: 'SIGTERM' });
});

test('after the first change, neither the limit nor one Ctrl-C kills the process', async () => {
  const endsOnceNamed = 'kill -s USR1 $PPID; kill -s INT $PPID; until [ -s said ]; do sleep 0.1; done; kill $WATCHED';
  expect(await watch(endsOnceNamed, 3)).toEqual({ said: 'it waits', signal: 'SIGTERM' });
});

test.each([
  ['a second interruption', 'kill -s INT $PPID; kill -s TERM $PPID'],
  [
    'a SIGTERM that it cannot handle',
    'kill -s STOP $WATCHED; until grep -q stopped /proc/$WATCHED/status; do :; done; kill $WATCHED',
  ],
])('after the first change, %s kills the process', async (_, interrupt) => {
  const stat = `kill -s USR1 $PPID; ${interrupt}; exec sleep 600`;
  expect(await watch(stat, 600)).toEqual({ said: expect.stringMatching(/it hangs$/), signal: 'SIGKILL' });
});
