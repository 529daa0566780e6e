// Known causes of a lost quorum or lost data that only real programs can reproduce. quorate must refuse or survive
// each.
import { expect, test, vi } from 'vitest';
import { stopForGood } from '../../../../src/stage/lab/lab-platforms.ts';
import { withCheckpoint } from '../../../support/chain.ts';
import { killAtOutput } from '../../../support/kill-at-output.ts';
import { describeOnLab, succeeded } from '../../../support/lab.ts';
import {
  addressOf,
  isActive,
  memberList,
  runPlaybook,
  runTasks,
  serve,
  startLearnerByHand,
} from '../../../support/runs.ts';

const SNAPSHOT = '/cm/shared/early.db';
const PATIENCE = { timeout: 180_000, interval: 1000 };
const VOTERS = ['node001', 'node002', 'node003'];
const UNTOUCHED = { changes: [] };

/** Returns an etcdctl_member task for a node, with additional parameters. */
const member = (node: string, state: string, more = ''): string =>
  `etcdctl_member: { name: ${node}, peer_url: "https://${addressOf(node)}:2380", state: ${state}${more} }`;

/** One step of a procedure by itself, without the warning that the others are missing. */
const alone = (task: string): string => `${task} # quorate-ignore unwatched-promotion, unfinished-procedure: a test`;

describeOnLab('known ways to lose the quorum or data', () => {
  const lab = withCheckpoint('e2e-guards', ['--nodes', '5', '--members', '3'], fresh =>
    fresh.etcdctl('node001', `put early yes && etcdctl snapshot save ${SNAPSHOT}`),
  );
  const members = () => memberList(lab, 'node001');
  const fault = async (what: string, node: string) => void succeeded(await lab.lab('fault', what, node));
  const sh = (host: string, script: string) => lab.exec(host, ['bash', '-lc', script]);
  const healthyIn = async (node: string) =>
    (await sh(node, 'module load etcd && etcdctl endpoint health --cluster 2>&1')).stdout.match(/is healthy/g)?.length;
  async function runOn(hosts: string, tasks: readonly string[], ...words: string[]) {
    const text = [`- hosts: ${hosts}`, '  tasks:', ...tasks.map(task => `    - ${task}`), ''].join('\n');
    await lab.must('headnode', ['tee', '/root/play.yml'], text);
    return await runPlaybook(lab, ['/root/play.yml', ...words]);
  }

  /** Installs a wrapper on every voter that runs the real etcdctl, and after `command` also the script `then`. */
  async function etcdctlThat(command: string, then: string): Promise<string> {
    const path = '/root/hurt/etcdctl';
    const real = (
      await lab.must('node001', ['bash', '--login', '-c', 'module load etcd && command -v etcdctl'])
    ).trim();
    const script = [
      '#!/bin/sh',
      `case " $* " in *" ${command} "*) echo "$*" >> /root/hurt/asked; ${real} "$@"; ${then} ;; esac`,
      `exec ${real} "$@"`,
      '',
    ].join('\n');
    for (const node of VOTERS)
      await lab.must(
        node,
        ['sh', '-c', `mkdir -p /root/hurt && rm -f /root/hurt/asked && cat > ${path} && chmod 755 ${path}`],
        script,
      );
    return `, etcdctl: ${path}`;
  }

  /** Returns how often the wrapped command was called, on all voters together. */
  async function timesAsked(): Promise<number> {
    const asked = await Promise.all(VOTERS.map(node => lab.exec(node, ['cat', '/root/hurt/asked'])));
    return asked.flatMap(({ stdout }) => stdout.split('\n')).filter(Boolean).length;
  }

  test('a leftover ETCD_FORCE_NEW_CLUSTER: status names the file, and nothing starts the member', async () => {
    const dropIn = '/etc/systemd/system/etcd.service.d/recovery.conf';
    await stopForGood(lab, ['node003']);
    const write = `mkdir -p $(dirname ${dropIn}); cat > ${dropIn}; systemctl daemon-reload`;
    await lab.must('node003', ['sh', '-c', write], '[Service]\nEnvironment=ETCD_FORCE_NEW_CLUSTER=true\n');
    const { stdout: status } = await lab.exec('headnode', ['quorate', 'status']);
    expect(status).toContain(dropIn);
    expect(status).not.toContain('type next');

    const refused = { ...UNTOUCHED, exitCode: 6, said: expect.stringContaining(`ETCD_FORCE_NEW_CLUSTER in ${dropIn}`) };
    expect(await runPlaybook(lab, ['start-member', '-e', 'node=node003'])).toMatchObject(refused);
    expect(await runTasks(lab, ['command: ssh node003 systemctl start etcd'])).toMatchObject(refused);
    // systemd keeps a stopped unit loaded, with the setting, only if another refers to it.
    await lab.must('node003', ['sh', '-c', `systemctl enable --runtime etcd; rm ${dropIn}`]);
    const stale = await runTasks(lab, ['{ service: { name: etcd, state: restarted }, delegate_to: node003 }']);
    expect(stale).toMatchObject({ ...UNTOUCHED, exitCode: 6, said: expect.stringContaining('daemon-reload') });
    expect(await isActive(lab, 'node003')).toBe(false);
  });

  test('--allow new-cluster recovers a cluster from its last member', async () => {
    await stopForGood(lab, ['node001']);
    for (const node of ['node002', 'node003']) await fault('power-off', node);
    const write = 'mkdir -p /etc/systemd/system/etcd.service.d; cat > $_/recovery.conf; systemctl daemon-reload';
    await lab.must('node001', ['bash', '-c', write], '[Service]\nEnvironment=ETCD_FORCE_NEW_CLUSTER=true\n');
    const run = await runPlaybook(lab, ['start-member', '-e', 'node=node001', '--allow', 'new-cluster']);
    expect(run.exitCode, run.said).toBe(0);
    await serve(lab, ['node001']);
    expect(await members()).toEqual(['node001']);
  });

  test('a learner is added once although the answer is lost, and promoted once, but not while it is dead', async () => {
    // All connections of ssh to the node that was asked are killed before it can answer.
    const cutOff = await etcdctlThat('member add', 'pkill -KILL -f "^sshd: root"; exit 1');
    expect(await runTasks(lab, [alone(member('node004', 'learner', cutOff))])).toMatchObject({ exitCode: 0, said: '' });
    expect(await timesAsked()).toBe(1);
    expect(await members()).toEqual([...VOTERS, 'unstarted learner']);

    // etcd 3.4 would promote a learner that had caught up before it died.
    await startLearnerByHand(lab, 'node004', VOTERS);
    await fault('power-off', 'node004');
    const dead = await runTasks(lab, [member('node004', 'voter')]);
    expect(dead).toMatchObject({ ...UNTOUCHED, exitCode: 6, said: expect.stringContaining('node004 does not answer') });
    await fault('power-on', 'node004');
    await vi.waitUntil(() => isActive(lab, 'node004'), PATIENCE);

    const crashing = await etcdctlThat('member promote', 'kill -SEGV $$');
    expect(await runTasks(lab, [alone(member('node004', 'voter', crashing))])).toMatchObject({ exitCode: 0, said: '' });
    expect(await timesAsked()).toBe(1);
    expect(await members()).toEqual([...VOTERS, 'node004']);
  });

  test('a script that secretly stops etcd takes down one member, and is not run on a second', async () => {
    // BCM restarts a unit that was merely stopped.
    const script = 'pkill -STOP -x etcd; touch /root/tidied\n';
    for (const node of VOTERS) await lab.must(node, ['tee', '/root/tidy-up.sh'], script);
    const run = await runTasks(lab, [
      '{ command: bash /root/tidy-up.sh, delegate_to: "{{ item }}", loop: [node001, node002, node003] }',
    ]);
    expect(run.exitCode).toBe(6);
    expect(run.said).toContain('stopped a voter on node001, and may do the same here');
    const id = run.events.find(event => event.type === 'run-started')?.run ?? '';
    const resumed = await lab.exec('headnode', ['quorate', 'resume', id, '--yes']);
    expect(resumed.exitCode).toBe(6);
    expect(resumed.stdout + resumed.stderr).toContain('may have stopped a voter on node001');
    const tidied = VOTERS.map(node => lab.must(node, ['sh', '-c', 'ls /root/tidied 2>/dev/null | wc -l']));
    expect((await Promise.all(tidied)).map(Number)).toEqual([1, 0, 0]);
  });

  test('a restore is not resumed once the nodes that were cut off are back', async () => {
    for (const node of ['node002', 'node003']) await fault('cut', node);
    const restore = `restore-cluster -e nodes=node001 -e lost=node002,node003 -e snapshot=${SNAPSHOT}`;
    const command = `quorate run ${restore} --yes --allow quorum-lost --allow unseen`;
    expect(await killAtOutput(lab, command, 'changed .*Stop the API server')).toContain('status 137');
    for (const node of ['node002', 'node003']) await fault('heal', node);
    await expect.poll(() => healthyIn('node001'), PATIENCE).toBe(3);
    await lab.etcdctl('node002', 'put late yes');

    const [{ run }] = JSON.parse(await lab.must('headnode', ['quorate', 'runs', '--json']));
    const resumed = await lab.exec('headnode', ['quorate', 'resume', run, '--yes', '--json']);
    const { error, next } = JSON.parse(resumed.stdout.trimEnd().split('\n').at(-1));
    expect([resumed.exitCode, error.message]).toEqual([6, expect.stringContaining('the cluster has a quorum again')]);
    expect(await memberList(lab, 'node001')).toEqual(VOTERS);
    expect(await lab.etcdctl('node001', 'get --print-value-only late')).toBe('yes');

    succeeded(await sh('headnode', next[0]));
    await lab.must('headnode', ['systemctl', 'is-active', 'kube-apiserver']);
  });

  test('a member that says that all others are gone does not cost a healthy cluster its data', async () => {
    const liar = `#!/bin/bash
case " $* " in *" endpoint "*) [[ "$*" != *10.141.0.[23]:* ]] || exit 1 ;; esac
exec "$0.real" "$@"
`;
    const slow = '#!/bin/bash\nsleep 1.2\nexec "$0.real" "$@"\n';
    const replace = 'module load etcd; at=$(command -v etcdctl); mv $at $at.real; cat > $at; chmod 755 $at';
    for (const node of VOTERS) await lab.must(node, ['bash', '-lc', replace], node === 'node001' ? liar : slow);
    const status = await lab.exec('headnode', ['quorate', 'status']);
    expect(status.stdout).toMatch(/^clients can read and write; 1 of 3 voters may fail$/m);
    const accepted = ['voters-down', 'unseen', 'quorum-lost', 'newer-data'].flatMap(risk => ['--allow', risk]);
    const restore = await runPlaybook(lab, [
      'restore-cluster',
      '-e',
      `nodes=${VOTERS.join(',')}`,
      '-e',
      `snapshot=${SNAPSHOT}`,
      ...accepted,
    ]);
    expect(restore).toMatchObject({ exitCode: 4, changes: [] });
    expect(restore.said).toContain('so the cluster has a quorum');
  });

  test('the voters of a second cluster are guarded too, and a scratch copy is not', async () => {
    const script = [
      'etcd; add second; commit',
      'configurationoverlay; clone kube-default-etcd second-etcd; set nodes node004 node005',
      'roles; use Etcd::Host; set etcdcluster second; commit',
    ].join('; ');
    succeeded(await sh('headnode', `cmsh -c '${script}'`));
    await vi.waitUntil(async () => (await healthyIn('node004')) === 2, PATIENCE);

    const refused = { ...UNTOUCHED, exitCode: 6, said: expect.stringContaining('quorum-lost') };
    expect(await runOn('node004,node005', ['command: rm -rf /var/lib/etcd'])).toMatchObject(refused);
    expect(await runOn('headnode', ['command: ssh node005 systemctl stop etcd'])).toMatchObject({
      ...UNTOUCHED,
      exitCode: 6,
    });
    await lab.must('headnode', ['tee', '/root/hosts.ini'], '[etcd]\nnode00[1:3]\n[others]\nnode004\n');
    const stop = 'systemd_service: { name: etcd, state: stopped }';
    expect(await runOn('node004', [stop], '-i', '/root/hosts.ini')).toMatchObject(refused);
    expect(await healthyIn('node004')).toBe(2);

    const drill = await runOn('node003', [
      `command: /cm/local/apps/etcd/current/bin/etcdctl snapshot restore ${SNAPSHOT} --data-dir /var/tmp/drill`,
      'file: { path: /var/tmp/drill, state: absent }',
    ]);
    expect(drill).toMatchObject({ exitCode: 0, said: '' });
    expect(drill.events.filter(({ type }) => type === 'judged')).toEqual([]);
  });
});
