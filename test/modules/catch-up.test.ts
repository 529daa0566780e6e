import { expect, test } from 'vitest';
import { CatchUp } from '../../src/modules/wait_for_learner/catch-up.ts';

/**
 * Polls a learner each second for an hour, while a client writes 100 entries a second. Returns true if the learner
 * makes no progress for five minutes. `lagAt` gives its lag in entries, and `inARowAt` its consecutive polls in sync.
 */
function stalls(lagAt: (second: number) => number, inARowAt = (_second: number) => 0): boolean {
  // A lag of up to 10 entries counts as in sync, and the clock starts at 0 ms.
  const catchUp = new CatchUp({ max_lag: 10, stall: 300 }, 0);
  for (let second = 0; second < 3600; second += 1) {
    const [commit, lag] = [1_000_000 + 100 * second, lagAt(second)];
    catchUp.note({ replication: { commit, lag, match: commit - lag }, inARow: inARowAt(second) }, second * 1000);
    if (second * 1000 - catchUp.movedMs >= 300_000) return true;
  }
  return false;
}

/** The lag that a burst of writes adds: it grows for a minute, and then shrinks by five entries a second. */
const burst = (second: number, entries: number): number =>
  Math.max(0, Math.min((second * entries) / 60, entries - 5 * (second - 60)));

test.each([
  ['loses in each burst what it has gained since the last', second => 1000 + burst(second % 240, 900)],
  ['is not behind, and only receives new entries', () => 0],
  ['has a lag that only wavers', second => (second * 7) % 40],
  ['falls further and further behind', second => 10 * second + (second % 2) * 30],
])('CatchUp counts a learner that %s as stalled', (_, lagAt) => {
  expect(stalls(lagAt)).toBe(true);
});

test('CatchUp counts a learner that is in sync only at every other poll as stalled', () => {
  expect(
    stalls(
      () => 0,
      second => second % 2,
    ),
  ).toBe(true);
});

test.each([
  ['gains one entry a minute', second => 500 - Math.floor(second / 60)],
  ['works through its first backlog, more slowly than clients write', second => 900_000 + 50 * second],
  ['recovers slowly from a burst of writes', second => (second < 100 ? 50 + 80 * second : 8000 - second)],
  ['starts empty, and then recovers from a burst', second => (second === 0 ? 1_000_000 : 2000 + burst(second, 24_000))],
  [
    'gains one entry a minute before it meets two bursts',
    second => 100 - Math.floor(second / 60) + burst(second - 600, 24_000) + burst(second - 2000, 6000),
  ],
  ['meets a second, smaller burst', second => burst(second, 24_000) + burst(second - 2000, 6000)],
])('CatchUp does not count a learner that %s as stalled', (_, lagAt) => {
  expect(stalls(lagAt)).toBe(false);
});
