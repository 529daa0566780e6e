// The commands and the faults of the practice cluster itself.

import { spawn } from 'node:child_process';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab, projectRoot, quorate, succeeded } from '../../../support/lab.ts';

/** This file has one line for each acknowledged write of the practice cluster's writer. */
const ACKNOWLEDGED = '/var/lib/quorate-writer/acknowledged';

/** Polls for the delayed effect of a command. */
const eventually = (what: () => Promise<unknown>, wanted: unknown) =>
  expect.poll(what, { timeout: 60_000 }).toBe(wanted);

describeOnLab('a lab of three members', () => {
  const lab = withChain('e2e-lab', '--nodes', '3', '--members', '3');

  const statusOf = async (host: string): Promise<{ power: string; cut: boolean; etcd?: string }> => {
    const { stdout } = succeeded(await lab.lab('status', '--json'));
    const [status] = JSON.parse(stdout);
    return status.hosts.find((one: { name: string }) => one.name === host);
  };
  const etcdOn = (host: string) => async () => (await statusOf(host)).etcd;

  test('a second `up` says that the lab exists, and changes nothing', async () => {
    const again = await lab.lab('up');
    expect(again.exitCode).toBe(2);
    expect(again.stderr).toBe(
      'lab: practice cluster "e2e-lab" is up already\n' +
        'lab: next: quorate lab status --name e2e-lab, or quorate lab down --name e2e-lab to remove it',
    );
    expect((await statusOf('node001')).etcd).toBe('serving');
  });

  /** Calls `quorate lab exec` through the CLI, which the other tests bypass. */
  const exec = (host: string, argv: readonly string[], input?: string) =>
    quorate(['lab', 'exec', '--name', lab.name, host, '--', ...argv], input);

  test('exec passes arguments, standard input and exit statuses', async () => {
    expect((await exec('node001', ['sh', '-c', 'exit 7'])).exitCode).toBe(7);
    expect((await exec('node001', ['sh', '-c', 'kill -TERM $$'])).exitCode).toBe(143);
    expect((await exec('node001', ['no-such-command'])).exitCode).toBe(127);
    expect((await exec('node001', ['printf', '%s|', 'a b', "it's", '--name', '$HOME'])).stdout).toBe(
      "a b|it's|--name|$HOME|",
    );
    expect((await exec('node001', ['cat'], 'through\nstdin')).stdout).toBe('through\nstdin');
    expect((await exec('headnode', ['sh', '-c', 'hostname; pwd; id -un'])).stdout).toBe('headnode\n/root\nroot');
    expect((await exec('node009', ['true'])).stderr).toBe(
      'lab: practice cluster "e2e-lab" has no host "node009": it has headnode, node001, node002, node003',
    );
  });

  test('exec allocates a terminal on the host if the caller has one', async () => {
    const command = `bin/quorate lab exec --name ${lab.name} headnode -- sh -c 'tty; exit 5'`;
    const { stdout, exitCode } = await execa('script', ['-qec', command, '/dev/null'], {
      cwd: projectRoot,
      reject: false,
    });
    expect(stdout).toMatch(/\/dev\/pts\/\d+/);
    expect(exitCode).toBe(5);
  });

  test('processes that exec has started end with it', async () => {
    const running = spawn('bin/quorate', ['lab', 'exec', '--name', lab.name, 'node001', '--', 'sleep', '4242'], {
      cwd: projectRoot,
      stdio: 'ignore',
    });
    const sleeping = async () => (await lab.exec('node001', ['pgrep', '-f', 'sleep 4242'])).exitCode;
    await eventually(sleeping, 0);
    running.kill('SIGTERM');
    await eventually(sleeping, 1);
  });

  test('the head node reaches all hosts by ssh, whose keys it knows, by name and address', async () => {
    const hosts = ['headnode', 'node001', 'node002', 'node003', '10.141.0.1', '10.141.255.254', 'node002.cm.cluster'];
    const ssh = (host: string) => lab.exec('headnode', ['ssh', '-o', 'BatchMode=yes', host, 'hostname']);
    const answers = await Promise.all(hosts.map(ssh));
    expect(answers.map(one => one.stdout)).toEqual([
      'headnode',
      'node001',
      'node002',
      'node003',
      'node001',
      'headnode',
      'node002',
    ]);
    expect(answers.map(one => one.stderr).join('')).toBe('');
  });

  test('etcdctl comes with its environment module, in login shells only', async () => {
    const login = (script: string) => lab.exec('node002', ['bash', '-lc', script]);
    expect((await login('command -v etcdctl')).exitCode).toBe(1);
    expect((await lab.exec('node002', ['bash', '-c', 'type module'])).exitCode).toBe(1);
    for (const module of ['etcd', 'etcd/kube-default/3.4.13', 'etcd/kube-default/3.4.23']) {
      const { stdout } = await login(`module load ${module} && echo $ETCDCTL_ENDPOINTS && etcdctl member list | wc -l`);
      expect(stdout).toBe('https://10.141.0.2:2379\n3');
    }
  });

  test('all hosts share /cm/shared', async () => {
    await lab.must('node001', ['sh', '-c', 'echo from node001 > /cm/shared/note']);
    expect(await lab.must('node003', ['cat', '/cm/shared/note'])).toBe('from node001');
  });

  test("the lab's network is isolated from this machine in both directions", async () => {
    expect(await lab.must('headnode', ['ip', 'route'])).toMatch(/^10\.141\.0\.0\/16 dev eth0 [^\n]*$/);
    expect((await execa('ip', ['route'])).stdout).not.toContain('10.141.');
    expect((await execa('ip', ['-brief', 'link'])).stdout).not.toMatch(/node001|br0/);
  });

  test('an etcd that is killed is started again by CMDaemon', async () => {
    const before = await lab.must('node002', ['pgrep', '-x', 'etcd']);
    succeeded(await lab.lab('fault', 'kill-etcd', 'node002'));
    await eventually(etcdOn('node002'), 'serving');
    expect(await lab.must('node002', ['pgrep', '-x', 'etcd'])).not.toBe(before);
  });

  test('a host that is cut off neither answers nor serves, until it is healed', async () => {
    succeeded(await lab.lab('fault', 'cut', 'node003'));
    expect((await lab.exec('headnode', ['ssh', '-o', 'ConnectTimeout=1', 'node003', 'true'])).exitCode).toBe(255);
    expect(await statusOf('node003')).toMatchObject({ power: 'on', cut: true, etcd: 'active' });
    expect((await statusOf('node001')).etcd).toBe('serving');
    succeeded(await lab.lab('fault', 'heal', 'node003'));
    await eventually(etcdOn('node003'), 'serving');
  });

  test('an etcd that is frozen runs and answers nothing, until it is thawed', async () => {
    succeeded(await lab.lab('fault', 'freeze-etcd', 'node003'));
    expect((await statusOf('node003')).etcd).toBe('active');
    expect((await statusOf('node001')).etcd).toBe('serving');
    succeeded(await lab.lab('fault', 'thaw-etcd', 'node003'));
    await eventually(etcdOn('node003'), 'serving');
  });

  test('the fault `fill` blocks new writes, but not reads or files that are already open', async () => {
    const write = (host: string, path: string) => lab.exec(host, ['sh', '-c', `echo text > ${path}`]);
    succeeded(await lab.lab('fault', 'fill', 'node003'));
    for (const path of ['/var/lib/etcd/new', '/root/new', '/etc/hostname']) {
      expect((await write('node003', path)).stderr).toContain('No space left on device');
    }
    expect((await write('node003', '/cm/shared/new')).exitCode).toBe(0);
    expect(await lab.must('node003', ['cat', '/etc/hostname'])).toBe('node003');
    expect((await statusOf('node003')).etcd).toBe('serving');
    succeeded(await lab.lab('fault', 'free', 'node003'));
    expect((await write('node003', '/root/new')).exitCode).toBe(0);

    succeeded(await lab.lab('fault', 'fill', 'headnode'));
    for (const host of ['headnode', 'node001'])
      expect((await write(host, '/cm/shared/newer')).stderr).toContain('No space left on device');
    expect((await write('node001', '/root/new')).exitCode).toBe(0);
    succeeded(await lab.lab('fault', 'free', 'headnode'));
    expect((await write('node001', '/cm/shared/newer')).exitCode).toBe(0);
    expect(await lab.must('node001', ['findmnt', '--list', '--noheadings', '--output', 'SOURCE'])).not.toContain(
      'full',
    );
  });

  test('quorate reports a host whose /run is full', async () => {
    succeeded(await lab.lab('fault', 'fill-run', 'node003'));
    const playbook = '- hosts: node003\n  tasks:\n    - command: id\n';
    await lab.must('headnode', ['tee', '/root/id.yml'], playbook);
    const run = await lab.exec('headnode', ['quorate', 'run', '/root/id.yml']);
    expect(run.exitCode).toBe(5);
    expect(run.stdout + run.stderr).toMatch(/node003.*\/run\/quorate/);
    succeeded(await lab.lab('fault', 'free', 'node003'));
    succeeded(await lab.exec('headnode', ['quorate', 'run', '/root/id.yml']));
  });

  test('dropping ssh connections ends the open ones, and the host still accepts new ones', async () => {
    const session = lab.exec('headnode', ['ssh', 'node003', 'sleep 60']);
    await eventually(async () => (await lab.exec('node003', ['pgrep', '-fx', 'sleep 60'])).exitCode, 0);
    succeeded(await lab.lab('fault', 'drop-ssh', 'node003'));
    expect((await session).exitCode).toBe(255);
    expect(await lab.must('headnode', ['ssh', 'node003', 'hostname'])).toBe('node003');
  });

  test('a head node that is cut off reaches nobody', async () => {
    succeeded(await lab.lab('fault', 'cut', 'headnode'));
    expect((await lab.exec('headnode', ['ssh', '-o', 'ConnectTimeout=1', 'node003', 'true'])).exitCode).toBe(255);
    expect((await statusOf('node003')).etcd).toBe('serving');
    succeeded(await lab.lab('fault', 'heal', 'headnode'));
    // The kernel takes a moment to notice the link.
    await eventually(async () => (await lab.exec('headnode', ['ssh', 'node003', 'true'])).exitCode, 0);
  });

  test('faults of the stand-in of CMDaemon are set by their names', async () => {
    succeeded(await lab.lab('fault', 'cmdaemon', 'notConnected=true'));
    expect((await lab.exec('headnode', ['cmsh', '-c', 'device; list'])).exitCode).not.toBe(0);
    succeeded(await lab.lab('fault', 'cmdaemon', 'notConnected=false'));
    const unknown = await lab.lab('fault', 'cmdaemon', 'nonesuch=true');
    expect(unknown).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('no setting fault.nonesuch') });
  });

  test('a host that is off comes back as it was', async () => {
    await lab.must('node003', ['sh', '-c', 'echo kept > /root/note']);
    succeeded(await lab.lab('fault', 'power-off', 'node003'));
    expect((await statusOf('node003')).power).toBe('off');
    const refused = await exec('node003', ['true']);
    expect(refused.exitCode).toBe(4);
    expect(refused.stderr).toBe('lab: node003 is off\nlab: next: quorate lab fault power-on node003 --name e2e-lab');
    succeeded(await lab.lab('fault', 'power-on', 'node003'));
    expect(await lab.must('headnode', ['ssh', 'node003', 'cat', '/root/note'])).toBe('kept');
    await eventually(etcdOn('node003'), 'serving');
  });

  test('a host may be rebooted and shut down from within', async () => {
    const booted = () => lab.exec('node003', ['cat', '/proc/sys/kernel/random/boot_id']).then(one => one.stdout);
    // A host that is gone before it has closed the connection would keep ssh waiting for ever.
    const order = verb => lab.exec('headnode', ['ssh', '-o', 'ServerAliveInterval=5', 'node003', 'systemctl', verb]);
    const before = await booted();
    await order('reboot');
    // The result is empty while the host shuts down. That takes 10 s if its etcd tries to hand over leadership.
    const another = async () => ![before, ''].includes(await booted());
    await eventually(async () => (await another()) && (await statusOf('node003')).power, 'on');
    await eventually(etcdOn('node003'), 'serving');
    await order('poweroff');
    await eventually(async () => (await statusOf('node003')).power, 'off');
    succeeded(await lab.lab('fault', 'power-on', 'node003'));
    await eventually(etcdOn('node003'), 'serving');
  });

  test('a command that is still running does not hold up the shutdown of its host', async () => {
    const running = exec('node003', ['sleep', '4343']);
    await eventually(async () => (await lab.exec('node003', ['pgrep', '-fx', 'sleep 4343'])).exitCode, 0);
    await lab.exec('node003', ['systemctl', 'poweroff']);
    await eventually(async () => (await statusOf('node003')).power, 'off');
    expect((await running).exitCode).toBe(143);
    succeeded(await lab.lab('fault', 'power-on', 'node003'));
    await eventually(etcdOn('node003'), 'serving');
  });

  test('restoring a checkpoint brings back exactly the saved state', async () => {
    await lab.etcdctl('node001', 'put colour red');
    succeeded(await lab.lab('checkpoint', 'red'));
    expect(await lab.etcdctl('node001', 'get --print-value-only colour')).toBe('red');
    await lab.etcdctl('node001', 'put colour blue');
    await lab.must('node002', ['sh', '-c', 'rm /etc/hostname; echo later > /root/later']);
    succeeded(await lab.lab('fault', 'cut', 'node003'));
    succeeded(await lab.lab('restore', 'red'));
    expect(await statusOf('node003')).toMatchObject({ cut: false, etcd: 'serving' });
    for (const node of ['node001', 'node002', 'node003']) {
      expect(await lab.etcdctl(node, 'get --print-value-only colour')).toBe('red');
    }
    expect(await lab.must('node002', ['cat', '/etc/hostname'])).toBe('node002');
    expect((await lab.exec('node002', ['cat', '/root/later'])).exitCode).toBe(1);
    expect((await lab.lab('restore', 'green')).stderr).toContain('has no checkpoint "green": it has red');
  });

  test('the writer loses no write when the leader dies, and its check detects a deleted key', async () => {
    succeeded(await lab.lab('writer', 'start'));
    const state = JSON.parse(await lab.etcdctl('node001', '-w json endpoint status --cluster')) as {
      Endpoint: string;
      Status: { leader: number; header: { member_id: number } };
    }[];
    const leader = state.find(one => one.Status.leader === one.Status.header.member_id)?.Endpoint.match(/0\.(\d)/)?.[1];
    succeeded(await lab.lab('fault', 'kill-etcd', `node00${leader}`));
    await eventually(etcdOn(`node00${leader}`), 'serving');
    const written = async () => Number(await lab.must('headnode', ['sh', '-c', `wc -l < ${ACKNOWLEDGED}`]));
    await eventually(async () => (await written()) > 100, true);
    const checked = await lab.lab('writer', 'check', '--json');
    expect(checked.exitCode).toBe(0);
    const report = JSON.parse(checked.stdout);
    expect(report).toMatchObject({ lost: 0, hashesEqual: true });
    expect(report.acknowledged).toBeGreaterThan(100);
    // No write succeeds until the leader is back or another one is elected.
    expect(report.longestGapMs).toBeGreaterThan(50);

    const [line] = (await lab.must('headnode', ['tail', '-n', '1', ACKNOWLEDGED])).split('\n');
    await lab.etcdctl('node001', `del ${line?.split(' ')[1]}`);
    const robbed = await lab.lab('writer', 'check');
    expect(robbed.exitCode).toBe(4);
    expect(robbed.stdout).toContain(`LOST: 1 of them, such as ${line?.split(' ')[1]}`);
  });

  test('a wiped host comes back with an empty disk and its identity', async () => {
    succeeded(await lab.lab('fault', 'wipe', 'node003'));
    succeeded(await lab.lab('fault', 'power-on', 'node003'));
    expect(
      (await lab.exec('headnode', ['ssh', '-o', 'BatchMode=yes', 'node003', 'cat', '/root/note'])).stderr,
    ).toContain('No such file');
    expect(await lab.must('headnode', ['ssh', '-o', 'BatchMode=yes', 'node003', 'hostname'])).toBe('node003');
    // The host's member is still registered, so etcd refuses to join with an empty data directory.
    expect((await statusOf('node001')).etcd).toBe('serving');
    expect(await lab.etcdctl('node001', 'member list | wc -l')).toBe('3');
  });
});
