// The main job on a real control plane of kubeadm, judged by kubectl and plain etcdctl.

import { expect, test } from 'vitest';
import { describeWithKubernetes, secretsAt, whileCreating } from '../support/kubeadm-lab.ts';
import { withLab } from '../support/lab.ts';
import { inputs } from '../support/runs.ts';
import { mustRun } from '../support/systemd-lab.ts';

const NODES = ['node001', 'node002', 'node003'];

describeWithKubernetes('etcd under kubeadm', () => {
  const lab = withLab('e2e-kubeadm', '--platform', 'kubeadm', '--nodes', '3', '--members', '1');

  test('one control plane becomes three, and no token is left behind', async () => {
    const before = await secretsAt(lab, 'node001');
    await whileCreating(lab, NODES, () => mustRun(lab, 'extend-to-three', ...inputs(`nodes=${NODES}`)));
    expect(await secretsAt(lab, 'node001')).toBe(before);
  });
});
