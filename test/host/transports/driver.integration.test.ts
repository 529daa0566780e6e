import { existsSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { Channel } from '../../../src/host/transports/channel.ts';
import { startChild } from '../../../src/host/transports/child.ts';
import { busyboxMissing, busyboxPath } from '../../support/busybox.ts';
import { runName } from '../../support/processes.ts';
import { realClock } from '../../support/real-clock.ts';
import { RECORDS } from './jobs-cases.ts';

/** Waits until a job has the record of its process. */
const isBegun = (records: string, id: string) =>
  expect
    .poll(() => statSync(`${records}/${id}.pid`, { throwIfNoEntry: false })?.size, { timeout: 20_000 })
    .toBeTruthy();

describe('the shell driver on a host', () => {
  const run = runName('driver');
  const channels: Channel[] = [];
  const open = async () => {
    const start = (command: string) => startChild('sh', ['-c', command], process.env);
    const channel = await Channel.open(start, { run, host: 'a b/c' }, 500, realClock);
    channels.push(channel);
    return channel;
  };
  const bin = mkdtempSync('/tmp/quorate-test-bin-');
  beforeAll(() => {
    for (const tool of ['base64', 'dd', 'env', 'head', 'id', 'mkdir', 'rm', 'sed', 'sleep']) {
      symlinkSync(`/usr/bin/${tool}`, `${bin}/${tool}`);
    }
  });
  afterAll(() => rmSync(bin, { recursive: true, force: true }));
  afterEach(async () => {
    for (const channel of channels.splice(0)) await channel.close(realClock, 1_000, { forget: true });
  });

  test('does not begin a job that another channel has given up', async () => {
    const [late, settler] = [await open(), await open()];
    expect(await settler.request('settle j1')).toEqual({ state: 'never' });
    expect(await late.request('run j1 0 echo began')).toEqual({ state: 'never' });
    expect(await settler.request('settle j1')).toEqual({ state: 'never' });
  });

  test('reports a change whose record was pruned as vanished, not as never started', async () => {
    const channel = await open();
    await Promise.all(Array.from({ length: 40 }, (_, i) => channel.request(`run t.do-${i + 10} 0 true`)));
    expect(await channel.request('settle t.do-10')).toEqual({ state: 'vanished' });
    expect(await channel.request('settle t.do-10')).toEqual({ state: 'vanished' });
    expect(await channel.request('settle t.do-1')).toEqual({ state: 'never' });
  });

  test.skipIf(busyboxMissing)('starts and takes input on a host that has only BusyBox', async () => {
    const start = (command: string) => startChild('sh', ['-c', command], { PATH: busyboxPath() });
    const channel = await Channel.open(start, { run, host: 'busybox' }, 500, realClock);
    channels.push(channel);
    const input = Buffer.from('abc');
    expect(await channel.request('run j1 3 cat', input)).toMatchObject({ code: 0, stdout: input });
  });

  test("adds /usr/local/bin to the PATH, which RHEL's sudo leaves out", async () => {
    const start = (command: string) => startChild('sh', ['-c', command], { PATH: '/sbin:/bin:/usr/sbin:/usr/bin' });
    const channel = await Channel.open(start, { run, host: 'rhel' }, 500, realClock);
    channels.push(channel);
    const stdout = Buffer.from('/sbin:/bin:/usr/sbin:/usr/bin:/usr/local/bin\n');
    expect(await channel.request('run j1 0 printenv PATH')).toMatchObject({ code: 0, stdout });
  });

  test('consumes the input of a job that it does not start', async () => {
    const channel = await open();
    await channel.request('end j1');
    expect(await channel.request('run j1 9 cat', Buffer.from('run j 0 x'))).toEqual({ state: 'never' });
    expect(await channel.request('run j2 0 echo still')).toMatchObject({ state: 'done', code: 0 });
  });

  test('lets another channel wait for a job, and end it', async () => {
    const [runner, settler, ender] = [await open(), await open(), await open()];
    const running = runner.request('run j1 0 exec timeout 0 sleep 60');
    await isBegun(`${RECORDS}/${run}/a_b_c`, 'j1');
    const settled = settler.request('settle j1');
    expect(await ender.request('end j1')).toEqual({ state: 'ended' });
    expect(await running).toMatchObject({ state: 'done', code: 143 });
    expect(await settled).toMatchObject({ state: 'done', code: 143 });
    expect(await ender.request('end j1')).toEqual({ state: 'ended' });
  });

  test('does not run a request whose input was truncated', async () => {
    const start = (command: string) => startChild('sh', ['-c', command], process.env);
    let stdin: NodeJS.WritableStream | undefined;
    const cut = await Channel.open(
      command => {
        const child = start(command);
        stdin = child.stdin;
        return child;
      },
      { run, host: 'a b/c' },
      500,
      realClock,
    );
    const answer = cut.request('run j1 10 echo began', Buffer.from('1234'));
    stdin?.end();
    await expect(answer).rejects.toThrow();
    expect(await (await open()).request('settle j1')).toEqual({ state: 'never' });
  });

  test.each(['dash', 'bash'])('returns every byte of short and long output, read by %s', async shell => {
    const start = (command: string) => startChild(shell, ['-c', command], process.env);
    const channel = await Channel.open(start, { run, host: shell }, 500, realClock);
    channels.push(channel);
    // `printf` of octal escapes: all bytes but NUL; the same with NUL; then more than the shell itself reads.
    const escapes = Array.from({ length: 255 }, (_, i) => `\\${(i + 1).toString(8).padStart(3, '0')}`).join('');
    const bytes = Buffer.from(Array.from({ length: 255 }, (_, i) => i + 1));
    const printed = async (format: string) => {
      const id = `j${Buffer.from(format).length}`;
      const reply = await channel.request(`run ${id} 0 printf '${format}'; printf '${format}' >&2`);
      return reply.state === 'done' ? [reply.stdout, reply.stderr] : reply;
    };
    expect(await printed(escapes)).toEqual([bytes, bytes]);
    expect(await printed(`${escapes}\\000`)).toEqual(Array(2).fill(Buffer.concat([bytes, Buffer.of(0)])));
    expect(await printed(escapes.repeat(5))).toEqual(Array(2).fill(Buffer.concat(Array(5).fill(bytes))));
    for (const text of ['', 'a', '\\n', '\\n\\n', 'a\\n\\nb', ' a \\t\\n']) {
      const expected = Buffer.from(text.replaceAll('\\n', '\n').replaceAll('\\t', '\t'));
      expect(await printed(text)).toEqual([expected, expected]);
    }
  });

  test.each([
    ['echo out >| /dev/stdout; echo err >| /dev/stderr', 'out\n', 'err\n'],
    ['echo a; echo b >> /dev/stdout; echo c >&2', 'a\nb\n', 'c\n'],
    ['printf ab; head -c 2000 /dev/zero | tr "\\0" x >> /dev/stdout', `ab${'x'.repeat(2000)}`, ''],
  ])('returns what a job writes to an output that it opened itself: %s', async (command, stdout, stderr) => {
    const reply = await (await open()).request(`run j1 0 ${command}`);
    expect(reply).toEqual({ state: 'done', code: 0, stdout: Buffer.from(stdout), stderr: Buffer.from(stderr) });
  });

  test('aborts a command whose output exceeds the limit', async () => {
    const channel = await open();
    await expect(channel.request('run j1 0 exec timeout 0 head -c 101000000 /dev/zero')).rejects.toMatchObject({
      code: 'command-failed',
    });
    expect(channel.usable).toBe(false);
    // A new channel cleans up the records that the broken one cannot remove.
    await open();
  });

  describe('cleaning up after another run', () => {
    const dead = `${run}-dead`;
    const folder = `${RECORDS}/${dead}`;
    const openDead = async () => {
      const start = (command: string) => startChild('sh', ['-c', command], process.env);
      const channel = await Channel.open(start, { run: dead, host: 'h' }, 500, realClock);
      channels.push(channel);
      return channel;
    };
    const isAnswered = (channel: Channel) => channel.request('settle j0').then(Boolean, () => false);
    afterEach(() => rmSync(folder, { recursive: true, force: true }));

    test('lists the runs that have job records on the host', async () => {
      expect((await open()).others).not.toContain(dead);
      await openDead();
      expect((await open()).others).toContain(dead);
      expect((await openDead()).others).not.toContain(dead);
    });

    test('ends its orphaned drivers, and removes its records', async () => {
      const left = await openDead();
      await left.request('run j1 0 echo done');
      await new Promise(resolve => setTimeout(resolve, 50));
      expect(await (await open()).request(`sweep ${dead}`)).toEqual({ state: 'ended' });
      expect(existsSync(folder)).toBe(false);
      expect(await isAnswered(left)).toBe(false);
    });

    test('leaves a running job for the resume of that run', async () => {
      const left = await openDead();
      const running = left.request('run p0.t1.do-x-1 0 exec timeout 0 sleep 60').catch(() => {});
      await isBegun(`${folder}/h`, 'p0.t1.do-x-1');
      const sweeper = await open();
      await sweeper.request(`sweep ${dead}`);
      expect(existsSync(folder)).toBe(true);
      await running;
      const resumed = await openDead();
      expect(await resumed.request('end p0.t1.do-x-1')).toEqual({ state: 'ended' });
      expect(await resumed.request('settle p0.t1.do-x-1')).toMatchObject({ state: 'done', code: 143 });
    });

    test('spares a run that has been resumed meanwhile', async () => {
      const sweeper = await open();
      await new Promise(resolve => setTimeout(resolve, 50));
      const resumed = await openDead();
      await sweeper.request(`sweep ${dead}`);
      expect(existsSync(folder)).toBe(true);
      expect(await isAnswered(resumed)).toBe(true);
    });

    test('does not kill an unrelated process that has a recorded pid', async () => {
      await (await openDead()).request('run j1 0 echo done');
      writeFileSync(`${folder}/h/${process.pid}.driver`, '1 another-boot\n');
      writeFileSync(`${folder}/h/${process.ppid}.driver`, '');
      await (await open()).request(`sweep ${dead}`);
      expect(existsSync(folder)).toBe(false);
    });
  });

  test.each(['dash', 'bash'])('carries out its last request even if the client has disconnected: %s', async shell => {
    let child: ReturnType<typeof startChild> | undefined;
    const start = (command: string) => {
      child = startChild(shell, ['-c', command], process.env);
      return child;
    };
    const channel = await Channel.open(start, { run, host: shell }, 500, realClock);
    const answer = channel.request('run j1 0 exec timeout 0 sleep 0.5').catch(() => {});
    child?.stdin.end('bye\n');
    child?.stdout.destroy();
    await child?.ended;
    expect(existsSync(`${RECORDS}/${run}/${shell}`)).toBe(false);
    await answer;
  });

  test('names a required tool that the host lacks', async () => {
    const start = (command: string) => startChild('/bin/sh', ['-c', command], { PATH: bin });
    const failure = await Channel.open(start, { run, host: 'h' }, 500, realClock).catch((e: unknown) => e);
    expect(failure).toMatchObject({ code: 1, message: 'it has no timeout' });
  });
});
