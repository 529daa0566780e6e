import { describe, expect, test } from 'vitest';
import { AnswerLost, Unreachable } from '../../../src/core/failure.ts';
import { run } from '../../../src/runner/run.ts';
import { ends, eventsOf, lit, looks, notes, plan, play, task, world } from '../../support/world.ts';

const hosts = ['node001', 'node002'];
const ignoring = { ignoreUnreachable: lit(true) };

/** Throws on node001. */
const fails = (error: Error) =>
  looks(async probe => {
    if (probe.name === 'node001') throw error;
    return {};
  });

describe('ignore_unreachable', () => {
  test('goes on with the host; its result says that it was not reached', async () => {
    const log: string[] = [];
    const outside = world({ hosts, options: { forks: 1 } });
    const steps = [task(fails(new Unreachable('node001', 'gone')), ignoring), task(notes(log, 'next'))];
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

  test('does not cover a failure, nor an answer that was lost', async () => {
    for (const error of [new Error('a defect'), new AnswerLost('node001', '`x`', 'gone')]) {
      const outside = world({ hosts, options: { forks: 1 } });
      await run(plan(play([task(fails(error), ignoring)], { hosts })), outside.deps);
      expect(ends(outside.events)[0]).toBe('looks@node001 failed');
    }
  });
});

describe('a host that does not answer', () => {
  /** Counts the attempts to connect in three reads, with a pause before the last. */
  async function attemptsOf({ check, attemptMs, pauseMs = 0 }) {
    let attempts = 0;
    const connect = async (host, signal) => {
      attempts += 1;
      await outside.deps.clock.sleep(attemptMs, signal);
      throw new Unreachable(host.name, 'gone');
    };
    const outside = world({ connect, options: { check } });
    const readsAfter = ms =>
      looks(async probe => {
        await probe.clock.sleep(ms, probe.signal);
        await probe.readFile('/etc/hostname');
        return {};
      });
    const steps = [0, 0, pauseMs].map(ms => task(readsAfter(ms), ignoring));
    await run(plan(play(steps)), outside.deps);
    expect(eventsOf(outside.events, 'ended').map(({ result }) => result.unreachable)).toEqual([true, true, true]);
    return attempts;
  }

  test('is waited for only once in check mode', async () => {
    expect(await attemptsOf({ check: true, attemptMs: 3000 })).toBe(1);
  });

  test('is tried again in a real run, after a quick refusal, and after a while', async () => {
    expect(await attemptsOf({ check: false, attemptMs: 3000 })).toBe(3);
    expect(await attemptsOf({ check: true, attemptMs: 10 })).toBe(3);
    expect(await attemptsOf({ check: true, attemptMs: 3000, pauseMs: 11_000 })).toBe(2);
  });
});
