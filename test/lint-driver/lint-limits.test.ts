import { setImmediate } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { OutOfTime } from '../../src/core/limits/time-limit.ts';
import { whenReady } from '../../src/language/analysis/modules/awaitable.ts';
import { afterProcessorTime, timeLimit } from '../../src/lint-driver/limits.ts';
import { ManualClock } from '../support/manual-clock.ts';

test('work that was waiting for a module when the time ran out neither continues nor crashes lint', async () => {
  const [onUnhandled, analyze] = [vi.fn(), vi.fn()];
  process.on('unhandledRejection', onUnhandled);
  onTestFinished(() => void process.off('unhandledRejection', onUnhandled));
  const { limited } = timeLimit(1, { clock: new ManualClock(0) });
  void whenReady(Promise.resolve(), () => limited(analyze));
  const spin = () => {
    for (;;);
  };
  expect(() => limited(spin)).toThrow(OutOfTime);
  await setImmediate();
  expect([analyze.mock.calls, onUnhandled.mock.calls]).toEqual([[], []]);
});

test.each([
  ['never', 0, 6],
  ['half of the time', 0.5, 12],
  ['nearly all the time', 0.9, 60],
])('a process that waits for a processor %s (%d) reaches a limit of 6 s after %d s', (_, share, seconds) => {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const expire = vi.fn(() => Date.now() / 1000);
  afterProcessorTime(
    () => 6000,
    () => 99_000 + share * Date.now(),
    expire,
  );
  vi.runAllTimers();
  expect(expire.mock.results).toEqual([{ type: 'return', value: expect.closeTo(seconds, 0) }]);
});

test('afterProcessorTime expires later if its limit is raised while it waits', () => {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const expire = vi.fn(() => Date.now());
  afterProcessorTime(
    () => (Date.now() < 1000 ? 6000 : 11_000),
    () => 0,
    expire,
  );
  vi.runAllTimers();
  expect(expire.mock.results).toEqual([{ type: 'return', value: 11_000 }]);
});
