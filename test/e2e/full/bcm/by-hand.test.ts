// The commands that `quorate plan --commands` prints, typed in by hand, do what the run would have done.
import { expect, test, vi } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab, succeeded } from '../../../support/lab.ts';
import { inputs, memberList } from '../../../support/runs.ts';

const PATIENCE = { timeout: 120_000, interval: 500 };
const KEYS = 20;

/** A command behind its prompt, and the condition below it. Lines that are comments do not match. */
const STEP = /^\[root@(?<host>\w+) ~\]# (?!exit$|ssh \w+$)(?<command>.*)(?:\n# +again until (?<until>.*))?/gm;

describeOnLab('the commands of a plan, typed by hand,', () => {
  const lab = withChain('e2e-plan-hand', '--nodes', '4', '--members', '1');

  const bootOf = async (node: string) =>
    (await lab.exec(node, ['cat', '/proc/sys/kernel/random/boot_id'])).stdout.trim();

  /** The time at which etcd on the node last became active, or nothing if it is not active. */
  async function activeSince(node: string): Promise<string> {
    const script =
      'systemctl is-active --quiet etcd && systemctl show --value --property=ActiveEnterTimestampMonotonic etcd';
    return (await lab.exec(node, ['sh', '-c', script])).stdout;
  }

  /** Types a command. One with a condition is typed until it succeeds, and until its output is what a person waits for. */
  async function typeIn({ host, command, until }: Record<string, string>): Promise<void> {
    const type = async () => {
      const output = await lab.must(host, ['bash', '--login', '-c', command]);
      if (until?.includes('prints nothing')) expect(output).toBe('');
      if (until?.includes('accepted the confirmation')) expect(output).toMatch(/confirmed/i);
    };
    await (until === undefined ? type() : vi.waitFor(type, PATIENCE));
  }

  async function typePlan(...words: string[]): Promise<string> {
    const text = await lab.must('headnode', ['quorate', 'plan', ...words, '-e', 'stable_for=1', '--commands']);
    expect(text).not.toContain('no known command');
    for (const { groups: step } of text.matchAll(STEP)) {
      // After a commit that gives a node its role, BCM starts or restarts etcd there, which a person sees in its events.
      const [, node] = /(?:append|set) nodes (node\d+)/.exec(step.command) ?? [];
      const before = node && (await activeSince(node));
      await typeIn(step);
      if (node) await expect.poll(() => activeSince(node), PATIENCE).not.toBeOneOf(['', before]);
    }
    return text;
  }

  async function expectVotersWithKeys(...nodes: string[]): Promise<void> {
    expect(await memberList(lab, nodes[0])).toEqual(nodes);
    for (const node of nodes) {
      const count = async () => (await lab.etcdctl(node, 'get --prefix --keys-only /kept/')).match(/kept/g).length;
      await expect.poll(count, PATIENCE).toBe(KEYS);
    }
  }

  test('extend one member to three', async () => {
    for (let key = 0; key < KEYS; key += 1) await lab.etcdctl('node001', `put /kept/${key} x`);
    const words = ['extend-to-three', ...inputs('nodes=node001,node002,node003')];
    await typePlan(...words);
    await expectVotersWithKeys('node001', 'node002', 'node003');
    const { steps } = JSON.parse(await lab.must('headnode', ['quorate', 'plan', ...words, '--json']));
    expect(steps.filter(step => step.changes.length > 0)).toEqual([]);
  });

  test.each([
    ['rsync', 'node001', true],
    ['learner', 'node002', false],
  ])('reinstall a node with way=%s', async (way, node, keepsMember) => {
    const [boot, members] = [await bootOf(node), await lab.etcdctl('node003', 'member list')];
    const allow = keepsMember ? ['--allow', 'voters-down'] : [];
    await typePlan('replace-online-member', ...inputs(`node=${node}`, `boot=${boot}`, `way=${way}`), ...allow);
    await expectVotersWithKeys('node001', 'node002', 'node003');
    expect(await bootOf(node)).not.toBe(boot);
    expect((await lab.etcdctl('node003', 'member list')) === members).toBe(keepsMember);
  });

  test('move a member to another node', async () => {
    await typePlan('migrate-member', ...inputs('from=node001', 'to=node004'));
    await expectVotersWithKeys('node002', 'node003', 'node004');
  });

  test('replace a failed member', async () => {
    succeeded(await lab.lab('fault', 'power-off', 'node004'));
    const status = () => lab.must('headnode', ['bash', '-lc', 'cmsh -c "device; status -n node004"']);
    await expect.poll(status, PATIENCE).toContain('DOWN');
    await typePlan('replace-failed-member', ...inputs('node=node004', 'replacement=node001'));
    await expectVotersWithKeys('node001', 'node002', 'node003');
  });
});
