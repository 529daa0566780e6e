// A recovery by hand on a real control plane, after which the old members return and are chosen.

import { expect, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import {
  configMapsAt,
  describeWithKubernetes,
  kubectlAt,
  statusOf,
  untilApiServerIsReady,
} from '../../../support/kubeadm-lab.ts';
import { succeeded } from '../../../support/lab.ts';
import { votersAt } from '../../../support/systemd-lab.ts';

const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
const OLD = ['node002', 'node003'];
const PATIENCE = { timeout: 300_000, interval: 3000 };
const MOST_STEPS = 8;

describeWithKubernetes('two histories under kubeadm', () => {
  const lab = withChain('e2e-kubeadm-split', '--platform', 'kubeadm', '--nodes', '3', '--members', '3');
  const sh = (host: string, script: string) => lab.must(host, ['bash', '--login', '-ec', script]);
  const fault = async (...words: string[]) => succeeded(await lab.lab('fault', ...words));
  const kinds = async () => (await statusOf(lab)).causes.map(({ kind }) => kind);
  const create = (node: string, name: string) =>
    expect.poll(() => kubectlAt(lab, node, 'create', 'configmap', name), PATIENCE).toContain('created');

  /** Types the playbooks that `status` advises for its errors, and returns their names. */
  async function followAdvice(): Promise<readonly string[]> {
    const typed: string[] = [];
    while (typed.length < MOST_STEPS) {
      await expect.poll(async () => (await kinds())[0] ?? '', PATIENCE).not.toMatch(/-starting$/);
      const { advice, causes } = await statusOf(lab);
      if (!advice.run || !causes.some(({ severity }) => severity === 'error')) break;
      await sh('headnode', `${advice.command} --yes`);
      typed.push(advice.run.playbook);
    }
    return typed;
  }

  test('a survivor that was behind is forced, and status leaves the choice when the others return', async () => {
    await statusOf(lab);
    await fault('cut', 'node001');
    await create('node002', 'only-old');
    for (const node of OLD) await fault('power-off', node);
    await fault('heal', 'node001');
    await sh('node001', `sed -i '/^    - etcd$/a\\    - --force-new-cluster' ${MANIFEST}`);
    await create('node001', 'forced');
    await sh('node001', `sed -i /force-new-cluster/d ${MANIFEST}; while pgrep -f '^etcd.*force-new'; do sleep 1; done`);
    await create('node001', 'only-new');
    for (const node of OLD) await fault('power-on', node);

    await expect.poll(kinds, PATIENCE).toContain('histories-differ');
    await sh('headnode', 'quorate run snapshot --yes');
    expect(new Set(await followAdvice())).toEqual(new Set(['snapshot-without-quorum']));
    expect((await statusOf(lab)).advice.reason).toContain('Each history is saved');
  });

  test('the forced member is stopped, saved with its last write on a host that stays, and replaced', async () => {
    await statusOf(lab, '--accept', 'node002');
    await create('node001', 'written-after-the-choice');
    const typed = await followAdvice();
    expect([typed[0], typed.at(-1)]).toEqual(['stop-old-members', 'replace-failed-member']);

    await untilApiServerIsReady(lab, 'node001');
    expect(await votersAt(lab, 'node001')).toHaveLength(3);
    expect(await configMapsAt(lab, 'node001')).toContain('only-old');
    const search = 'grep -rlas written-after-the-choice /var/backups/etcd/replaced || true';
    expect((await Promise.all(OLD.map(node => sh(node, search)))).join('')).toContain('etcd-node001-');
  });
});
