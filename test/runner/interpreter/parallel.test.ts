import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Semaphore, withPermit } from '../../../src/core/limits/parallel.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test('slow work releases its semaphore permit after a time limit, so that other work can start', async () => {
  const turns = new Semaphore(2);
  const begun: number[] = [];
  const never = new Promise<void>(() => {});
  const begin = (i: number, work: Promise<void>) =>
    void withPermit(turns, 5_000, () => {
      begun.push(i);
      return work;
    });
  for (const i of [1, 2, 3, 4]) begin(i, i === 2 ? Promise.resolve() : never);
  await vi.advanceTimersByTimeAsync(4_999);
  expect(begun).toEqual([1, 2, 3]);
  await vi.advanceTimersByTimeAsync(1);
  expect(begun).toEqual([1, 2, 3, 4]);
  begin(5, never);
  await vi.advanceTimersByTimeAsync(4_999);
  // Jobs 1 and 3 have released their permits to jobs 4 and 5.
  expect(begun).toEqual([1, 2, 3, 4, 5]);
});
