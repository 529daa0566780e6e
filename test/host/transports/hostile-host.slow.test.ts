// A compromised host can send anything over its channel. Its own tasks fail, but it must not exhaust memory or time.
import { PassThrough } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { Failure, Unreachable } from '../../../src/core/failure.ts';
import { Channel, NoDriver } from '../../../src/host/transports/channel.ts';
import type { Child } from '../../../src/host/transports/child.ts';
import { Jobs } from '../../../src/host/transports/jobs.ts';
import { realClock } from '../../support/real-clock.ts';

const READY = 'quorate-channel ready x/1/1\n';
const MIB = 2 ** 20;

interface Attack {
  /** The output that the host sends before any request. */
  readonly greeting?: string | Iterable<string | Buffer>;
  /** Its answer to each request. */
  readonly answer?: (id: string) => string | Iterable<string | Buffer>;
}

const done = (stdout: Buffer | string, code = '0') => [
  `= x done ${code} - -\n`,
  `${Buffer.from(stdout).toString('base64')}\n\n`,
];
const lines = (text: string) => () => done(text);
function* endless(piece: string) {
  for (;;) yield piece;
}

function drainedOrClosed(stream: PassThrough): Promise<void> {
  return new Promise(resolve => {
    const end = () => {
      stream.off('drain', end).off('close', end);
      resolve();
    };
    stream.on('drain', end).on('close', end);
  });
}

/** A fake host with scripted output, which it produces only as fast as it is read. */
function fakeHost({ greeting = READY, answer = lines('hello') }: Attack): Child {
  const [stdin, stdout] = [new PassThrough(), new PassThrough()];
  const { promise, resolve } = Promise.withResolvers<{ code: undefined; stderr: string }>();
  const say = async (text: string | Iterable<string | Buffer>) => {
    for (const piece of typeof text === 'string' ? [text] : text) {
      if (stdout.destroyed) return;
      if (!stdout.write(piece)) await drainedOrClosed(stdout);
    }
  };
  let driver = true;
  void say(greeting);
  stdin.on('data', (bytes: Buffer) => {
    // The driver's own text comes first, in one piece.
    if (driver) driver = false;
    else
      for (const [, id = ''] of bytes.toString().matchAll(/^(?:run|settle|earlier|sweep) (\S+)/gm))
        void say(answer(id));
  });
  return {
    stdin,
    stdout,
    ended: promise,
    kill: () => {
      stdout.destroy();
      resolve({ code: undefined, stderr: '' });
    },
  };
}

async function work(attack: Attack, read: (host: Jobs, signal: AbortSignal) => Promise<unknown>): Promise<unknown> {
  const open = () =>
    Channel.open(() => fakeHost(attack), { run: 'r', host: 'h' }, 100, realClock).catch((error: unknown) => {
      // Every real transport does this too.
      throw error instanceof NoDriver ? new Unreachable('node001', error.message) : error;
    });
  const host = new Jobs({ host: 'node001', clock: realClock, reconnectMs: 0, open });
  return await read(await host.connect(), new AbortController().signal);
}

const command = (host: Jobs, signal: AbortSignal) => host.execute({ id: 'x', argv: ['true'], signal });
const file = async (host: Jobs, signal: AbortSignal) => {
  const bytes = await host.readFile('/etc/hostname', signal);
  return bytes && Buffer.from(bytes).toString();
};

test('the output and files of a well-behaved host are received', async () => {
  expect(await work({}, command)).toMatchObject({ code: 0, stdout: 'hello' });
  expect(await work({ answer: () => done('plain\nhello') }, file)).toBe('hello');
  const packed = Buffer.concat([Buffer.from('packed 5\n'), gzipSync('hello')]);
  expect(await work({ answer: () => done(packed) }, file)).toBe('hello');
});

const zeros = gzipSync(Buffer.alloc(16 * MIB), { level: 9 });
const packed = (size: string, bytes: Buffer) => () => done(Buffer.concat([Buffer.from(`packed ${size}\n`), bytes]));

test.each<[string, Attack, typeof command | typeof file, RegExp]>([
  ['greets without a line end', { greeting: endless('x'.repeat(65_536)) }, command, /without end/],
  ['greets with lines without end', { greeting: endless('hello\n'.repeat(1000)) }, command, /without end/],
  ['greets with blank lines without end', { greeting: endless('\n'.repeat(65_536)) }, command, /without end/],
  [
    'names runs without end',
    { greeting: ['quorate-channel ready x', ...Array.from({ length: 40 }, () => ' a'.repeat(MIB / 2))] },
    command,
    /without end/,
  ],
  ['answers in words without end', { answer: () => [`= x done${' a'.repeat(8 * MIB)}\n`] }, command, /./],
  ['answers something else', { answer: () => ['hello\n'] }, command, /unexpected answer: hello/],
  ['answers with a state that there is not', { answer: () => ['= x owned\n'] }, command, /unexpected answer/],
  ['answers with a status that is no number', { answer: () => done('', 'x') }, command, /unexpected answer/],
  ['answers with a status without end', { answer: () => done('', '9'.repeat(500)) }, command, /unexpected answer/],
  ['announces lines without end', { answer: () => ['= x done 0 99999 0\n'] }, command, /unexpected answer/],
  ['prints too much', { answer: lines('x'.repeat(17 * MIB)) }, command, /more than 16 MiB/],
  ['prints too many blank lines', { answer: lines('\n'.repeat(17 * MIB)) }, command, /more than 16 MiB/],
  [
    'prints without a line end',
    { answer: () => ['= x done 0 - -\n', ...Array.from({ length: 150 }, () => 'A'.repeat(MIB))] },
    command,
    /more than 16 MiB/,
  ],
  [
    'sends a file that unpacks to a gigabyte',
    { answer: packed('5', Buffer.concat(Array.from({ length: 64 }, () => zeros))) },
    file,
    /more than 256 MiB/,
  ],
  ['sends what is not packed', { answer: packed('5', Buffer.from('hello')) }, file, /came damaged/],
  ['sends half of a packed file', { answer: packed('5', zeros.subarray(0, 1000)) }, file, /came damaged/],
])('a host that %s fails only its own task', async (_, attack, read, why) => {
  const error = await work(attack, read).then(
    () => undefined,
    (thrown: unknown) => thrown,
  );
  expect(error).toBeInstanceOf(Failure);
  expect(error instanceof Failure && error.message).toMatch(why);
});

test.each(['packed x', 'packed -1', 'packed 99999999999999', 'packed 1e9', 'packed'])(
  'a file is read correctly despite the false size in the header `%s`',
  async head => {
    const answer = () => done(Buffer.concat([Buffer.from(`${head}\n`), gzipSync('hello')]));
    expect(await work({ answer }, file)).toBe('hello');
  },
);

test('of the runs that a host lists, only valid run names are looked up', async () => {
  const greeting = 'quorate-channel ready x 20261123-run-9f3c .. ../../etc a/b $(id) -rf \u001b[2J\n';
  const asked: (readonly string[])[] = [];
  const open = () => Channel.open(() => fakeHost({ greeting }), { run: 'r', host: 'h' }, 100, realClock);
  const over = async (runs: readonly string[]) => {
    asked.push(runs);
    return [];
  };
  await new Jobs({ host: 'node001', clock: realClock, reconnectMs: 0, open }).connect({ over });
  expect(asked).toEqual([['20261123-run-9f3c']]);
});
