// What BCM 10 and 11 have and BCM 9 has not. That playbooks work with both is in test/e2e/playbooks.
import { expect, test } from 'vitest';
import { describeOnLab, withLab } from '../../support/lab.ts';
import { runPlaybook } from '../../support/runs.ts';

const SERVERS = `sed -n 's/.*--etcd-servers=//p' /etc/kubernetes/manifests/kube-apiserver.yaml`;

describeOnLab('BCM 11', () => {
  const lab = withLab('e2e-bcm-11', '--bcm', '11', '--nodes', '3', '--members', '3', '--site', 'other-ports');

  test('everything is as `quorate doctor` expects, and its report names no host', async () => {
    const report = await lab.must('headnode', ['quorate', 'doctor']);
    expect(report).toMatch(/ 0 not as expected/);
    expect(report).toContain('static pod');
    expect(report).not.toMatch(/node00|headnode|10\.141/);
  });

  test('API servers with an old list are updated, and only those', async () => {
    const url = 'https://10.141.0.1:5001';
    const edit = `s|--etcd-servers=.*|--etcd-servers=${url}|`;
    await lab.must('node001', ['sed', '-i', edit, '/etc/kubernetes/manifests/kube-apiserver.yaml']);
    expect((await runPlaybook(lab, ['verify'])).said).toContain('quorate run update-api-servers');
    const run = await lab.must('headnode', ['quorate', 'run', 'update-api-servers', '--yes', '-v']);
    expect(run).toContain('API server on node001, which restarts');
    expect(run).not.toContain('API server on headnode, which restarts');
    const all = [1, 2, 3].map(number => `https://10.141.0.${number}:5001`).join(',');
    expect((await lab.must('node001', ['sh', '-c', SERVERS])).trim()).toBe(all);
  });

  test('an API server whose host is off is named, and updated later', async () => {
    await lab.lab('fault', 'power-off', 'node001');
    const removed = await lab.must('headnode', ['quorate', 'run', 'remove-member', '-e', 'node=node001', '--yes']);
    expect(removed).toMatch(/no answer from node001.*quorate run update-api-servers/s);
    await lab.lab('fault', 'power-on', 'node001');
    expect(await runPlaybook(lab, ['update-api-servers'])).toMatchObject({ exitCode: 0 });
    const both = [2, 3].map(number => `https://10.141.0.${number}:5001`).join(',');
    expect((await lab.must('node001', ['sh', '-c', SERVERS])).trim()).toBe(both);
    expect((await runPlaybook(lab, ['verify'])).exitCode).toBe(0);
  });

  test('a restore on other nodes stops all API servers, and starts them with the new members', async () => {
    expect((await runPlaybook(lab, ['snapshot'])).exitCode).toBe(0);
    const snapshot = (
      await lab.must('node002', ['sh', '-c', 'ls -t /cm/shared/backup/etcd/etcd-* | head -n 1'])
    ).trim();
    const inputs = ['nodes=node001', `snapshot=${snapshot}`, 'despite_quorum=true'].flatMap(input => ['-e', input]);
    const run = await lab.must('headnode', [
      ...['quorate', 'run', 'restore-cluster', ...inputs, '-e', 'stable_for=1', '--yes', '-v'],
      ...['--allow', 'quorum-lost', '--allow', 'newer-data'],
    ]);
    expect(run.match(/API server of Kubernetes: started → stopped/g)).toHaveLength(2);
    expect(run.match(/API server of Kubernetes: stopped → restarted/g)).toHaveLength(2);
    expect(run).toMatch(/configuration of kubeadm: etcd servers: .* → node001$/m);
    for (const host of ['headnode', 'node001'])
      expect((await lab.must(host, ['sh', '-c', SERVERS])).trim()).toBe('https://10.141.0.1:5001');
  });
});
