import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { startChild } from '../../../src/host/transports/child.ts';

/** A process that writes to stderr and exits on request. `finish` blocks the event loop until it has. */
async function start(onStderr = () => {}) {
  const child = startChild('/bin/sh', ['-c', 'echo $$; read -r line; echo last words >&2'], {}, { onStderr });
  const pid = Number(await once(child.stdout, 'data'));
  const finish = () => {
    child.stdin.write('\n');
    while (!readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z '));
  };
  return { ended: child.ended, finish };
}

test('stderr is complete although the exit is noticed early, together with that of another process', async () => {
  const second = await start();
  const first = await start(second.finish);
  first.finish();
  expect(await second.ended).toEqual({ code: 0, stderr: 'last words' });
});
