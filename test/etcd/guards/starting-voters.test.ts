// The guard waits for the starts of the voters that a change needs, and for no others.
import { expect, test } from 'vitest';
import type { Progress } from '../../../src/core/host.ts';
import { added, ask, type Event, guard, joined, judge, service, stopped } from './in-memory.ts';

const START_S = 30;
const stop = service('stop', 'node003');

const starting =
  (node: string): Event =>
  async cluster => {
    cluster.slowDownStarts(START_S);
    cluster.machine(node).stop();
    cluster.machine(node).start();
    await cluster.pass(2);
  };

test('a stop that a dead voter prevents is refused without waiting for a learner that is starting', async () => {
  const events = [added('node004'), joined('node004'), stopped('node002'), starting('node004')];
  const { value, waitedMs } = await judge(stop, { events });
  expect(value.verdict.allowName).toBe('quorum-lost');
  expect(waitedMs).toBeLessThan((START_S / 2) * 1000);
});

test('while a stop waits for the start of a voter, the progress names that voter', async () => {
  const shown: (Progress | undefined)[] = [];
  await ask({ events: [starting('node002')] }, async host => {
    const probe = { ...host, progress: (progress?: Progress) => void shown.push(progress) };
    const [located = stop] = await guard.locate(stop, probe);
    return await guard.judge(located, { probe, evidence: [], nowMs: host.clock.now() });
  });
  expect(shown).toContainEqual(expect.objectContaining({ text: expect.stringContaining('node002') }));
});
