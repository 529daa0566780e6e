import { expect, test } from 'vitest';
import { failureUses } from '../../../src/language/plan/failure-notices.ts';
import { planOf } from '../meaning/trial.ts';
import { filesOf, say } from './scene.ts';

const UNTIL_CHANGED = 'not (found.changed | default(false))';

test.each([
  ['in its condition', say('a', { loop: [1], when: UNTIL_CHANGED }), ['item-results']],
  ['in a parameter', say('{{ found.rc | default(0) }}', { loop: [1] }), ['item-results']],
  ['only to judge its own result', say('a', { loop: [1], changed_when: 'found.rc == 0' }), []],
  ['without a loop', say('a', { when: UNTIL_CHANGED }), []],
])('whether a task that uses its register %s gets a notice about the two meanings', async (_, task, notices) => {
  const { plays } = await planOf(filesOf({ name: '', plays: [{ tasks: [{ ...task, register: 'found' }] }] }));
  expect(failureUses(plays[0]).map(([name]) => name)).toEqual(notices);
});
