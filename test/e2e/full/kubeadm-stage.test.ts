// The table of scenarios and the catalogue of faults on a real control plane: a sample, or all of them in `npm run e2e:every`.
import { beforeAll, beforeEach, test } from 'vitest';
import { faults, strikesOn } from '../../../src/stage/faults.ts';
import { labStage } from '../../../src/stage/lab/lab-stage.ts';
import { play, titleOf } from '../../playbooks/scenario.ts';
import { allScenarios } from '../../playbooks/scenarios.ts';
import { runsOn } from '../../playbooks/staged.ts';
import { describeWithKubernetes } from '../../support/kubeadm-lab.ts';
import { succeeded, withLab } from '../../support/lab.ts';
import { healsAlone } from '../../support/stage/trials.ts';

const SAMPLE = ['renew-certificate', 'stopped'];
const isChosen = (title: string): boolean => process.env.QUORATE_E2E === 'every' || SAMPLE.includes(title);

describeWithKubernetes('the stage under kubeadm', () => {
  const lab = withLab('e2e-kubeadm-stage', '--platform', 'kubeadm', '--nodes', '5', '--members', '3');
  beforeAll(async () => void succeeded(await lab.lab('checkpoint', 'base')));
  let isFirst = true;
  beforeEach(async () => {
    if (!isFirst) succeeded(await lab.lab('restore', 'base'));
    isFirst = false;
  });

  const scenarios = allScenarios.filter(one => one.members === 3 && !one.version && runsOn(one, 'kubeadm'));
  for (const scenario of scenarios.filter(one => isChosen(titleOf(one))))
    test(titleOf(scenario), async () => void (await play(await labStage(lab), scenario)));

  for (const [name, fault] of Object.entries(faults))
    if (isChosen(name) && strikesOn(fault, 'kubeadm'))
      test(`a member ${name}`, async () => await healsAlone(await labStage(lab), fault));
});
