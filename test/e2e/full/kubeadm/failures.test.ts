// Failures of the kubelet, of containerd and of whole nodes on a real control plane, and the ways back from them.

import { expect, test, vi } from 'vitest';
import { nodesUpTo } from '../../../../src/stage/stage.ts';
import { withChain } from '../../../support/chain.ts';
import {
  configMapsAt,
  describeWithKubernetes,
  expectRefusal,
  kubectlAt,
  secretsAt,
  statusOf,
  untilApiServerIsReady,
  whileCreating,
} from '../../../support/kubeadm-lab.ts';
import { succeeded } from '../../../support/lab.ts';
import { commandsInManual } from '../../../support/manual.ts';
import { inputs, killRun, resumeNewest, runPlaybook, until } from '../../../support/runs.ts';
import { labStage } from '../../../support/stage/lab-stage.ts';
import { etcdctlAt, mustRun, votersAt } from '../../../support/systemd-lab.ts';

const NODES = nodesUpTo(3);
const PKI = '/etc/kubernetes/pki';
const FOLDER = '/var/backups/etcd';
const KUBELET = '/var/lib/kubelet/config.yaml';
const CONTAINERD = '/etc/containerd/config.toml';
const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
const BREAK_PLUGIN = `sed -i.good '/^.plugins.*runtimes.runc]/i [plugins."io.containerd.grpc.v1.cri".containerd]\\nsnapshotter = "zfs"' ${CONTAINERD}`;
const PATIENCE = { timeout: 180_000, interval: 2000 };

interface NodeFault {
  /** The scripts that cause and repair the fault on node003. */
  readonly cause: string;
  readonly cure: string;
  readonly says: string | RegExp;
  /** A playbook that must fail meanwhile, without restarting any member, and its reason. */
  readonly stops?: readonly [words: readonly string[], reason: string];
}

const NODE_FAULTS: Readonly<Record<string, NodeFault>> = {
  'a nested setting of the kubelet that differs': {
    cause: `cp ${KUBELET} /root/kept; printf 'kubeReserved:\\n  cpu: 100m\\n' >> ${KUBELET}`,
    cure: `cp /root/kept ${KUBELET}`,
    says: 'node003 has kubeReserved of the kubelet (cpu: 100m), unlike node001, node002',
  },
  'a full file system on which the kubelet would have to write a log': {
    cause: 'mount -t tmpfs -o nr_inodes=2 small /var/log/pods',
    cure: 'umount --lazy /var/log/pods',
    says: 'error: the kubelet on node003 can start no container, because /var/log/pods is full',
  },
  'a missing runc': {
    cause: 'mv /usr/local/bin/runc /root/',
    cure: 'mv /root/runc /usr/local/bin/',
    says: 'which starts and stops its container, is missing',
    stops: [['rolling-restart'], 'which starts and stops its container, is missing'],
  },
  'a kubelet that keeps failing': {
    cause: `mv ${KUBELET} /root/kept; systemctl restart kubelet`,
    cure: `mv /root/kept ${KUBELET}; systemctl restart kubelet`,
    says: 'systemd keeps starting kubelet',
  },
  'a kubelet that hangs': {
    cause: 'pkill -STOP -x kubelet; pkill -x etcd',
    cure: 'pkill -CONT -x kubelet',
    says: 'the kubelet does not answer its own health check',
  },
  'a containerd that runs without its plugin for the kubelet': {
    cause: `${BREAK_PLUGIN}; systemctl restart containerd kubelet`,
    cure: `mv ${CONTAINERD}.good ${CONTAINERD}; systemctl restart containerd kubelet`,
    says: /containerd.service logs: .*snapshotter.*zfs/,
  },
  'that plugin also if the kubelet has kept running': {
    cause: `${BREAK_PLUGIN}; systemctl restart containerd; pkill -x etcd`,
    cure: `mv ${CONTAINERD}.good ${CONTAINERD}; systemctl restart containerd`,
    says: /containerd reports .*snapshotter.*zfs/,
  },
  'a containerd that cannot finish with a container of etcd': {
    cause: 'mv /usr/local/bin/runc /root/; pkill -x etcd',
    cure: 'mv /root/runc /usr/local/bin/',
    says: /containerd reports .*runc/,
  },
  'a pod that the kubelet refuses': {
    cause: `sed -i 's/cpu: 100m/cpu: 100000m/' ${MANIFEST}`,
    cure: `sed -i 's/cpu: 100000m/cpu: 100m/' ${MANIFEST}`,
    says: /etcd on node003 failed .*: the kubelet refuses its pod/,
    stops: [['start-member', '-e', 'node=node003'], 'node003 cannot become healthy: the kubelet refuses its pod'],
  },
};

/** Returns the first command for this playbook that quorate has printed. */
const printedRun = (playbook: string, said: string): string =>
  new RegExp(`quorate run ${playbook} .*`).exec(said)?.[0] ?? expect.unreachable(`no ${playbook} in:\n${said}`);

describeWithKubernetes('failures under kubeadm', () => {
  const lab = withChain('e2e-kubeadm-failures', '--platform', 'kubeadm', '--nodes', '4', '--members', '3');
  const sh = (host: string, script: string) => lab.must(host, ['bash', '--login', '-ec', script]);
  async function status(): Promise<string> {
    const { stdout, stderr } = await lab.exec('headnode', ['quorate', 'status', '--details']);
    return stdout + stderr;
  }
  /** `--yes` stands for the answer to the confirmation prompt. */
  const confirm = (command: string) => sh('headnode', `${command} --yes`);

  test('a node needs no inventory, and hosts in the group etcd are recognized', async () => {
    expect(await sh('node002', 'quorate status')).toContain('3 voters');
    await sh('node002', 'quorate run snapshot');
    await sh('headnode', 'sed s/kube_control_plane/etcd/ /etc/ansible/hosts > /root/etcd.ini');
    expect((await runPlaybook(lab, ['update-etcd', '-i', '/root/etcd.ini'])).said).toContain('kubeadm upgrade node');
  });

  test('status gives the command that creates a certificate in whose place there is a directory', async () => {
    await sh('node003', `cd ${PKI}/etcd; rm peer.crt; mkdir peer.crt`);
    const [, command] = /^type next: (.*)$/m.exec(await status()) ?? [];
    await sh('headnode', command);
    expect(await sh('node003', `openssl x509 -noout -ext subjectAltName -in ${PKI}/etcd/peer.crt`)).toMatch(
      /DNS:node003.*10\.141\.0\.3/,
    );
    expect(await sh('headnode', 'quorate status')).not.toContain('certificate of etcd');
  });

  test.each(Object.entries(NODE_FAULTS))('status names %s', async (_, { cause, cure, says, stops }) => {
    await sh('node003', cause);
    try {
      await expect.poll(status, PATIENCE).toMatch(says);
      if (stops) await expectRefusal(lab, ...stops);
    } finally {
      await sh('node003', cure);
    }
    await vi.waitFor(async () => {
      const said = await status();
      expect(said).toContain('1 of 3 voters may fail');
      expect(said).not.toMatch(says);
    }, PATIENCE);
  });

  test('status gives the command that starts an API server which was left stopped', async () => {
    await sh('node002', 'cd /etc/kubernetes; mv manifests/kube-apiserver.yaml kube-apiserver.yaml.stopped');
    await expect.poll(status, PATIENCE).toContain('type next: quorate run start-api-servers');
    const kubelet = await sh('node002', 'pgrep -x kubelet');
    await mustRun(lab, 'start-api-servers');
    expect(await status()).not.toContain('start-api-servers');
    expect(await sh('node002', 'pgrep -x kubelet'), 'a working kubelet is left alone').toBe(kubelet);
  });

  // An API server that cannot read one of the pods answers the kubelet, but never gives it the list of pods.
  test('an API server is restarted although its kubelet still waits for the list of pods', async () => {
    const damaged = '/registry/pods/default/damaged';
    const succeeds = async (script: string) => (await lab.exec('node003', ['sh', '-c', script])).exitCode === 0;
    await etcdctlAt(lab, 'node001', 'put', damaged, 'garbage');
    await sh('node003', 'systemctl stop kubelet; pkill -KILL -x kube-apiserver; systemctl start kubelet');
    const asksForPods = 'journalctl --boot "_PID=$(pgrep -x kubelet)" | grep -q "Watching apiserver"';
    await until('the kubelet asks for the pods', () => succeeds(asksForPods), PATIENCE.timeout);
    const apiServer = (await sh('node003', 'pgrep -x kube-apiserver')).trim();

    const run = runPlaybook(lab, ['restart-api-server']);
    await until('the API server has stopped', () => succeeds(`! kill -0 ${apiServer}`), PATIENCE.timeout);
    await etcdctlAt(lab, 'node001', 'del', damaged);
    const { exitCode, said } = await run;
    expect(exitCode, said).toBe(0);
  });

  test('the settings of set-options and raise-quota survive kubeadm upgrade', async () => {
    await whileCreating(lab, NODES, async () => {
      await mustRun(lab, 'set-options', '-e', '{options: {snapshot-count: 5000}}');
      await mustRun(lab, 'raise-quota', '-e', 'gib=4');
    });
    await sh('node002', 'kubeadm upgrade node');
    const flags = ['--snapshot-count=5000', '--quota-backend-bytes=4294967296'];
    for (const node of NODES)
      expect((await sh(node, 'pgrep -ax etcd')).split(' ')).toEqual(expect.arrayContaining(flags));
  });

  test('the schedule takes snapshots that can be restored, also while a member is down', async () => {
    await sh('headnode', await commandsInManual('backups', 'every=12'));
    const { snapshotSchedule: schedule } = await statusOf(lab);
    expect(schedule).toMatchObject({ keep: 14, isActive: true, missingOn: [] });
    const counts = () => Promise.all(NODES.map(async node => Number(await sh(node, `ls ${FOLDER}/*.history | wc -l`))));
    const [first = 0, second = 0, third = 0] = await counts();
    await (await labStage(lab)).stop('node002');
    for (const node of ['node001', 'node003']) await sh(node, `systemctl start ${schedule?.unit}`);
    expect(await counts()).toEqual([first + 1, second, third + 1]);
    expect(await sh('headnode', 'quorate run test-restore')).toMatch(/can be restored.*configmaps \d+/s);
    await confirm(await commandsInManual('lost-quorum', 'start-member'));
    await untilApiServerIsReady(lab, 'node002');
  });

  test('status advises the replacement of a reinstalled node', async () => {
    for (const fault of ['wipe', 'power-on']) succeeded(await lab.lab('fault', fault, 'node003'));
    await expect.poll(status, PATIENCE).toContain('type next: quorate run replace-failed-member -e node=node003');
  });

  test('a dead node is replaced by a new one, although the run is killed during the join', async () => {
    const before = await secretsAt(lab, 'node001');
    expect(before).toContain('kubeadm-certs');
    succeeded(await lab.lab('fault', 'power-off', 'node003'));
    await whileCreating(lab, ['node001', 'node002', 'node004'], async () => {
      const run = runPlaybook(lab, ['replace-failed-member', ...inputs('node=node003', 'replacement=node004')]);
      const isJoining = async () =>
        (await lab.exec('node004', ['pgrep', '-f', '^kubeadm join --config'])).exitCode === 0;
      await until('kubeadm joins', isJoining, 300_000);
      await killRun(lab);
      await run;
      expect(await secretsAt(lab, 'node001')).not.toBe(before);
      await resumeNewest(lab);
    });
    expect(await secretsAt(lab, 'node001')).toBe(before);
  });

  test('a member migrates to the reinstalled node', async () => {
    await kubectlAt(lab, 'node001', 'delete', 'node', 'node003', '--ignore-not-found');
    succeeded(await lab.lab('fault', 'power-on', 'node003'));
    await whileCreating(lab, NODES, () => mustRun(lab, 'migrate-member', ...inputs('from=node004', 'to=node003')));
    expect((await lab.exec('node004', ['pgrep', '-x', 'etcd'])).stdout).toBe('');
  });

  // After a reboot without a quorum, the kubelet ignores the removal of a manifest until it reaches an API server.
  test('only one node survives a power cut, and the runbook restores the cluster there with all objects', async () => {
    const before = await configMapsAt(lab, 'node001');
    for (const node of NODES.toReversed()) succeeded(await lab.lab('fault', 'power-off', node));
    succeeded(await lab.lab('fault', 'power-on', 'node001'));
    await until('etcd runs again', async () => (await lab.exec('node001', ['pgrep', '-x', 'etcd'])).exitCode === 0);
    await expect.poll(status, PATIENCE).toMatch(/^it is unknown whether .*: node002, node003 can't be asked/);

    const saved = await confirm(printedRun('snapshot-without-quorum', await status()));
    await confirm(printedRun('restore-cluster', saved));
    expect(await votersAt(lab, 'node001')).toEqual(['node001']);
    expect(await configMapsAt(lab, 'node001')).toEqual(before);
  });
});
