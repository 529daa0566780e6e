// Some last screens as text files, for a person to read after a change of the output.
import { expect, test } from 'vitest';
import { MIDWAY, OWN, TYPED } from './endings.ts';
import { judgeScreen } from './judge.ts';

test.each([
  ['failed-replacement', 'BCM 9, replace-failed-member: the disk of node004 fills after change 4'],
  ['second-start-fails', 'BCM 9, extend-to-three: the peer port of node001 closes after change 3'],
  ['interrupted-migration', 'BCM 9, migrate-member: the operator wants to go back after change 8'],
  ['interrupted-reinstallation', 'BCM 9, replace-online-member: the operator wants to go back after change 2'],
  ['interrupted-restore', 'BCM 11, restore-cluster: the operator wants to go back after change 7'],
  ['restored-cluster-starts', 'BCM 11, restore-cluster: the operator wants to go back after change 11'],
  ['refused-halfway', 'systemd, migrate-member: node003 loses power after change 1'],
  ['off-without-its-role', 'BCM 9, replace-online-member: node003 loses power after change 2'],
  ['old-node-off', 'BCM 9, migrate-member: node003 loses power after change 7'],
  ['wrong-node', 'bcm with a voter that is off: replace-failed-member node001 node004'],
  ['healthy-node', 'bcm with three voters: replace-failed-member node003 node003'],
  ['wipe-without-boot-id', 'bcm with three voters: replace-online-member node003'],
  ['without-serial', 'bcm with three voters: a playbook that stops all members'],
  ['would-lose-the-quorum', 'bcm with a stopped voter: a playbook that deletes the data of a member'],
  ['serial-task-fails', 'systemd with three voters: a playbook that fails while a member is stopped'],
])('the screen %s is right, and as it was', async (file, name) => {
  const trial = [...MIDWAY, ...TYPED, ...OWN].find(one => one.name === name);
  const { flaws, screen } = await judgeScreen(await trial.play());
  expect(flaws, screen).toEqual([]);
  await expect(screen).toMatchFileSnapshot(`expected/${file}.txt`);
});
