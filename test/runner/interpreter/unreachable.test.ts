import { describe, expect, test } from 'vitest';
import { AnswerLost, Unreachable } from '../../../src/core/failure.ts';
import { VirtualClock } from '../../../src/runner/recovery/simulation/virtual-clock.ts';
import { run } from '../../../src/runner/run.ts';
import { ends, eventsOf, lit, loggingModule, observeModule, plan, play, task, world } from '../../support/world.ts';

const hosts = ['node001', 'node002'];
const ignoring = { ignoreUnreachable: lit(true) };

/** Throws on node001. */
const fails = (error: Error) =>
  observeModule(async probe => {
    if (probe.name === 'node001') throw error;
    return {};
  });

describe('ignore_unreachable', () => {
  test('keeps the host in the play, and marks the result as unreachable', async () => {
    const log: string[] = [];
    const outside = world({ hosts, options: { forks: 1 } });
    const steps = [task(fails(new Unreachable('node001', 'gone')), ignoring), task(loggingModule(log, 'next'))];
    const { outcome } = await run(plan(play(steps, { hosts, maxFailPercentage: 0 })), outside.deps);
    expect({ outcome, log }).toEqual({ outcome: 'done', log: ['next@node001', 'next@node002'] });
    expect(ends(outside.events)[0]).toBe('looks@node001 ignored');
    expect(eventsOf(outside.events, 'ended').map(({ result }) => result)).toMatchObject([
      { failed: false, unreachable: true },
      { failed: false, unreachable: false },
      {},
      {},
    ]);
  });

  test('does not ignore other errors or a lost response', async () => {
    for (const error of [new Error('a defect'), new AnswerLost('node001', '`x`', 'gone')]) {
      const outside = world({ hosts, options: { forks: 1 } });
      await run(plan(play([task(fails(error), ignoring)], { hosts })), outside.deps);
      expect(ends(outside.events)[0]).toBe('looks@node001 failed');
    }
  });
});

describe('a host that does not answer', () => {
  /** Makes three reads, with a pause before the last. Returns how long each took, and whether it reached the host. */
  async function readThrice({ check, attemptMs, pauseMs = 0, failures = 3 }) {
    const clock = new VirtualClock(0, async () => {});
    let attempts = 0;
    const connect = async (host, signal) => {
      attempts += 1;
      if (attempts > failures) return { readFile: async () => undefined, close: async () => {} };
      await clock.sleep(attemptMs, signal);
      throw new Unreachable(host.name, 'gone');
    };
    const outside = world({ connect, options: { check } });
    const waitedMs = [];
    const readsAfter = ms =>
      observeModule(async probe => {
        await probe.clock.sleep(ms, probe.signal);
        const startMs = probe.clock.now();
        await probe.readFile('/etc/hostname').finally(() => waitedMs.push(probe.clock.now() - startMs));
        return {};
      });
    const steps = [0, 0, pauseMs].map(ms => task(readsAfter(ms), ignoring));
    await run(plan(play(steps)), { ...outside.deps, clock });
    return { waitedMs, reached: eventsOf(outside.events, 'ended').map(({ result }) => !result.unreachable) };
  }

  test('is waited for only once in check mode', async () => {
    const reads = await readThrice({ check: true, attemptMs: 3000 });
    expect(reads).toEqual({ waitedMs: [3000, 0, 0], reached: [false, false, false] });
  });

  test('is waited for again in a real run, and after a quick refusal', async () => {
    expect((await readThrice({ check: false, attemptMs: 3000 })).waitedMs).toEqual([3000, 3000, 3000]);
    expect((await readThrice({ check: true, attemptMs: 10 })).waitedMs).toEqual([10, 10, 10]);
  });

  test('is used again once a background connection attempt has succeeded', async () => {
    const { reached } = await readThrice({ check: true, attemptMs: 3000, pauseMs: 11_000, failures: 1 });
    expect(reached).toEqual([false, false, true]);
  });
});
