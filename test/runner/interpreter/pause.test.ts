import { expect, test } from 'vitest';
import type { RunEffect } from '../../../src/core/modules/run-effect.ts';
import { debugModule, eventsOf, runSteps, task } from '../../support/world.ts';

const pauses = (effect: RunEffect) => ({ ...debugModule, name: 'pause', control: () => [effect] });

test('a timed `pause` sleeps in a real run, but not in check mode', async () => {
  const waits = [task(pauses({ kind: 'wait', ms: 5000 }), {})];
  expect((await runSteps(waits)).clock.slept).toEqual([5000]);
  const { clock, outcome } = await runSteps(waits, {
    options: { check: true },
  });
  expect([clock.slept, outcome]).toEqual([[], 'done']);
});

test('`pause` prompts once for all hosts, and not at all in check mode', async () => {
  const asks = [task(pauses({ kind: 'ask', text: 'Look' }), {})];
  const put: string[] = [];
  const prompt = (text: string): string => {
    put.push(text);
    return 'seen';
  };
  const { events } = await runSteps(asks, { hosts: ['node001', 'node002'], prompt });
  expect(put).toEqual(['Look']);
  expect(eventsOf(events, 'ended').map(({ result }) => result)).toMatchObject([
    { user_input: 'seen' },
    { user_input: 'seen' },
  ]);
  await runSteps(asks, { prompt, options: { check: true } });
  expect(put).toHaveLength(1);
});

test('`pause` with a prompt fails without a terminal', async () => {
  const { events, outcome } = await runSteps([task(pauses({ kind: 'ask', text: 'Look' }), {})]);
  expect(outcome).toBe('failed');
  expect(eventsOf(events, 'ended')[0]?.error).toMatchObject({ code: 'task-failed', message: /Look$/ });
});
