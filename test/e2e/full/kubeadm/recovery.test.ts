// An emptied disk and an interrupted restore on a real control plane of kubeadm, judged by kubectl and plain etcdctl.

import { expect, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { configMapsAt, describeWithKubernetes, kubectlAt, whileCreating } from '../../../support/kubeadm-lab.ts';
import { inputs, killRun, resumeNewest, runPlaybook, runPlaybookUntil } from '../../../support/runs.ts';
import { mustRun, newestSnapshot, votersAt } from '../../../support/systemd-lab.ts';

const NODES = ['node001', 'node002', 'node003'];
const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';

describeWithKubernetes('recovery under kubeadm', () => {
  const lab = withChain('e2e-kubeadm-recovery', '--platform', 'kubeadm', '--nodes', '3', '--members', '3');

  test('a disk that is emptied after an upgrade founds no cluster, and the member is replaced', async () => {
    await lab.must('node003', ['kubeadm', 'upgrade', 'node']);
    await whileCreating(lab, NODES, async () => {
      const stop = `mv ${MANIFEST} /etc/kubernetes/etcd.yaml.stopped; while pgrep -x etcd; do sleep 0.2; done`;
      await lab.must('node003', ['sh', '-ec', `${stop}; rm -r /var/lib/etcd/member`]);
      const { said } = await runPlaybook(lab, ['start-member', ...inputs('node=node003')]);
      expect(said).toContain('would bootstrap a new cluster');
      const { stdout: status } = await lab.exec('headnode', ['quorate', 'status']);
      expect(status).toContain('quorate run replace-failed-member -e node=node003');
      await mustRun(lab, 'replace-failed-member', ...inputs('node=node003'));
    });
  });

  test('a restore is killed while everything is stopped, and resumed', async () => {
    const before = await configMapsAt(lab, 'node002');
    await mustRun(lab, 'snapshot');
    const snapshot = await newestSnapshot(lab, 'node002');
    await kubectlAt(lab, 'node002', 'create', 'configmap', 'later');
    const given = inputs(`nodes=${NODES}`, `snapshot=${snapshot}`, 'despite_quorum=true');
    const words = ['restore-cluster', ...given, '--allow', 'newer-data,quorum-lost'];
    await runPlaybookUntil(lab, words, 'Restore the snapshot', () => killRun(lab));
    for (const node of NODES) expect((await lab.exec(node, ['pgrep', '-x', 'etcd|kube-apiserver'])).stdout).toBe('');
    await resumeNewest(lab);
    for (const node of NODES) {
      expect(await votersAt(lab, node)).toEqual(NODES);
      expect(await configMapsAt(lab, node)).toEqual(before);
    }
  });
});
