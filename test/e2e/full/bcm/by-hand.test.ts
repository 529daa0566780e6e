// The commands of `quorate plan`, typed in by hand, do what the run would have done.
import { expect, test, vi } from 'vitest';
import type { PlanReport } from '../../../../src/cli/output/plan.ts';
import { describeOnLab, type TestLab, withLab } from '../../../support/lab.ts';

const EXTEND = ['extend-to-three', '-e', 'nodes=node001,node002,node003', '-e', 'stable_for=1'];
const PATIENCE = { timeout: 120_000, interval: 500 };
const VOTERS = ['node001 false', 'node002 false', 'node003 false'];

async function members(lab: TestLab): Promise<string[]> {
  const lines = (await lab.etcdctl('node001', 'member list')).trim().split('\n');
  return lines.map(line => `${line.split(', ')[2]} ${line.split(', ')[5]}`).sort();
}

async function planned(lab: TestLab, words: readonly string[]): Promise<PlanReport> {
  return JSON.parse((await lab.exec('headnode', ['quorate', 'plan', ...words, '--json'])).stdout);
}

/** Types a command. If it is given with something to wait for, it is typed until it succeeds. */
async function typeIn(lab: TestLab, { host, command, until }: PlanReport['steps'][number]['byHand'][number]) {
  const type = () => lab.must(host, ['bash', '--login', '-c', command]);
  await (until === undefined ? type() : vi.waitFor(type, PATIENCE));
}

/** The time at which etcd on the node last became active, or nothing if it is not active. */
async function activeSince(lab: TestLab, node: string): Promise<string> {
  const script =
    'systemctl is-active --quiet etcd && systemctl show --value --property=ActiveEnterTimestampMonotonic etcd';
  return (await lab.exec(node, ['sh', '-c', script])).stdout;
}

describeOnLab('the commands of a plan', () => {
  const lab = withLab('e2e-plan-hand', '--nodes', '3', '--members', '1');

  test('extend one member to three if they are typed by hand', async () => {
    const { steps } = await planned(lab, EXTEND);
    for (const step of steps.flatMap(({ byHand }) => byHand)) {
      // After a commit that gives a node its role, BCM starts or restarts etcd there, which a person sees in its events.
      const [, node] = /(?:append|set) nodes (node\d+)/.exec(step.command) ?? [];
      const before = node && (await activeSince(lab, node));
      await typeIn(lab, step);
      if (node) await expect.poll(() => activeSince(lab, node), PATIENCE).not.toBeOneOf(['', before]);
    }
    expect(await members(lab)).toEqual(VOTERS);
    const after = await planned(lab, EXTEND);
    expect(after.steps.filter(step => step.changes.length > 0)).toEqual([]);
  });
});
