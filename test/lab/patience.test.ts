import { expect, test } from 'vitest';
import { waitWhileProgressing } from '../../src/lab/waiting/patience.ts';

const MINUTE_MS = 60_000;

/** Waits for hosts that become ready after the given minutes. The lab works until `worksUntil`, and is idle after it. */
async function wait(readyAfter: readonly number[], worksUntil: number, { pauses = [], reports = [] } = {}) {
  let nowMs = 0;
  const machine = {
    nowMs: () => nowMs,
    async sleep(ms: number) {
      pauses.push(ms);
      nowMs += ms;
    },
    signal: new AbortController().signal,
  };
  const late = await waitWhileProgressing(machine, readyAfter, {
    patienceMs: MINUTE_MS,
    isReady: async minutes => nowMs >= minutes * MINUTE_MS,
    isWorking: async () => nowMs < worksUntil * MINUTE_MS,
    report: hosts => reports.push(hosts),
  });
  return { late, minutes: Math.round(nowMs / MINUTE_MS) };
}

test('busy hosts are waited for beyond the idle timeout', async () => {
  expect(await wait([4, 7], 7)).toEqual({ late: [], minutes: 7 });
});

test('each host that becomes ready resets the idle timeout', async () => {
  expect(await wait([0.8, 1.6, 2.4, 3.2], 0)).toEqual({ late: [], minutes: 3 });
});

test('the wait ends once the lab has been idle for the whole timeout', async () => {
  expect(await wait([0, 99], 3)).toEqual({ late: [99], minutes: 4 });
});

test('the wait for a host that stays busy for ever ends too', async () => {
  expect(await wait([99], 99)).toEqual({ late: [99], minutes: 15 });
});

test('a long wait polls less often, and reports the hosts that are still missing', async () => {
  const seen = { pauses: [], reports: [] };
  await wait([0, 1], 1, seen);
  expect([seen.pauses[0], seen.pauses.at(-1)]).toEqual([100, 2000]);
  expect(seen.reports).toEqual([[1], [1], [1]]);
});
