// A real control plane of kubeadm, judged by kubectl and plain etcdctl. The tests build on each other.

import { describe, expect, test } from 'vitest';
import { hasKubernetes } from '../../../scripts/kubernetes.ts';
import { describeOnLab, succeeded, withLab } from '../../support/lab.ts';
import { runPlaybook, until } from '../../support/runs.ts';
import { mustRun, newestSnapshot, votersAt, whileWriting } from '../../support/systemd-lab.ts';

const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
const BROKEN_JOIN = `kind: JoinConfiguration
nodeRegistration: { kubeletExtraArgs: [{ name: no-such-flag, value: "1" }] }
timeouts: { kubeletHealthCheck: 10s, etcdAPICall: 10s }
`;

describe.runIf(hasKubernetes() || process.env.CI === 'true')('with Kubernetes', () => {
  describeOnLab('a control plane of kubeadm', () => {
    const lab = withLab('e2e-kubeadm', '--platform', 'kubeadm', '--nodes', '4', '--members', '1');
    const kubectl = async (node: string, ...words: string[]) =>
      await lab.must('headnode', ['kubectl', `--server=https://10.141.0.${node.at(-1)}:6443`, ...words]);
    const configMaps = async (node: string) => (await kubectl(node, 'get', 'configmaps', '--output=name')).split('\n');
    const status = async () => (await lab.exec('headnode', ['quorate', 'status'])).stdout;

    test("a join that fails with the site's own configuration is undone", async () => {
      await lab.must('headnode', ['tee', '/root/join.yml'], BROKEN_JOIN);
      const inputs = ['node=node004', 'even=true', 'join_config=/root/join.yml'].flatMap(one => ['-e', one]);
      const { said } = await runPlaybook(lab, ['add-member', ...inputs]);
      expect(said).toContain('kubeadm join failed on node004');
      expect(await votersAt(lab, 'node001')).toEqual(['node001']);
      expect(await lab.must('node004', ['find', '/etc/kubernetes', '-type', 'f'])).toBe('');
    });

    test('one control plane becomes three, and no token is left behind', async () => {
      const tokens = () => kubectl('node001', 'get', 'secrets', '--namespace=kube-system', '--output=name');
      const before = await tokens();
      await kubectl('node001', 'create', 'configmap', 'first');
      await whileWriting(lab, () => mustRun(lab, 'extend-to-three', '-e', 'nodes=node001,node002,node003'));
      expect(await votersAt(lab, 'node001')).toEqual(['node001', 'node002', 'node003']);
      expect(await configMaps('node003')).toContain('configmap/first');
      expect(await tokens()).toBe(before);
      await mustRun(lab, 'verify');
    });

    test('a node needs no inventory, and hosts in the group etcd are recognized', async () => {
      expect(await lab.must('node002', ['sh', '-c', 'quorate status || true'])).toContain('3 voters');
      await lab.must('node002', ['quorate', 'run', 'snapshot']);
      const refused = await lab.exec('headnode', [
        ...[
          'sh',
          '-c',
          'sed s/kube_control_plane/etcd/ /etc/ansible/hosts > etcd.ini; quorate run update-etcd -i etcd.ini --yes 2>&1',
        ],
      ]);
      expect(refused.stdout).toContain('kubeadm upgrade node');
    });

    test('a disk that is emptied after an upgrade founds no cluster, and the member is replaced', async () => {
      await lab.must('node003', ['kubeadm', 'upgrade', 'node']);
      const stop = `mv ${MANIFEST} /etc/kubernetes/etcd.yaml.stopped; while pgrep -x etcd; do sleep 0.2; done`;
      await lab.must('node003', ['sh', '-ec', `${stop}; rm -r /var/lib/etcd/member`]);
      expect((await runPlaybook(lab, ['start-member', '-e', 'node=node003'])).said).toContain(
        'would found a new cluster',
      );
      expect(await status()).toContain('quorate run replace-failed-member -e node=node003');
      await whileWriting(lab, () => mustRun(lab, 'replace-failed-member', '-e', 'node=node003'));
      expect(await configMaps('node003')).toContain('configmap/first');
    });

    test('a dead node is replaced by a new one', async () => {
      succeeded(await lab.lab('fault', 'power-off', 'node001'));
      await until('the others have a leader', async () => (await status()).includes('clients can read and write'));
      await mustRun(lab, 'replace-failed-member', '-e', 'node=node001', '-e', 'replacement=node004');
      expect(await votersAt(lab, 'node002')).toEqual(['node002', 'node003', 'node004']);
      expect(await configMaps('node004')).toContain('configmap/first');
    });

    test('two nodes are lost, and the cluster is restored on the third', async () => {
      await mustRun(lab, 'snapshot');
      const snapshot = await newestSnapshot(lab, 'node002');
      await kubectl('node002', 'create', 'configmap', 'later');
      for (const node of ['node003', 'node004']) succeeded(await lab.lab('fault', 'power-off', node));
      const inputs = ['nodes=node002', `snapshot=${snapshot}`, 'lost=node001,node003,node004'].flatMap(one => [
        '-e',
        one,
      ]);
      await mustRun(
        lab,
        'restore-cluster',
        ...inputs,
        '--allow',
        'newer-data,unseen,no-quorum,voters-down,quorum-lost',
      );
      expect(await votersAt(lab, 'node002')).toEqual(['node002']);
      const names = await configMaps('node002');
      expect([names.includes('configmap/first'), names.includes('configmap/later')]).toEqual([true, false]);
    });
  });
});
