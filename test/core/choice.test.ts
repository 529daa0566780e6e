import { expect, test } from 'vitest';
import { choicesAsHint, writeChoice } from '../../src/core/commands/choice.ts';
import { costOf } from '../../src/core/commands/costs.ts';
import { formatCommand } from '../../src/core/commands/next-command.ts';

test.each([
  [{ playbook: 'replace-online-member', inputs: { node: 'node003' } }, /^wipes the disks of node003/],
  [{ playbook: 'migrate-member', inputs: { from: 'node003', to: 'node004' } }, /^removes node003 for good$/],
  [{ playbook: 'restore-cluster', allow: ['newer-data', 'quorum-lost'] }, /^loses [^;]*; stops all writes[^;]*$/],
  [{ playbook: 'site.yml', allow: ['only-copy'] }, /only copy/],
])('%j has the same cost as data and as a line', (command, cost) => {
  expect(costOf(command)).toMatch(cost);
  expect(costOf(formatCommand(command, { inventory: 'my hosts.yml' }))).toBe(costOf(command));
});

test.each(['quorate status', 'quorate run snapshot', 'quorate run constructor', 'quorate run remove-member.yml'])(
  '`%s` has no cost',
  line => expect(costOf(line)).toBeUndefined(),
);

test("a choice is written with the caller's options, its cost and its consequence", () => {
  const command = { playbook: 'cancel-add', inputs: { id: 'd4' } };
  const choice = { purpose: 'To give up', command, member: 'node004', consequence: 'node003 stays removed' };
  expect(choicesAsHint([writeChoice(choice, { inventory: 'hosts' })])).toBe(
    'To give up (removes the learner node004; node003 stays removed): quorate run cancel-add -i hosts -e id=d4',
  );
});
