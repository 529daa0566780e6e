// `start-member` on clusters where the named member is not the only one that is down.
import { expect, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab } from '../../../support/lab.ts';
import { until } from '../../../support/runs.ts';
import { heal } from '../../../support/stage/heal.ts';
import { labStage } from '../../../support/stage/lab-stage.ts';
import { expectHealth } from '../../../support/stage/trials.ts';

describeOnLab('five members under BCM', () => {
  const lab = withChain('e2e-start-bcm', '--nodes', '5', '--members', '5');

  test('a member outside the overlay starts beside one without data, and status then leads to five voters', async () => {
    const stage = await labStage(lab);
    await stage.status();
    await stage.retire('node002');
    await until('BCM has finished stopping it', async () =>
      (await stage.sh('headnode', 'cmsh -c "events 20"')).includes('node002: Service etcd was stopped'),
    );
    await stage.loseData('node005');

    const printed = await stage.sh('headnode', 'quorate run start-member -e node=node002 --yes 2>&1');
    expect(printed).toContain('Do not reboot node002');
    const { steps, failed } = await heal(stage);
    expect(failed).toEqual([]);
    expect(steps).toContain('quorate run add-member -e node=node002');
    expect(await expectHealth(stage, steps.join('\n'))).toHaveLength(5);
  });
});

describeOnLab('three members and two spare hosts under systemd', () => {
  const lab = withChain('e2e-start-spares', '--platform', 'systemd', '--etcd', '3.5', '--nodes', '5', '--members', '3');

  test('start-member names only members as missing for a quorum, and starting one of them is enough', async () => {
    const stage = await labStage(lab);
    await stage.stop('node001', 'node002', 'node003');
    expect((await stage.run('start-member', { node: 'node001' })).said).toMatch(/stopped on node002, node003(?!,)/);
    expect(await stage.run('start-member', { node: 'node002' })).toMatchObject({ exitCode: 0 });
  });
});
