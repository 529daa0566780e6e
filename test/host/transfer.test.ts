import { expect, test } from 'vitest';
import { Cancelled, Failure } from '../../src/core/failure.ts';
import { bytesIn, transferProgress, watchTransfer } from '../../src/host/transfer.ts';
import { scriptedHost } from '../../src/sdk/testing/scripted-host.ts';

const hostWith = (answers = {}) => scriptedHost({ name: '', params: {}, hosts: { node001: { answers } }, expect: {} });

/** A transfer of 8 GB that has `bytesAt(seconds)`, and is over after `seconds`. */
function play(bytesAt, seconds, obstacle?: Failure) {
  const { host, recording } = hostWith();
  const { promise, resolve, reject } = Promise.withResolvers();
  const measure = async () => {
    if (recording.sleptMs >= seconds * 1000) resolve('done');
    return bytesAt(recording.sleptMs / 1000);
  };
  const outcome = watchTransfer(
    host,
    { what: 'copying', total: 8e9, measure, findObstacle: async () => obstacle },
    stop => {
      stop.addEventListener('abort', () => reject(new Cancelled('ended')));
      return promise;
    },
  );
  return { outcome, recording };
}

test('a slow transfer may take hours, and shows bytes and time left', async () => {
  const { outcome, recording } = play(seconds => seconds * 1e6, 8000);
  expect(await outcome).toBe('done');
  expect(recording.progress).toContain('copying: 2000 of 8000 MB, 1h 40m left');
});

test('a transfer without progress is aborted after five minutes', async () => {
  const { outcome, recording } = play(seconds => Math.min(seconds, 10) * 1e6, 8000);
  await expect(outcome).rejects.toMatchObject({ code: 'stalled', message: 'copying has made no progress for 300 s' });
  expect(recording.sleptMs).toBe(310_000);
});

test('a transfer that never starts is aborted within seconds if the cause can be found', async () => {
  const obstacle = new Failure('task-failed', 'the file was deleted');
  const { outcome, recording } = play(() => 0, 8000, obstacle);
  await expect(outcome).rejects.toBe(obstacle);
  expect(recording.sleptMs).toBe(3000);
});

test('the stall timeout no longer applies after the last byte of a transfer', async () => {
  expect(await play(() => 8e9, 1000).outcome).toBe('done');
});

test('the watchdog stays on if its measurements time out', async () => {
  const { outcome } = play(() => Promise.reject(new Failure('timed-out', 'ls took too long')), 8000);
  await expect(outcome).rejects.toMatchObject({ code: 'stalled' });
});

test('a transfer goes on after a measurement has failed', async () => {
  const { host } = hostWith();
  const { promise: measured, resolve } = Promise.withResolvers();
  const measure = () => {
    resolve('done');
    return Promise.reject(new Error('no answer'));
  };
  expect(await watchTransfer(host, { what: 'copying', total: 1, measure }, () => measured)).toBe('done');
});

test.each([
  [0, 8e8, 'copying: 0 of 800 MB'],
  [4e8, 0, 'copying: 400 MB'],
  [9e8, 8e8, 'copying: 900 MB'],
])('the progress of a transfer is described at %d of %d bytes', (bytes, total, text) => {
  expect(transferProgress({ what: 'copying', total }, bytes, 1000).text).toBe(text);
});

test('only the files of the transfer are measured', async () => {
  const stdout = [
    'total 9',
    '-rw------- 1 0 0 400000000 Apr  1 08:30 .a-1.node001.7.partial.part',
    '-rw------- 1 0 0         9 Apr  1  2025 a-0',
  ].join('\n');
  const { host } = hostWith({ 'ls -A -n -- /backup': { stdout } });
  expect(await bytesIn(host, '/backup', '.a-1.')).toBe(400_000_000);
});
