import { expect, test } from 'vitest';
import { hintOf } from '../../src/core/commands/advice.ts';
import { runAgain, seeStatus, writeChoice } from '../../src/core/commands/choice.ts';
import { costOf } from '../../src/core/commands/costs.ts';

test.each([
  [{ playbook: 'replace-online-member', inputs: { node: 'node003' } }, /^wipes the disks of node003/],
  [{ playbook: 'migrate-member', inputs: { from: 'node003', to: 'node004' } }, /^removes node003 for good$/],
  [{ playbook: 'restore-cluster', allow: ['newer-data', 'quorum-lost'] }, /^loses [^;]*; stops all writes[^;]*$/],
  [{ playbook: 'site.yml', allow: ['only-copy'] }, /only copy/],
])('%j has its cost', (command, cost) => {
  expect(costOf(command)).toMatch(cost);
});

test.each([
  { report: 'status' },
  { playbook: 'snapshot' },
  { playbook: 'constructor' },
  { playbook: 'remove-member.yml' },
])('%j has no cost', command => expect(costOf(command)).toBeUndefined());

test("a choice is written with the caller's options, its cost and its consequence", () => {
  const command = { playbook: 'cancel-add', inputs: { id: 'd4' } };
  const choice = { purpose: 'To give up', command, member: 'node004', cost: 'node003 stays removed' };
  expect(hintOf({ choices: [choice] }, { inventory: 'hosts' })).toBe(
    'to give up (removes the learner node004; node003 stays removed): quorate run cancel-add -i hosts -e id=d4',
  );
});

test('a hint has the note as it is, and then each command once', () => {
  const advice = { note: 'see: quorate status', choices: [seeStatus('To see why'), seeStatus()] };
  expect(hintOf(advice, { inventory: 'h' })).toBe('see: quorate status. To see why: quorate status -i h');
  expect(hintOf({})).toBeUndefined();
});

test('a new run has the cost of its playbook, and of the risks that it accepts', () => {
  const run = { line: 'quorate run remove-member -e node=a', playbook: 'remove-member', inputs: { node: 'a' } };
  expect(writeChoice(runAgain('--allow last-voter', ['last-voter']), { run })).toMatchObject({
    command: 'quorate run remove-member -e node=a --allow last-voter',
    cost: 'removes a for good; ends the cluster',
  });
});
