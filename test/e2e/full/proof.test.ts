// Changes that harm a member on real hosts, judged by plain etcdctl.
import { expect, test } from 'vitest';
import { describeOnLab, withLab } from '../../support/lab.ts';
import { disturb, newestRun, runPlaybook, until } from '../../support/runs.ts';
import { etcdctlAt, mustRun, whileWriting } from '../../support/systemd-lab.ts';

const MEMBERS = ['node001', 'node002', 'node003'];

/** A playbook that admits only a subnet in which no member is to the peer port. `match` narrows the rule. */
const firewall = (match: string) => `- hosts: etcd_members
  tasks:
    - copy:
        dest: /etc/peers.nft
        content: |
          table inet peers {
            chain input { type filter hook input priority 0; tcp dport 2380 ${match} ip saddr != 192.0.2.0/24 drop; }
          }
    - command: nft -f /etc/peers.nft
`;

/** The user etcd may not write this file, which only a real start shows. */
const BAD_OPTION = ['set-options', '-e', '{options: {log-outputs: /var/log/etcd.log}}', '-e', 'stable_for=1'];

describeOnLab('changes that harm a member', () => {
  const lab = withLab('e2e-proof', '--platform', 'systemd', '--etcd', '3.5', '--nodes', '3', '--members', '3');

  async function nodesWhere(...argv: string[]): Promise<string[]> {
    const results = await Promise.all(MEMBERS.map(node => lab.exec(node, argv)));
    return MEMBERS.filter((_, i) => results[i]?.exitCode === 0);
  }

  async function awaitAllServing(): Promise<void> {
    for (const node of MEMBERS) {
      const writes = () => etcdctlAt(lab, node, 'put', 'served-by', node).then(Boolean, () => false);
      await until(`${node} takes a write`, writes);
    }
  }

  async function loadRules(match: string): Promise<string> {
    await lab.must('headnode', ['tee', 'firewall.yml'], firewall(match));
    const run = await runPlaybook(lab, ['./firewall.yml']);
    expect(run.exitCode, run.said).toBe(6);
    expect(await nodesWhere('nft', 'list', 'table', 'inet', 'peers')).toEqual(['node001']);
    return run.said;
  }

  /** Sends a signal to set-options as soon as it restarts the first member. */
  async function signalled(signal: string) {
    const argv = ['sh', '-c', 'echo $$ > run.pid; exec "$@"', 'sh', 'quorate', 'run', ...BAD_OPTION, '--yes', '--json'];
    const send = async () => {
      if (signal === 'KILL')
        await until(
          'a member is down',
          async () => (await nodesWhere('systemctl', 'is-active', 'etcd')).length < 3,
          30_000,
        );
      await lab.must('headnode', ['sh', '-c', `kill -${signal} "$(cat run.pid)"`]);
    };
    const run = await disturb(
      lab,
      argv,
      event => event.type === 'changing' && event.where.name.startsWith('Restart etcd'),
      send,
    );
    expect(run.happened, run.said).toBe(true);
    return run;
  }

  test('wrong firewall rules reach one member, and the quorum stays', async () => {
    await loadRules('');
    await until('the other members take a write', () =>
      etcdctlAt(lab, 'node002', 'put', 'a', 'b').then(Boolean, () => false),
    );
    await lab.must('node001', ['nft', 'delete', 'table', 'inet', 'peers']);
    await awaitAllServing();
  });

  test('rules that spare open connections are noticed too, and then keep every voter from being restarted', async () => {
    expect(await loadRules('tcp flags syn')).toContain('(member-harmed)');
    await awaitAllServing();
    const restart = await runPlaybook(lab, ['rolling-restart']);
    expect([restart.exitCode, restart.changes, restart.said]).toEqual([
      6,
      [],
      expect.stringContaining('(cannot-start'),
    ]);
    await lab.must('node001', ['nft', 'delete', 'table', 'inet', 'peers']);
  });

  test('an option that keeps a member down is taken back although the ssh connection drops', async () => {
    await mustRun(lab, 'move-leader', '-e', 'to=node003');
    await whileWriting(lab, async () => expect((await signalled('HUP')).exitCode).toBe(130));
    expect(await nodesWhere('grep', '-q', 'LOG_OUTPUTS', '/etc/etcd.env')).toEqual([]);
    await awaitAllServing();
  });

  test('after a kill, status names the command that takes the option back', async () => {
    await signalled('KILL');
    const { run } = await newestRun(lab);
    expect((await lab.exec('headnode', ['quorate', 'status'])).stdout).toContain(`quorate undo ${run}`);
    await lab.must('headnode', ['quorate', 'undo', run, '--yes']);
    expect(await nodesWhere('grep', '-q', 'LOG_OUTPUTS', '/etc/etcd.env')).toEqual([]);
    await awaitAllServing();
    expect(await newestRun(lab)).toMatchObject({ run, outcome: 'undone' });
  });
});
