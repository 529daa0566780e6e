// With BCM's full delays, a resume can begin long before BCM has acted on the commit of the process that was killed.
import { expect, test } from 'vitest';
import { mustKillAtOutput } from '../../../support/kill-at-output.ts';
import { describeOnLab, succeeded, withLab } from '../../../support/lab.ts';
import { memberList, resumeNewest, until } from '../../../support/runs.ts';
import { whileWriting } from '../../../support/systemd-lab.ts';

describeOnLab('a replacement that is killed just after the learner has got its role', () => {
  const lab = withLab('e2e-early', '--nodes', '3', '--members', '3');

  test('is finished by a resume that begins while the node still has the failed unit of its old member', async () => {
    for (const fault of ['power-off', 'wipe', 'power-on']) succeeded(await lab.lab('fault', fault, 'node003'));
    const hasFailed = async () => (await lab.exec('node003', ['systemctl', 'is-failed', 'etcd'])).exitCode === 0;
    await until('etcd has failed on node003', hasFailed);
    succeeded(await lab.lab('fault', 'cmdaemon', 'slowdown=20'));

    await whileWriting(lab, async () => {
      const replace = 'quorate run replace-failed-member -e node=node003 -e stable_for=1 --yes --json';
      await mustKillAtOutput(lab, replace, '"type":"settling".*"name":"Start node003');
      expect(await resumeNewest(lab)).toContain('3 voters, 0 learners; quorum 2; fault tolerance 1');
    });
    expect(await memberList(lab, 'node003')).toEqual(['node001', 'node002', 'node003']);
  });
});
