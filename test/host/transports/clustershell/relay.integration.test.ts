// All hosts behind a gateway get the same input. Each relay must pass on what is meant for its own host, byte for byte.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { buffer } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { Outbox } from '../../../../src/host/transports/clustershell/frames.ts';
import { relay } from '../../../../src/host/transports/clustershell/relay.ts';
import { busyboxMissing, busyboxPath } from '../../../support/busybox.ts';

const program = 'the program of the driver\n';
const binary = Buffer.from([0, 10, 255, 13, 10, 0, 32, 10]);
/** The input for each host, which is all sent at once. */
const wanted: readonly (readonly (string | Buffer)[])[] = [
  ['run a 0 true\n', 'run b 8 cat\n', binary, '  spaces,  a \\ backslash, * and ? $HOME\n'],
  ['run a 0 true\n', 'run b 8 cat\n', binary, 'only for the second\n'],
  ['run c 0 true\n', 'two lines\nat once\n', 'run a 0 true\n'],
  [],
];

test.for(['sh', 'bash', 'ash'])('%s: the relay passes each host only its own input', async (shell, { skip }) => {
  skip(shell === 'ash' && busyboxMissing);
  const path = shell === 'ash' ? busyboxPath() : process.env.PATH;
  const remote = relay({ command: '', text: program }, 'cat');
  const relays = await Promise.all(
    wanted.map(async () => {
      const child = spawn(shell, ['-c', remote.command], { env: { PATH: path, HOME: '/nonexistent' } });
      child.stdin.write(remote.input);
      await once(child.stdout, 'readable');
      const first: Buffer = child.stdout.read();
      const token = /^quorate-relay ([0-9a-f]{8})\n/.exec(first.toString())?.[1] ?? '';
      return { child, token, early: first.subarray(first.indexOf(10) + 1) };
    }),
  );
  const outbox = new Outbox();
  for (const [i, { token }] of relays.entries())
    for (const text of [...(wanted[i] ?? []), '']) outbox.add(token, Buffer.from(text));
  const frames = Buffer.concat([Buffer.from('?\n'), outbox.takeFrames()]);
  const outputs = await Promise.all(
    relays.map(async ({ child, early }) => {
      child.stdin.end(frames);
      const [out, err] = await Promise.all([buffer(child.stdout), buffer(child.stderr)]);
      return { out: Buffer.concat([early, out]).toString('latin1'), err: err.toString() };
    }),
  );
  expect(outputs).toEqual(
    wanted.map(texts => ({
      out: Buffer.concat([program, ...texts].map(text => Buffer.from(text))).toString('latin1'),
      err: 'quorate-relay alive\nquorate-relay ended 0\n',
    })),
  );
});

test('input that several hosts share is sent only once, even after lines that differ', () => {
  const outbox = new Outbox();
  for (const token of ['b', 'a']) for (const text of [`for ${token}\n`, 'x\n']) outbox.add(token, Buffer.from(text));
  expect(outbox.takeFrames().toString()).toBe('@ b\n= for b\n@ a\n= for a\n@ a b\n= x\n');
  for (const token of ['a', 'b']) outbox.add(token, Buffer.from('two\nlines'));
  expect(outbox.takeFrames().toString()).toBe(': 9\ntwo\nlines');
});
