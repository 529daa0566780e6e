import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { after } from '../../src/core/timer.ts';

const DAY_MS = 24 * 60 * 60_000;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test.each([
  ['a millisecond', 1],
  ['a second', 1000],
  ['as long as one timer can wait', 2 ** 31 - 1],
  ['a millisecond more', 2 ** 31],
  ['sixty days', 60 * DAY_MS],
  ['a year', 365 * DAY_MS],
])('a timer waits %s', (_, ms) => {
  const action = vi.fn();
  after(ms, action);
  vi.advanceTimersByTime(ms - 1);
  expect(action).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(action).toHaveBeenCalledOnce();
});

test.each([1000, 60 * DAY_MS])('a timer of %i ms can be cancelled at any time', ms => {
  const action = vi.fn();
  const cancel = after(ms, action);
  vi.advanceTimersByTime(ms - 1);
  cancel();
  vi.advanceTimersByTime(ms);
  expect(action).not.toHaveBeenCalled();
  expect(vi.getTimerCount()).toBe(0);
});
