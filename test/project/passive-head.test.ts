import { expect, test } from 'vitest';
import { adviceOnPassiveHead } from '../../src/project/inventory/passive-head.ts';

const run = "quorate run add-member -e 'node=node 4'";

test.each([
  ['goes to the active head node', run, true, "ssh -t headnode 'quorate run add-member -e '\\''node=node 4'\\'''"],
  ['waits until there is an active head node', run, false, 'cmha makeactive'],
  [
    'is typed here where it is not for quorate',
    'ssh node003 systemctl start etcd',
    true,
    'ssh node003 systemctl start etcd',
  ],
  ['is none where none is needed', null, true, null],
])('a command that is advised on the passive head node %s', (_, command, answers, typed) => {
  expect(adviceOnPassiveHead({ command, reason: 'node003 is down' }, 'headnode', answers).command).toBe(typed);
});
