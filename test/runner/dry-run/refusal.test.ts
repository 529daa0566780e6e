import { expect, test } from 'vitest';
import { refusedVerdict } from '../../../src/core/guard.ts';
import { convergeModule, guardOf, promote, runSteps, task } from '../../support/world.ts';

const refusals = [
  { name: 'alarm', reason: 'there is an alarm', note: 'disarm it' },
  { name: 'not-in-sync', reason: 'the learner is behind', note: 'wait for it' },
];
const guard = { ...guardOf('safe'), judge: async risk => ({ verdict: refusedVerdict({ risk }, refusals) }) };

async function promoteWith(allow) {
  const state = { value: 'learner' };
  const module = convergeModule(state, 'voter', { guarded: true, risks: () => [promote] });
  const tasks = [task(module, { name: 'promote', allow: ['alarm', 'not-in-sync'] })];
  const { outcome, events } = await runSteps(tasks, { guard, options: { allow, yes: true } });
  return { outcome, value: state.value, end: events.at(-1) };
}

test('a refusal names every risk, and the command that accepts them all', async () => {
  const { outcome, end } = await promoteWith([]);
  expect(outcome).toBe('refused');
  expect(end.error.message).toBe('step 1, “promote”: there is an alarm; the learner is behind (alarm, not-in-sync)');
  expect(end.next.at(-1)).toBe('quorate run site.yml --allow alarm --allow not-in-sync');
});

test.each([
  ['alarm', 'not-in-sync'],
  ['not-in-sync', 'alarm'],
])('--allow %s does not override a refusal for the risk %s', async (allowed, other) => {
  const { outcome, value, end } = await promoteWith([allowed]);
  expect([outcome, value]).toEqual(['refused', 'learner']);
  expect(end.error.message).toMatch(new RegExp(`\\(${other}\\)$`));
});

test('the change is made if each risk is allowed', async () => {
  expect(await promoteWith(['not-in-sync', 'alarm'])).toMatchObject({ outcome: 'done', value: 'voter' });
});
