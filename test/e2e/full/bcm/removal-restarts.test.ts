// A site whose BCM restarts the remaining members when a node loses the role, and has no environment module.
import { expect, test } from 'vitest';
import type { PlanReport } from '../../../../src/cli/output/plan.ts';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab } from '../../../support/lab.ts';
import { newestRun, runPlaybook } from '../../../support/runs.ts';

const REMOVE = ['remove-member', '-e', 'node=node003'];
const REMAINING = ['node001', 'node002'];

describeOnLab('a removal that restarts the other members', () => {
  const site = ['--bcm', '11', '--site', 'removal-restarts,no-module'];
  const lab = withChain('e2e-removal', '--nodes', '3', '--members', '3', ...site);
  const show = (property: string): Promise<string[]> =>
    Promise.all(
      REMAINING.map(node => lab.must(node, ['systemctl', 'show', '--value', `--property=${property}`, 'etcd'])),
    );

  test('is announced by the plan, whose commands work without an environment module', async () => {
    const text = await lab.must('headnode', ['quorate', 'plan', ...REMOVE, '--json']);
    expect(text).toContain('BCM may restart etcd on node001, node002 within 4 s');
    expect(text).not.toContain('module load');
    const { steps }: PlanReport = JSON.parse(text);
    const { host, command } = steps
      .flatMap(({ byHand }) => byHand)
      .find(step => step.command.includes('snapshot save'));
    expect(await lab.must(host, ['bash', '--login', '-c', command])).toContain('Snapshot saved');
  });

  test('ends only when those members serve again, and its report shows the restart', async () => {
    const before = await show('InvocationID');
    expect(await runPlaybook(lab, REMOVE)).toMatchObject({ exitCode: 0, said: '' });
    expect(await show('ActiveState')).toEqual(REMAINING.map(() => expect.stringMatching(/^active\b/)));
    for (const invocation of await show('InvocationID')) expect(before).not.toContain(invocation);

    const report = await lab.must('headnode', ['quorate', 'report', (await newestRun(lab)).run]);
    expect(report).toMatch(/may restart on node001, node002 \| .*after \d+ s: etcd restarted on node001, node002/);
    expect(report).toMatch(/Members after:\*\* node001[^,]*, node002[^,]*:/);
  });
});
