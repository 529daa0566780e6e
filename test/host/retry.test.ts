import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { Cancelled } from '../../src/core/failure.ts';
import { retry } from '../../src/host/retry.ts';
import { NotMeasured } from '../../src/host/timeouts.ts';
import { wait } from '../../src/host/wait.ts';

const AGAIN = 'again';

async function poll(probe, everyMs, read, isEager = false) {
  const whyWait = answer => (answer === AGAIN ? {} : undefined);
  return (await wait(probe, { everyMs, isEager, read, whyWait })).reading;
}

describe('polling with the process clock', () => {
  beforeEach(() => vi.useFakeTimers({ now: 0 }));
  afterEach(() => vi.useRealTimers());
  const clock = { isReal: true, now: () => Date.now(), sleep: () => Promise.reject(new Error('p-retry has to wait')) };

  test('each wait grows by the backoff factor, and is announced', async () => {
    const times = [];
    const waits = [];
    const options = {
      retries: 3,
      delayMs: 100,
      factor: 3,
      shouldRetry: () => true,
      onWait: (_, __, ms) => waits.push(ms),
    };
    const failed = retry({ clock, signal: new AbortController().signal }, options, async number => {
      times.push(clock.now());
      throw new Error(`attempt ${number}`);
    }).catch(error => error.message);
    await vi.runAllTimersAsync();
    expect([await failed, times, waits]).toEqual(['attempt 4', [0, 100, 400, 1300], [100, 300, 900]]);
  });

  test('an eager poll doubles its waits up to the interval', async () => {
    const times = [];
    const read = async () => (times.push(clock.now()) < 6 ? AGAIN : 'done');
    const ended = poll({ clock, signal: new AbortController().signal }, 500, read, true);
    await vi.runAllTimersAsync();
    expect([await ended, times]).toEqual(['done', [0, 100, 300, 700, 1200, 1700]]);
  });

  test('the abort signal ends a wait', async () => {
    const stop = new AbortController();
    const ended = poll({ clock, signal: stop.signal }, 1000, async () => AGAIN).catch(error => error);
    await vi.advanceTimersByTimeAsync(1500);
    stop.abort();
    expect(await ended).toBeInstanceOf(Cancelled);
  });

  test.each([
    ['keeps the result of the attempt that runs', 'done', 'done'],
    ['begins no further wait', AGAIN, expect.any(Cancelled)],
  ])('the abort signal %s', async (_, answer, expected) => {
    const stop = new AbortController();
    const ended = poll({ clock, signal: stop.signal }, 1000, async () => {
      if (clock.now() === 0) return AGAIN;
      stop.abort();
      return answer;
    }).catch(error => error);
    await vi.advanceTimersByTimeAsync(1000);
    expect(await ended).toEqual(expected);
  });

  test.each([
    ['ends at its limit if every other reading times out', number => number % 2 === 0, 'unknown-state'],
    ['begins anew and succeeds if one reading times out', number => number === 2, 'stable'],
    ['succeeds if two readings time out, further apart than its limit', number => [2, 45].includes(number), 'stable'],
  ])('the wait for a state that must last %s', async (_, timesOut, expected) => {
    let readings = 0;
    let outcome = 'still waiting';
    const sleep = ms => new Promise(resolve => setTimeout(resolve, ms));
    const probe = { clock: { ...clock, sleep }, signal: new AbortController().signal, progress: () => {} };
    void wait(probe, {
      everyMs: 1000,
      limit: { ms: 30_000, isFixed: true },
      async read() {
        readings += 1;
        if (timesOut(readings)) throw new NotMeasured([{ host: 'node001', why: 'etcdctl did not end in time' }]);
        return 'stable';
      },
      async whyWait(state, { heldMs }) {
        const holdForMs = 60_000 - (await heldMs(state));
        return holdForMs > 0 ? { holdForMs, limits: [] } : undefined;
      },
    })
      .catch(error => ({ reading: error.code }))
      .then(({ reading }) => {
        outcome = reading;
      });
    await vi.advanceTimersByTimeAsync(120_000);
    expect(outcome).toBe(expected);
  });

  test('an error in a check ends the polling', async () => {
    const look = vi.fn().mockRejectedValue(new Error('too late'));
    await expect(poll({ clock, signal: new AbortController().signal }, 1000, look)).rejects.toThrow('too late');
    expect(look).toHaveBeenCalledTimes(1);
  });
});
