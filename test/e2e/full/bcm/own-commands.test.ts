// Tasks whose effect comes later, or does not show in their words, with CMDaemon as slow as in the vendor's article.
import { expect, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab, succeeded } from '../../../support/lab.ts';
import { isActive, runPlaybook } from '../../../support/runs.ts';

const MEMBERS = ['node001', 'node002', 'node003'];
const SNAPSHOT = { etcd_snapshot: { directory: '/cm/shared/backup/etcd' } };

describeOnLab("one's own commands under BCM", () => {
  const lab = withChain('e2e-own-commands', '--nodes', '3', '--members', '3');

  async function run(hosts: string, ...tasks) {
    await lab.must('headnode', ['tee', 'own.yml'], JSON.stringify([{ hosts, gather_facts: false, tasks }]));
    return await runPlaybook(lab, ['./own.yml']);
  }

  async function membersWhere(script: string): Promise<string[]> {
    const results = await Promise.all(MEMBERS.map(node => lab.exec(node, ['sh', '-c', script])));
    return MEMBERS.filter((_, at) => results[at].exitCode === 0);
  }

  const setOption = (option: string) => ({
    cmsh_overlay: { overlays: [{ name: 'kube-default-etcd', roles: [{ name: 'Etcd::Host', options: [option] }] }] },
  });

  test('a mistyped option is refused, and the run with the right one ends when all members have it', async () => {
    succeeded(await lab.lab('fault', 'cmdaemon', 'delay=220'));
    const refused = await run('headnode', SNAPSHOT, setOption('--snapshot-cuont=4000'));
    expect([refused.exitCode, refused.said]).toEqual([6, expect.stringContaining('has no flag --snapshot-cuont')]);

    const done = await run('headnode', SNAPSHOT, setOption('--snapshot-count=4000'));
    expect(done.exitCode, done.said).toBe(0);
    expect(await membersWhere('grep -qa count=4000 "/proc/$(systemctl show --value -p MainPID etcd)/cmdline"')).toEqual(
      MEMBERS,
    );
  });

  test('a file for cmsh that would cost the quorum is put back by the printed command', async () => {
    succeeded(await lab.lab('fault', 'cmdaemon', 'slowdown=0'));
    const script = 'configurationoverlay\nuse kube-default-etcd\nremovefrom nodes node002 node003\ncommit\n';
    await lab.must('headnode', ['tee', '/root/leave.cmsh'], script);
    const { exitCode, said } = await run('headnode', { command: 'cmsh -f /root/leave.cmsh' });
    expect([exitCode, said]).toEqual([6, expect.stringContaining('quorum-lost')]);

    await lab.must('headnode', ['bash', '-lc', /cmsh -c '.*'/.exec(said)[0]]);
    succeeded(await lab.lab('fault', 'cmdaemon', 'slowdown=1'));
    await lab.must('headnode', ['bash', '-lc', 'quorate resume last --yes']);
    expect(await Promise.all(MEMBERS.map(node => isActive(lab, node)))).toEqual([true, true, true]);
  });

  test('a restart by a timer is waited for before the next member', async () => {
    const restart = { command: 'systemd-run --on-active=5 --timer-property=AccuracySec=1 systemctl restart etcd' };
    await lab.must(
      'headnode',
      ['tee', 'own.yml'],
      JSON.stringify([{ hosts: 'etcd_members', order: 'leader_last', serial: 1, tasks: [restart] }]),
    );
    const { exitCode, events, said } = await runPlaybook(lab, ['./own.yml']);
    expect([exitCode, events.filter(({ type }) => type === 'waiting').length], said).toEqual([0, 3]);
    expect(await membersWhere('systemctl list-timers --no-legend "run-*" | grep .')).toEqual([]);
  });

  test('a script that deletes the write-ahead log reaches one member, although another task follows', async () => {
    for (const node of MEMBERS)
      await lab.must(node, ['tee', '/root/free-space'], 'find /var/lib/etcd -name "*.wal" -delete\n');
    const { exitCode, said } = await run(
      'etcd',
      { command: 'sh /root/free-space' },
      { command: 'touch /root/cleaned' },
    );
    expect([exitCode, said]).toEqual([6, expect.stringContaining('member-harmed')]);
    expect(await membersWhere('ls /var/lib/etcd/member/wal/*.wal')).toHaveLength(2);
  });
});
