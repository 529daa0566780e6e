// The second stack: Kubernetes 1.30, with kubeadm's older format, and containerd 2. A user runs quorate through a sudo
// that leaves /usr/local/bin out of the PATH, as RHEL's does. The tests build on each other.
import { beforeAll, expect, test } from 'vitest';
import { configMapsAt, describeWithKubernetes, kubectlAt, untilApiServerIsReady } from '../../support/kubeadm-lab.ts';
import { succeeded, withLab } from '../../support/lab.ts';
import { until } from '../../support/runs.ts';
import { newestSnapshot, votersAt } from '../../support/systemd-lab.ts';

const NODES = ['node001', 'node002', 'node003'];
const AS_ON_RHEL = `echo 'Defaults secure_path=/sbin:/bin:/usr/sbin:/usr/bin' > /etc/sudoers.d/path
rm /root/.ssh/authorized_keys`;

describeWithKubernetes('Kubernetes 1.30 with containerd 2, through sudo', () => {
  const lab = withLab('e2e-kubeadm-older', '--platform', 'kubeadm', '--kubernetes', '1.30', '--nodes', '3');
  const asUser = (commands: string) => lab.exec('headnode', ['su', '--login', 'admin', '--command', commands]);
  const run = async (words: string) => succeeded(await asUser(`quorate run ${words} -i hosts --yes`));

  beforeAll(async () => {
    for (const node of NODES) await lab.must(node, ['sh', '-ec', AS_ON_RHEL]);
    succeeded(await asUser("{ cat /etc/ansible/hosts; printf '[all:vars]\\nansible_become=true\\n'; } > hosts"));
  });

  test('one control plane becomes three', async () => {
    expect(await kubectlAt(lab, 'node001', 'get', 'nodes', '--output=wide')).toMatch(/v1\.30\..*containerd:\/\/2\./);
    await kubectlAt(lab, 'node001', 'create', 'configmap', 'kept');
    await run('extend-to-three -e nodes=node001,node002,node003 -e stable_for=1');
    expect(await votersAt(lab, 'node003')).toEqual(NODES);
    expect(await configMapsAt(lab, 'node003')).toContain('kept');
  });

  test('a reinstalled node is replaced as status advises', async () => {
    succeeded(await lab.lab('fault', 'wipe', 'node002'));
    succeeded(await lab.lab('fault', 'power-on', 'node002'));
    await until(
      'node002 is up',
      async () => (await asUser('ssh node002 systemctl is-active containerd')).exitCode === 0,
      300_000,
    );
    const { advice } = JSON.parse((await asUser('quorate status --json -i hosts')).stdout);
    expect(advice.command).toBe('quorate run replace-failed-member -i hosts -e node=node002');
    await kubectlAt(lab, 'node001', 'delete', 'node', 'node002');
    await run('replace-failed-member -e node=node002 -e stable_for=1');
    expect(await votersAt(lab, 'node002')).toEqual(NODES);
    expect(await configMapsAt(lab, 'node002')).toContain('kept');
  });

  test('a snapshot is restored while all members are stopped, with the programs of their image', async () => {
    await run('snapshot');
    await kubectlAt(lab, 'node001', 'create', 'configmap', 'later');
    const stop =
      'mv /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/etcd.yaml.stopped; while pgrep -x etcd; do sleep 0.2; done';
    await Promise.all(NODES.map(node => lab.must(node, ['sh', '-ec', stop])));
    const snapshots = await Promise.all(NODES.map(node => newestSnapshot(lab, node)));
    const newest = snapshots.toSorted((a, b) => Number(a.slice(-14)) - Number(b.slice(-14))).at(-1);
    await run(
      `restore-cluster -e nodes=${NODES} -e snapshot=${newest} -e stable_for=1 --allow newer-data,quorum-lost,unseen`,
    );
    for (const node of NODES) {
      await untilApiServerIsReady(lab, node);
      const names = await configMapsAt(lab, node);
      expect([names.includes('kept'), names.includes('later')]).toEqual([true, false]);
      // containerd must not keep the mounts with which quorate has searched the image.
      expect(await lab.must(node, ['ctr', '-n', 'k8s.io', 'snapshots', 'ls'])).not.toContain('/tmp/');
    }
  });
});
