// Hosts whose files are not what they were a moment ago, and changes that harm a member, judged by plain etcdctl.

import { expect, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab } from '../../../support/lab.ts';
import { disturb, newestRun, runPlaybook, runTasks, until } from '../../../support/runs.ts';
import { labStage } from '../../../support/stage/lab-stage.ts';
import { etcdctlAt, mustRun, whileWriting } from '../../../support/systemd-lab.ts';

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

/** The usual form of maintenance, without a task that waits or moves leadership. */
const maintenance = (script: string) => `- hosts: etcd_members
  order: leader_last
  serial: 1
  tasks:
    - systemd_service: { name: etcd, state: stopped }
    - command: ${script}
    - systemd_service: { name: etcd, state: started }
`;

/** The user etcd may not write this file, which only a real start shows. */
const BAD_OPTION = ['set-options', '-e', '{options: {log-outputs: /var/log/etcd.log}}', '-e', 'stable_for=1'];

describeOnLab('changes that harm a member', () => {
  const lab = withChain('e2e-proof', '--platform', 'systemd', '--etcd', '3.5', '--nodes', '4', '--members', '3');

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

  test('the guard refuses to start a stopped member with an etcd version that does not fit its data', async () => {
    const stage = await labStage(lab);
    await stage.stop('node003');
    // The same program, but it reports a version that is two minor versions ahead.
    await stage.sh(
      'node003',
      String.raw`sed 's/3\.5\.16/3.7.16/g' /usr/bin/etcd > /root/etcd; chmod 755 /root/etcd; mount --bind /root/etcd /usr/bin/etcd`,
    );
    expect((await stage.status()).causes[0]).toMatchObject({ kind: 'version-refused' });
    expect(await stage.run('start-member', { node: 'node003' })).toMatchObject({
      exitCode: 6,
      said: expect.stringContaining('one minor version at a time'),
    });
    await stage.sh('node003', 'umount /usr/bin/etcd');
    expect(await stage.run('start-member', { node: 'node003' })).toMatchObject({ exitCode: 0 });
  });

  test('a gateway on a spare host is not reported as a former member, and another etcd there is traced to its unit', async () => {
    const stage = await labStage(lab);
    const start = (command: string, port: number) =>
      stage.sh('node004', `systemd-run --unit other ${command}; until ss -ltn | grep -q :${port}; do sleep 0.1; done`);
    await start('etcd gateway start --endpoints 10.141.0.1:2379 --listen-addr 127.0.0.1:23790', 23790);
    expect((await stage.status()).causes.filter(({ text }) => text.includes('node004'))).toEqual([]);
    await stage.sh('node004', 'systemctl stop other');
    await start('etcd --data-dir /root/other', 2379);
    const { advice } = await stage.status();
    await stage.sh('node004', 'systemctl stop other');
    expect(advice).toMatchObject({ command: null, reason: expect.stringMatching(/node004 systemctl status \d+/) });
  });

  test('a new job that has stopped a member and failed is named, without its password', async () => {
    const stage = await labStage(lab);
    await stage.status();
    const job = 'export ETCDCTL_USER=root:hunter2\nsystemctl stop etcd\ncp -a /var/lib/etcd /nowhere/copy\n';
    await stage.writeFile('node002', '/usr/local/bin/backup', job);
    await stage.sh(
      'node002',
      'chmod 644 /usr/local/bin/backup; ! systemd-run --wait -u backup sh /usr/local/bin/backup',
    );
    const notes = (await stage.status()).remarks.join('\n');
    expect(notes).toMatch(/^changed on node002 since the last healthy check .*: \/usr\/local\/bin\/backup$/m);
    expect(notes).toContain('on node002, backup.service has failed');
    expect(notes).not.toContain('ETCDCTL_USER');
    expect(await stage.run('start-member', { node: 'node002' })).toMatchObject({ exitCode: 0 });
    expect((await stage.status()).remarks.join()).not.toContain('backup');
  });

  test('rsync_dir without a marker copies a folder in which files come and go', async () => {
    const stage = await labStage(lab);
    await stage.writeFile(
      'node001',
      '/srv/x/churn',
      'while :; do for i in $(seq 300); do echo > /srv/x/f$i; done; rm /srv/x/f*; done',
    );
    await stage.sh('node001', 'systemd-run --unit churn bash /srv/x/churn');
    const copy = '{ rsync_dir: { src: /srv/x, dest: /srv/y, delete: true }, delegate_to: node001 }';
    expect(await runTasks(lab, [copy])).toMatchObject({ exitCode: 0, said: '' });
    expect(await stage.sh('node001', 'systemctl stop churn; cat /srv/y/churn')).toContain('while');
  });

  test('a run that loads wrong firewall rules stops after one member, and keeps the quorum', async () => {
    await loadRules('');
    await until('the other members take a write', () =>
      etcdctlAt(lab, 'node002', 'put', 'a', 'b').then(Boolean, () => false),
    );
    await lab.must('node001', ['nft', 'delete', 'table', 'inet', 'peers']);
    await awaitAllServing();
  });

  test('a run detects firewall rules that block only new connections, and rolling-restart is then refused', async () => {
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

  test('a script between a stop and a start reaches all members if it is harmless, and only one if it is not', async () => {
    const stage = await labStage(lab);
    const rule = 'iif != lo tcp dport 2379 tcp flags syn reject;';
    const rules = `table inet clients {\n chain input { type filter hook input priority 0; ${rule} }\n}\n`;
    for (const node of MEMBERS) await stage.writeFile(node, '/etc/clients.nft', rules);
    const maintain = async (script: string) => {
      await lab.must('headnode', ['tee', 'maintenance.yml'], maintenance(script));
      return await runPlaybook(lab, ['./maintenance.yml']);
    };
    const harmless = await maintain('nft --check -f /etc/clients.nft');
    expect(harmless.exitCode, harmless.said).toBe(0);

    const harmful = await maintain('nft -f /etc/clients.nft');
    const blocked = await nodesWhere('nft', 'delete', 'table', 'inet', 'clients');
    expect([harmful.exitCode, blocked.length], harmful.said).toEqual([6, 1]);
    await awaitAllServing();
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
