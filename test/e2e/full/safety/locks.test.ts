// Two operators work at once. The lock in etcd keeps their independent runs apart, and a change that bypasses the lock
// stops a run before its next change.

import { beforeEach, expect, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab, type Finished, succeeded } from '../../../support/lab.ts';
import { memberList, serve } from '../../../support/runs.ts';

const VOTERS = ['node001', 'node002', 'node003'];

/** A run that adds a learner, waits until the test lets it continue, and removes the learner again. */
const ADD = `- hosts: headnode
  tasks:
    - etcdctl_member: { name: node004, peer_url: "https://10.141.0.4:2380", state: learner }
    - wait_for: { path: /root/go }
    - etcdctl_member: { name: node004, peer_url: "https://10.141.0.4:2380", state: absent }
`;
const GIVE_UP = `- hosts: headnode
  tasks:
    - etcdctl_member: { name: node004, peer_url: "https://10.141.0.4:2380", state: absent }
`;
const EDIT = `- hosts: headnode
  tasks:
    - etcdctl_member: { name: node004, peer_url: "https://10.141.0.4:2380", state: learner }
    - etcd_snapshot: { directory: /cm/shared/backup/etcd }
    - wait_for: { path: /root/go }
    - cmsh_overlay:
        overlays:
          - name: kube-default-etcd-learners
            clone_from: kube-default-etcd
            nodes: [node004]
            roles: [{ name: Etcd::Host, options: [--initial-cluster-state=existing] }]
`;

describeOnLab('two operators', () => {
  const lab = withChain('e2e-operators', '--nodes', '4', '--members', '3');
  const said = ({ stdout, stderr }: Finished) => `${stdout}\n${stderr}`;

  beforeEach(async () => {
    await lab.must('headnode', ['rm', '-f', '/root/go']);
  });
  const letGo = () => lab.must('headnode', ['touch', '/root/go']);

  /** Each operator has a state directory of their own, as on different machines. */
  async function run(operator: string, playbook: string, ...more: string[]): Promise<Finished> {
    await lab.must('headnode', ['tee', `/root/${operator}.yml`], playbook);
    const words = ['env', `QUORATE_STATE_DIR=/root/${operator}`, 'quorate', 'run', `/root/${operator}.yml`, '--yes'];
    return lab.exec('headnode', [...words, ...more]);
  }
  const members = () => lab.etcdctl('node001', 'member list');
  const holder = () => lab.etcdctl('node001', 'get --print-value-only quorate/lock');
  /**
   * Waits until the run has added the learner and reached `wait_for`. Each operator runs only once, so no earlier
   * journal can match.
   */
  const waits = (operator: string) => {
    const look = `grep -qs '"type":"task-started".*"module":"wait_for"' /root/${operator}/runs/*/journal.jsonl`;
    return expect
      .poll(async () => (await lab.exec('headnode', ['sh', '-c', look])).exitCode, { timeout: 120_000 })
      .toBe(0);
  };
  async function removeLearner() {
    const id = /^(\w+), \w+, .*10\.141\.0\.4:2380/m.exec(await members())?.[1];
    if (id !== undefined) await lab.etcdctl('node001', `member remove ${id}`);
  }

  test('the lock of a killed run does not block the next run on the same host', async () => {
    const killed = run('abe', ADD);
    await waits('abe');
    const pids = await lab.must('headnode', ['pgrep', '-f', 'quorate.js run /root/abe.yml']);
    await lab.must('headnode', ['kill', '-9', ...pids.trim().split('\n')]);
    await killed;
    expect(await holder()).toContain('-abe-');
    succeeded(await run('ben', GIVE_UP));
    expect(await members()).not.toContain('10.141.0.4');
  });

  test('a run stops if somebody changes the members by hand meanwhile', async () => {
    const running = run('cleo', ADD);
    await waits('cleo');
    await removeLearner();
    // Within the same second, etcd gives a member with this URL the ID that was just removed, and refuses it.
    const add = 'module load etcd && etcdctl member add node004 --learner --peer-urls=https://10.141.0.4:2380';
    const isAdded = async () => (await lab.exec('node001', ['bash', '--login', '-c', add])).exitCode === 0;
    await expect.poll(isAdded, { timeout: 30_000 }).toBe(true);
    await letGo();
    const stopped = await running;
    expect(stopped.exitCode).toBe(6);
    expect(said(stopped)).toMatch(
      /somebody else is changing this cluster: .*10\.141\.0\.4:2380 was added as a learner/,
    );
    expect(await holder()).toBe('');
    await removeLearner();
  });

  test('an invalid lock key is reported with the command that removes it', async () => {
    await lab.etcdctl(
      'node001',
      `put quorate/lock '{"run":"r","who":"w","sinceMs":1e99,"process":"x","cluster":"51f"}'`,
    );
    await letGo();
    const refused = await run('carl', ADD);
    expect(refused.exitCode).toBe(7);
    const [command = ''] = /ssh node00\d "bash -lc '[^']+del quorate\/lock'"/.exec(said(refused)) ?? [];
    await lab.must('headnode', ['bash', '-c', command]);
    succeeded(await run('carl', ADD));
  });

  test('a run stops if somebody edits an overlay meanwhile', async () => {
    const running = run('dora', EDIT);
    await waits('dora');
    const commands =
      'configurationoverlay; clone kube-default-etcd kube-default-etcd-learners; set nodes; set priority 300; commit';
    await lab.must('headnode', ['cmsh', '-c', commands]);
    await letGo();
    const stopped = await running;
    expect(stopped.exitCode).toBe(6);
    expect(said(stopped)).toContain('somebody else is changing the overlay kube-default-etcd-learners');
    expect(said(stopped)).toContain('priority 300');
    expect((await lab.exec('node004', ['systemctl', 'is-active', 'etcd'])).exitCode).not.toBe(0);
  });

  test('a run removes a dead member despite a full database, and still locks other runs out', async () => {
    await removeLearner();
    const quota = 'Environment=ETCD_QUOTA_BACKEND_BYTES=16777216';
    const unit = '/etc/systemd/system/etcd.service.d';
    const script = `mkdir -p ${unit}; printf "[Service]\\n${quota}\\n" > ${unit}/quota.conf; systemctl daemon-reload; systemctl restart etcd`;
    for (const node of VOTERS) {
      await lab.must(node, ['sh', '-c', script]);
      await serve(lab, VOTERS);
    }
    const fill =
      'head -c 700000 /dev/urandom | base64 -w0 > /tmp/value; while etcdctl put big/$RANDOM < /tmp/value; do :; done';
    await lab.must('node001', ['bash', '-lc', `module load etcd; ${fill}`]);
    expect(await lab.etcdctl('node001', 'alarm list')).toContain('NOSPACE');
    succeeded(await lab.lab('fault', 'power-off', 'node003'));

    const removal = `- hosts: headnode
  lowers_fault_tolerance: true
  tasks:
    - etcdctl_member: { name: node003, state: absent }
    - command: quorate run /root/other.yml --yes
      environment: { QUORATE_STATE_DIR: /root/other }
      failed_when: false
      register: other
    - debug: { var: other.stderr }
    - debug: { var: other.stdout }
`;
    const other = '- hosts: node001\n  tasks:\n    - systemd_service: { name: etcd, state: restarted }\n';
    await lab.must('headnode', ['tee', '/root/other.yml'], other);
    const removed = await run('site', removal, '--allow', 'leader');
    expect(said(removed)).toMatch(/the membership lock is stored as the etcd role quorate-lock,run=/);
    expect(said(removed)).toMatch(/another run is changing this cluster: \S+-site-\w+, by root on headnode/);
    expect(removed.exitCode).toBe(0);
    expect(await lab.etcdctl('node001', 'role list')).not.toContain('quorate-lock');
    expect((await memberList(lab, 'node001')).join()).not.toContain('node003');
  });
});
