// The reinstallation of a node that also runs an API server, whether BCM sets that up again or not.

import { expect, test } from 'vitest';
import { describeOnLab, type TestLab, withLab } from '../../../support/lab.ts';
import { inputs, memberList, runPlaybook } from '../../../support/runs.ts';

const SITE = ['--bcm', '11', '--nodes', '3', '--members', '3', '--site'];

async function reinstall(lab: TestLab) {
  const boot = (await lab.must('node003', ['cat', '/proc/sys/kernel/random/boot_id'])).trim();
  const run = await runPlaybook(lab, ['replace-online-member', ...inputs('node=node003', `boot=${boot}`)]);
  const plan = JSON.stringify(run.events.find(({ type }) => type === 'planned-changes'));
  expect(plan, run.said).toMatch(/wipes the API server of Kubernetes on node003.*relies on node001, node002.*Kubelet/);
  expect(await memberList(lab, 'node003'), run.said).toEqual(['node001', 'node002', 'node003']);
  return run;
}

describeOnLab('a BCM that sets the control plane of a reinstalled node up again', () => {
  const lab = withLab('bcm-rejoins', ...SITE, 'stacked-control-plane,rejoins-control-plane');

  test('the run succeeds, and the new API server is ready and knows all voters', async () => {
    const { exitCode, said } = await reinstall(lab);
    expect(exitCode, said).toBe(0);
    await lab.must('node003', ['pgrep', '-x', 'kube-apiserver']);
    expect(await runPlaybook(lab, ['verify'])).toMatchObject({ exitCode: 0, said: '' });
  });
});

describeOnLab('a BCM that leaves a reinstalled node without its control plane', () => {
  const lab = withLab('bcm-no-rejoin', ...SITE, 'stacked-control-plane');

  test('the run fails, and status names the API server instead of advising a resume', async () => {
    await lab.must('node003', ['touch', '/etc/of-the-old-disk', '/var/log/of-the-old-disk']);
    const { exitCode, said } = await reinstall(lab);
    expect([exitCode, said]).toEqual([4, expect.stringContaining('the API server of Kubernetes on node003 is gone')]);
    const left = await lab.exec('node003', [
      'ls',
      '-d',
      '/etc/kubernetes',
      '/root/.kube',
      '/etc/of-the-old-disk',
      '/var/log/of-the-old-disk',
    ]);
    expect(left.stdout).toBe('');
    const { stdout } = await lab.exec('headnode', ['quorate', 'status']);
    expect(stdout).toContain('node003 belongs to the control plane');
    expect(stdout).not.toContain('quorate resume');
  });
});
