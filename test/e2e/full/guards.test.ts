// What guards and locks do where the cluster, or what is said of it, is not as usual: a full database, a member that does not tell the
// truth, a partition, a lock that quorate did not write, a restart of etcd everywhere.
import { beforeAll, beforeEach, expect, test } from 'vitest';
import { describeOnLab, succeeded, withLab } from '../../support/lab.ts';
import { leaderOf, memberList, runPlaybook, serve } from '../../support/runs.ts';

const VOTERS = ['node001', 'node002', 'node003'];

describeOnLab('guards and locks', () => {
  const lab = withLab('e2e-guards', '--nodes', '4', '--members', '3');
  const onAll = (hosts: readonly string[], script: string, input?: string) =>
    Promise.all(hosts.map(host => lab.must(host, ['bash', '--login', '-c', script], input)));

  async function run(playbook: string, ...words: string[]) {
    await lab.must('headnode', ['tee', '/root/site.yml'], playbook);
    const { exitCode, stdout, stderr } = await lab.exec('headnode', [
      'quorate',
      'run',
      '/root/site.yml',
      '--yes',
      ...words,
    ]);
    return { exitCode, said: `${stdout}\n${stderr}` };
  }

  /** Takes a snapshot and returns its path. */
  async function takeSnapshot(): Promise<string> {
    expect(await runPlaybook(lab, ['snapshot'])).toMatchObject({ exitCode: 0 });
    const newest = await lab.must('headnode', ['sh', '-c', 'ls -t /cm/shared/backup/etcd/etcd-node001-* | head -n 1']);
    return newest.trim();
  }

  beforeAll(async () => {
    succeeded(await lab.lab('checkpoint', 'base'));
  });
  beforeEach(async () => {
    succeeded(await lab.lab('restore', 'base'));
    await serve(lab, VOTERS);
  });

  test('with a full database a dead member is removed, and others are kept out meanwhile', async () => {
    const quota = 'Environment=ETCD_QUOTA_BACKEND_BYTES=16777216';
    const unit = '/etc/systemd/system/etcd.service.d';
    const script = `mkdir -p ${unit}; printf "[Service]\\n${quota}\\n" > ${unit}/quota.conf; systemctl daemon-reload; systemctl restart etcd`;
    for (const node of VOTERS) {
      await onAll([node], script);
      await serve(lab, VOTERS);
    }
    const fill =
      'head -c 700000 /dev/urandom | base64 -w0 > /tmp/value; while etcdctl put big/$RANDOM < /tmp/value; do :; done';
    await onAll(['node001'], `module load etcd; ${fill}`);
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
    const { exitCode, said } = await run(removal, '--allow', 'leader');
    expect(said).toMatch(/the membership lock is stored as the etcd role quorate-lock,run=/);
    expect(said).toMatch(/another run is changing this cluster: \S+-site-\w+, by root on headnode/);
    expect(exitCode).toBe(0);
    expect(await lab.etcdctl('node001', 'role list')).not.toContain('quorate-lock');
    expect((await memberList(lab, 'node001')).join()).not.toContain('node003');
  });

  test('a member that says that all others are gone does not cost a healthy cluster its data', async () => {
    const liar = `#!/bin/bash
case " $* " in *" endpoint "*) [[ "$*" != *10.141.0.[23]:* ]] || exit 1 ;; esac
exec "$0.real" "$@"
`;
    const slow = '#!/bin/bash\nsleep 1.2\nexec "$0.real" "$@"\n';
    const replace = 'module load etcd; at=$(command -v etcdctl); mv $at $at.real; cat > $at; chmod 755 $at';
    const snapshot = await takeSnapshot();
    await onAll(['node001'], replace, liar);
    await onAll(['node002', 'node003'], replace, slow);
    const status = await lab.exec('headnode', ['quorate', 'status']);
    expect(status.stdout).toMatch(/^(all is well|no problem was found): 3 healthy voters/m);
    const accepted = ['voters-down', 'unseen', 'quorum-lost', 'newer-data'].flatMap(risk => ['--allow', risk]);
    const restore = await runPlaybook(lab, [
      'restore-cluster',
      '-e',
      `nodes=${VOTERS.join(',')}`,
      '-e',
      `snapshot=${snapshot}`,
      ...accepted,
    ]);
    expect(restore).toMatchObject({ exitCode: 4, changes: [] });
    expect(restore.said).toContain('so the cluster has a quorum');
  });

  test('on the smaller side of a partition nothing is restored', async () => {
    const snapshot = await takeSnapshot();
    await onAll(['headnode', 'node001'], 'for n in 2 3; do ip route add blackhole 10.141.0.$n; done');
    const restore = `- hosts: node001
  tasks:
    - systemd_service: { name: etcd, state: stopped }
      allow: [quorum-lost, voters-down]
    - etcd_restore:
        snapshot: ${snapshot}
        name: node001
        members: ["node001=https://10.141.0.1:2380"]
        token: another
`;
    const { exitCode, said } = await run(restore, '--allow', 'quorum-lost', '--allow', 'voters-down');
    expect(said).toContain(
      'node002, node003 cannot be reached: if they are only cut off, they may still have a quorum and serve clients',
    );
    expect(exitCode).toBe(6);
    await onAll(['headnode', 'node001'], 'for n in 2 3; do ip route del blackhole 10.141.0.$n; done');
  });

  test('a key that is no lock is named, with the command that removes it', async () => {
    await lab.etcdctl(
      'node001',
      `put quorate/lock '{"run":"r","who":"w","sinceMs":1e99,"process":"x","cluster":"51f"}'`,
    );
    const add = `- hosts: headnode
  tasks:
    - etcdctl_member: { name: node004, peer_url: "https://10.141.0.4:2380", state: learner }
`;
    const refused = await run(add);
    expect(refused.exitCode).toBe(7);
    const [command = ''] = /ssh node00\d "bash -lc '[^']+del quorate\/lock'"/.exec(refused.said) ?? [];
    await lab.must('headnode', ['bash', '-c', command]);
    expect((await run(add)).exitCode).toBe(0);
  });

  test('etcd is restarted on one member after the other, the leader last, by whatever restarts it', async () => {
    const leader = await leaderOf(lab, 'node001');
    const restart = `- hosts: etcd
  tasks:
    - copy: { dest: /etc/etcd-note, content: changed }
      notify: [by the module, by a command]
  handlers:
    - name: by the module
      systemd_service: { name: etcd, state: restarted }
    - name: by a command
      command: systemctl restart etcd
`;
    const { exitCode, said } = await run(restart);
    expect(exitCode).toBe(0);
    const order = [...said.matchAll(/ changing +(node\d+)\n +(?:etcd: active|systemctl restart)/g)].map(
      ([, node]) => node,
    );
    expect(order).toHaveLength(6);
    expect(order[2]).toBe(leader);
    expect(said).toMatch(new RegExp(`${leader} is the leader: leadership moves to node00\\d before it restarts`));
  });
});
