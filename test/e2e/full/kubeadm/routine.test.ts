// The routine changes on the second stack: Kubernetes 1.30, with kubeadm's older format, and containerd 2. quorate logs in as
// a user, whose sudo leaves /usr/local/bin out of the PATH, as RHEL's does. A client creates objects meanwhile.

import { beforeAll, expect, test } from 'vitest';
import { nodesUpTo } from '../../../../src/stage/stage.ts';
import { withChain } from '../../../support/chain.ts';
import {
  configMapsAt,
  describeWithKubernetes,
  expectRefusal,
  kubectlAt,
  untilApiServerIsReady,
  whileCreating,
} from '../../../support/kubeadm-lab.ts';
import { inputs, runPlaybook } from '../../../support/runs.ts';
import { etcdctlAt, mustRun, newestSnapshot, votersAt } from '../../../support/systemd-lab.ts';

const NODES = nodesUpTo(3);
const PKI = '/etc/kubernetes/pki';
const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
const AS_ON_RHEL = `echo 'Defaults secure_path=/sbin:/bin:/usr/sbin:/usr/bin' > /etc/sudoers.d/path
cat /root/.ssh/authorized_keys >> ~admin/.ssh/authorized_keys`;
/** Puts a small file system in the place of the data directory. The member's files stay visible in it. */
const MOUNT_SMALL_DISK = `cd /var/lib/etcd; mount -t tmpfs -o size=12m,mode=700 small /var/lib/etcd
mkdir /var/lib/etcd/member; mount --no-canonicalize --bind member /var/lib/etcd/member`;

describeWithKubernetes('Kubernetes 1.30 with containerd 2, through sudo', () => {
  const lab = withChain('e2e-kubeadm-routine', '--platform', 'kubeadm', '--kubernetes', '1.30', '--nodes', '3');
  const sh = (host: string, script: string) => lab.must(host, ['sh', '-ec', script]);
  const onAll = (script: string) => Promise.all(NODES.map(node => sh(node, script)));
  const run = (...words: string[]) => whileCreating(lab, NODES, () => mustRun(lab, ...words));
  const options = (text: string) => ['set-options', '-e', `{options: {${text}}}`];

  beforeAll(async () => {
    await onAll(AS_ON_RHEL);
    await sh(
      'headnode',
      "printf '[kube_control_plane:vars]\\nansible_user=admin\\nansible_become=true\\n' >> /etc/ansible/hosts",
    );
  });

  test('one control plane becomes three', async () => {
    expect(await kubectlAt(lab, 'node001', 'get', 'nodes', '--output=wide')).toMatch(/v1\.30\..*containerd:\/\/2\./);
    await kubectlAt(lab, 'node001', 'create', 'configmap', 'kept');
    await mustRun(lab, 'extend-to-three', '-e', `nodes=${NODES}`);
    expect(await votersAt(lab, 'node003')).toEqual(NODES);
    expect(await configMapsAt(lab, 'node003')).toContain('kept');
  });

  test('renew-certificate renews the expired certificates of a member and of its clients', async () => {
    const names = ['etcd/server', 'etcd/peer', 'etcd/healthcheck-client', 'apiserver-etcd-client'];
    const expire = `cd ${PKI}; for name in ${names.join(' ')}; do
openssl x509 -x509toreq -copy_extensions copy -in $name.crt -signkey $name.key |
openssl x509 -req -copy_extensions copy -CA etcd/ca.crt -CAkey etcd/ca.key -days -1 -out expired
mv expired $name.crt; done`;
    await sh('node002', expire);
    await run('renew-certificate');
    const lasts = `openssl x509 -checkend ${300 * 86_400}`;
    for (const name of names) await sh('node002', `${lasts} -in ${PKI}/${name}.crt`);
    await sh('headnode', `openssl s_client -connect 10.141.0.2:2379 </dev/null | ${lasts}`);
  });

  test('set-options refuses a wrong option, or takes it back', async () => {
    await expectRefusal(lab, options('log-level: loud'), 'would not start with these options');
    const before = await onAll(`grep -e ' --' ${MANIFEST}`);
    await whileCreating(lab, NODES, async () => {
      // sshd already uses this port, which only shows when etcd restarts.
      const { events } = await runPlaybook(lab, options('listen-metrics-urls: "http://127.0.0.1:22"'));
      expect(events.at(-1)).toMatchObject({ outcome: 'failed', undo: { done: [expect.any(String)], left: [] } });
    });
    expect(await onAll(`grep -e ' --' ${MANIFEST}`)).toEqual(before);
  });

  test('compact and defragment free space, but not on a disk that lacks room', async () => {
    const sizes = async () => {
      const json = await etcdctlAt(lab, 'node001', 'endpoint', 'status', '--cluster', '--write-out=json');
      return JSON.parse(json).map(({ Status }: { Status: { dbSize: number } }) => Status.dbSize);
    };
    await sh('headnode', 'head -c 1000000 /dev/urandom > /root/large');
    for (let i = 0; i < 20; i += 1)
      await kubectlAt(lab, 'node001', 'create', 'secret', 'generic', `large-${i}`, '--from-file=/root/large');
    await kubectlAt(lab, 'node001', 'delete', 'secrets', '--all');
    await mustRun(lab, 'compact');
    expect(Math.min(...(await sizes()))).toBeGreaterThan(20e6);
    await sh('node003', MOUNT_SMALL_DISK);
    await expectRefusal(lab, ['defragment'], '/var/lib/etcd on node003 has 12 MiB free');
    await sh('node003', 'umount --lazy /var/lib/etcd');
    await run('defragment');
    expect(Math.max(...(await sizes()))).toBeLessThan(10e6);
  });

  test('rotate-authority: kubectl works throughout, and an old certificate is rejected in the end', async () => {
    // This is a client that quorate cannot see.
    await sh('headnode', `cp -rT ${PKI}/etcd /root/old`);
    const old = ['--cert=/root/old/healthcheck-client.crt', '--key=/root/old/healthcheck-client.key'];
    const read = (node: string) => etcdctlAt(lab, node, ...old, 'get', 'nothing');
    await whileCreating(lab, NODES, async () => {
      await mustRun(lab, 'rotate-authority');
      await Promise.all(NODES.map(read));
      await mustRun(lab, 'rotate-authority', '-e', 'drop_old=true');
      await Promise.all(NODES.map(node => expect(read(node)).rejects.toThrow()));
    });
    // kubeadm must be able to sign with the new key on every node.
    await onAll(`kubeadm certs renew etcd-peer; cd ${PKI}/etcd; openssl verify -CAfile ca.crt peer.crt`);
  }, 1_200_000);

  test('rolling-restart patches and reboots a node, but not if its kubelet would stay down', async () => {
    const words = ['rolling-restart', ...inputs('nodes=node003', 'reboot=true', 'tasks=/root/patch.yml')];
    await lab.must('headnode', ['tee', '/root/patch.yml'], '- copy: { dest: /root/patched, content: "{{ node }}" }\n');
    await sh('node003', 'systemctl disable kubelet');
    await expectRefusal(lab, words, 'systemctl enable kubelet');
    await sh('node003', 'systemctl enable kubelet');
    const boot = () => sh('node003', 'cat /proc/sys/kernel/random/boot_id');
    const before = await boot();
    await run(...words);
    expect(await boot()).not.toBe(before);
    expect(await sh('node003', 'cat /root/patched')).toBe('node003');
  });

  test('a snapshot is restored while all members are stopped, with the programs of their image', async () => {
    await mustRun(lab, 'snapshot');
    await kubectlAt(lab, 'node001', 'create', 'configmap', 'later');
    const stop =
      'mv /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/etcd.yaml.stopped; while pgrep -x etcd; do sleep 0.2; done';
    await Promise.all(NODES.map(node => lab.must(node, ['sh', '-ec', stop])));
    const snapshots = await Promise.all(NODES.map(node => newestSnapshot(lab, node)));
    const newest = snapshots.toSorted((a, b) => Number(a.slice(-14)) - Number(b.slice(-14))).at(-1);
    await mustRun(
      lab,
      'restore-cluster',
      ...inputs(`nodes=${NODES}`, `snapshot=${newest}`),
      '--allow=newer-data,quorum-lost,unseen',
    );
    for (const node of NODES) {
      await untilApiServerIsReady(lab, node);
      const names = await configMapsAt(lab, node);
      expect([names.includes('kept'), names.includes('later')]).toEqual([true, false]);
      // containerd must not keep the mounts with which quorate has searched the image.
      expect(await lab.must(node, ['ctr', '-n', 'k8s.io', 'snapshots', 'ls'])).not.toContain('/tmp/');
    }
  });

  test('a healthy member is removed, and its etcd no longer runs', async () => {
    await whileCreating(lab, ['node001', 'node002'], () => mustRun(lab, 'remove-member', '-e', 'node=node003'));
    expect((await lab.exec('node003', ['pgrep', '-x', 'etcd'])).stdout).toBe('');
  });
});
