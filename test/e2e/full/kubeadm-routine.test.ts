// The routine changes on a real control plane of kubeadm, each with a mistake on purpose, while a client creates objects.
import { expect, test } from 'vitest';
import { nodesUpTo } from '../../../src/stage/stage.ts';
import { describeWithKubernetes, kubectlAt, whileCreating } from '../../support/kubeadm-lab.ts';
import { withLab } from '../../support/lab.ts';
import { runPlaybook } from '../../support/runs.ts';
import { etcdctlAt, mustRun } from '../../support/systemd-lab.ts';

const NODES = nodesUpTo(3);
const PKI = '/etc/kubernetes/pki';
const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
/** Puts a small file system in the place of the data directory. The member's files stay visible in it. */
const MOUNT_SMALL_DISK = `cd /var/lib/etcd; mount -t tmpfs -o size=12m,mode=700 small /var/lib/etcd
mkdir /var/lib/etcd/member; mount --no-canonicalize --bind member /var/lib/etcd/member`;

describeWithKubernetes('routine changes under kubeadm', () => {
  const lab = withLab('e2e-kubeadm-routine', '--platform', 'kubeadm', '--nodes', '3', '--members', '3');
  const sh = (host: string, script: string) => lab.must(host, ['sh', '-ec', script]);
  const onAll = (script: string) => Promise.all(NODES.map(node => sh(node, script)));
  const run = (...words: string[]) => whileCreating(lab, NODES, () => mustRun(lab, ...words));
  const options = (text: string) => ['set-options', '-e', `{options: {${text}}}`];

  async function expectRefusal(words: readonly string[], reason: string | RegExp): Promise<void> {
    const before = await onAll('pgrep -x etcd');
    const { exitCode, said } = await runPlaybook(lab, words);
    expect(said).toMatch(reason);
    expect(exitCode).not.toBe(0);
    expect(await onAll('pgrep -x etcd')).toEqual(before);
  }

  /** The output of the script must differ on every node afterwards. */
  async function expectChange(script: string, work: () => Promise<unknown>): Promise<void> {
    const before = await onAll(script);
    await work();
    expect((await onAll(script)).filter((output, i) => output === before[i])).toEqual([]);
  }

  test('renew-certificate renews the expired ones of a member and of its clients', async () => {
    const names = ['etcd/server', 'etcd/peer', 'etcd/healthcheck-client', 'apiserver-etcd-client'];
    const expire = `cd ${PKI}; for name in ${names.join(' ')}; do
openssl x509 -x509toreq -copy_extensions copy -in $name.crt -signkey $name.key |
openssl x509 -req -copy_extensions copy -CA etcd/ca.crt -CAkey etcd/ca.key -days -1 -out expired
mv expired $name.crt; done`;
    await sh('node002', expire);
    await expectRefusal(['renew-certificate', '-e', 'node=node02'], 'node02');
    await run('renew-certificate');
    const lasts = `openssl x509 -checkend ${300 * 86_400}`;
    for (const name of names) await sh('node002', `${lasts} -in ${PKI}/${name}.crt`);
    await sh('headnode', `openssl s_client -connect 10.141.0.2:2379 </dev/null | ${lasts}`);
  });

  test('status gives the command that creates a certificate in whose place there is a directory', async () => {
    await sh('node003', `cd ${PKI}/etcd; rm peer.crt; mkdir peer.crt`);
    const [, command] = /^type next: (.*)$/m.exec(await sh('headnode', 'quorate status || true')) ?? [];
    await sh('headnode', command);
    expect(await sh('node003', `openssl x509 -noout -ext subjectAltName -in ${PKI}/etcd/peer.crt`)).toMatch(
      /DNS:node003.*10\.141\.0\.3/,
    );
    expect(await sh('headnode', 'quorate status')).not.toContain('certificate of etcd');
  });

  test('rolling-restart restarts every member, but not while a kubelet is stopped', async () => {
    await sh('node003', 'systemctl stop kubelet');
    await expectRefusal(['rolling-restart'], 'the kubelet does not run on node003');
    await sh('node003', 'systemctl start kubelet');
    await expectChange('pgrep -x etcd', () => run('rolling-restart'));
  });

  test('no member is restarted while runc is missing, and status names a kubelet that keeps failing', async () => {
    const status = () => sh('headnode', 'quorate status || true');
    await sh('node003', 'mv /usr/local/bin/runc /root/');
    expect(await status()).toContain('which starts and stops its container, is missing');
    await expectRefusal(['rolling-restart'], 'which starts and stops its container, is missing');
    await sh('node003', 'mv /root/runc /usr/local/bin/');

    await sh('node003', 'mv /var/lib/kubelet/config.yaml /root/; systemctl restart kubelet');
    await expect.poll(status, { timeout: 60_000 }).toContain('systemd keeps starting kubelet');
    await sh('node003', 'mv /root/config.yaml /var/lib/kubelet/');
    await expect.poll(status, { timeout: 60_000 }).not.toContain('kubelet');
    expect(await sh('headnode', 'quorate status')).toContain('1 of 3 voters may fail');
  });

  test('status names a kubelet that hangs, and an API server that was left stopped', async () => {
    const status = () => sh('headnode', 'quorate status || true');
    await sh('node003', 'pkill -STOP -x kubelet; pkill -x etcd');
    await expect.poll(status, { timeout: 60_000 }).toContain('the kubelet does not answer its own health check');
    await sh('node003', 'pkill -CONT -x kubelet');

    await sh('node002', 'cd /etc/kubernetes; mv manifests/kube-apiserver.yaml kube-apiserver.yaml.stopped');
    await expect
      .poll(status, { timeout: 180_000, interval: 5000 })
      .toContain('type next: quorate run start-api-servers');
    await mustRun(lab, 'start-api-servers');
    expect(await status()).not.toContain('start-api-servers');
  });

  test('status quotes containerd if that runs without its plugin for the kubelet', async () => {
    const status = () => sh('headnode', 'quorate status || true');
    const config = '/etc/containerd/config.toml';
    const restart = 'systemctl restart containerd kubelet';
    const table = '[plugins."io.containerd.grpc.v1.cri".containerd]\\nsnapshotter = "zfs"';
    await sh('node003', `sed -i.good '/^.plugins.*runtimes.runc]/i ${table}' ${config}; ${restart}`);
    await expect.poll(status, { timeout: 60_000 }).toMatch(/containerd.service logs: .*snapshotter.*zfs/);
    await sh('node003', `mv ${config}.good ${config}; ${restart}`);
    await expect.poll(status, { timeout: 60_000 }).not.toContain('kubelet');
  });

  test('status quotes containerd if that cannot finish with a container of etcd', async () => {
    const status = () => sh('headnode', 'quorate status || true');
    const pid = await sh('node003', 'pgrep -x etcd');
    await sh('node003', `mv /usr/local/bin/runc /root/runc; kill ${pid.trim()}`);
    await expect.poll(status, { timeout: 60_000 }).toMatch(/containerd reports .*runc/);
    await sh('node003', 'mv /root/runc /usr/local/bin/runc');
    await expect.poll(status, { timeout: 180_000, interval: 5000 }).toContain('1 of 3 voters may fail');
  });

  test('status quotes that plugin also if the kubelet has kept running', async () => {
    const status = () => sh('headnode', 'quorate status || true');
    const config = '/etc/containerd/config.toml';
    const table = '[plugins."io.containerd.grpc.v1.cri".containerd]\\nsnapshotter = "zfs"';
    await sh('node003', `sed -i.good '/^.plugins.*runtimes.runc]/i ${table}' ${config}; systemctl restart containerd`);
    await sh('node003', 'kill $(pgrep -x etcd)');
    await expect.poll(status, { timeout: 60_000 }).toMatch(/containerd reports .*snapshotter.*zfs/);
    await sh('node003', `mv ${config}.good ${config}; systemctl restart containerd`);
    await expect.poll(status, { timeout: 180_000, interval: 5000 }).toContain('1 of 3 voters may fail');
  });

  test('status compares the nested settings of the kubelets', async () => {
    const config = '/var/lib/kubelet/config.yaml';
    await sh('node003', `cp ${config} /root/config; printf 'kubeReserved:\\n  cpu: 100m\\n' >> ${config}`);
    const said = await sh('headnode', 'quorate status || true');
    await sh('node003', `cp /root/config ${config}`);
    expect(said).toContain('node003 has kubeReserved of the kubelet (cpu: 100m), unlike node001, node002');
  });

  test('status names a full file system on which the kubelet would have to write a log', async () => {
    await sh('node003', 'mount -t tmpfs -o nr_inodes=2 small /var/log/pods');
    const said = await sh('headnode', 'quorate status || true');
    await sh('node003', 'umount --lazy /var/log/pods');
    expect(said).toContain('error: the kubelet on node003 can start no container, because /var/log/pods is full');
    expect(await sh('headnode', 'quorate status')).not.toContain('is full');
  });

  test('status names a pod that the kubelet refuses, and start-member does not wait for it', async () => {
    const status = () => sh('headnode', 'quorate status || true');
    const request = (pod: string, from: string, to: string) =>
      sh('node003', `sed -i 's/cpu: ${from}/cpu: ${to}/' /etc/kubernetes/manifests/${pod}.yaml`);
    const soon = { timeout: 120_000, interval: 3000 };
    await request('kube-apiserver', '250m', '250000m');
    await expect.poll(status, soon).toContain('on node003 does not run, because the kubelet refuses its pod');
    await request('kube-apiserver', '250000m', '250m');

    await request('etcd', '100m', '100000m');
    await expect.poll(status, soon).toMatch(/etcd on node003 failed .*: the kubelet refuses its pod/);
    const { said } = await runPlaybook(lab, ['start-member', '-e', 'node=node003']);
    expect(said).toContain('node003 cannot become healthy: the kubelet refuses its pod');
    await request('etcd', '100000m', '100m');
    await mustRun(lab, 'start-member', '-e', 'node=node003');
    await expect.poll(status, soon).toContain('1 of 3 voters may fail');
  });

  test('set-options refuses a wrong option, or takes it back', async () => {
    await expectRefusal(options('snapshot-cuont: 5'), 'did you mean snapshot-count?');
    await expectRefusal(options('log-level: loud'), 'would not start with these options');
    await expectRefusal(options('listen-metrics-urls: "http://127.0.0.1:2379"'), 'need the same port');
    const before = await onAll(`grep -e ' --' ${MANIFEST}`);
    await whileCreating(lab, NODES, async () => {
      // sshd has this port, which only the restart shows.
      const { events } = await runPlaybook(lab, options('listen-metrics-urls: "http://127.0.0.1:22"'));
      expect(events.at(-1)).toMatchObject({ outcome: 'failed', undo: { done: [expect.any(String)], left: [] } });
    });
    expect(await onAll(`grep -e ' --' ${MANIFEST}`)).toEqual(before);
  });

  test('the settings of set-options and raise-quota survive kubeadm upgrade', async () => {
    await run(...options('snapshot-count: 5000'));
    await run('raise-quota', '-e', 'gib=4');
    await expectRefusal(['raise-quota', '-e', 'gib=3'], 'the quota is already at least 3 GiB');
    await sh('node002', 'kubeadm upgrade node');
    for (const command of await onAll('pgrep -ax etcd'))
      expect(command.split(' ')).toEqual(
        expect.arrayContaining(['--snapshot-count=5000', '--quota-backend-bytes=4294967296']),
      );
  }, 1_200_000);

  test('defragment frees space, but not on a disk that lacks room', async () => {
    const sizes = async (): Promise<number[]> => {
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
    await expectRefusal(['defragment'], '/var/lib/etcd on node003 has 12 MiB free');
    await sh('node003', 'umount --lazy /var/lib/etcd');
    await run('defragment');
    expect(Math.max(...(await sizes()))).toBeLessThan(10e6);
  });

  test('rotate-authority: kubectl works throughout, and an old certificate is rejected in the end', async () => {
    // This is a client that quorate cannot see.
    await sh('headnode', `cp -rT ${PKI}/etcd /root/old`);
    const old = ['--cert=/root/old/healthcheck-client.crt', '--key=/root/old/healthcheck-client.key'];
    const read = (node: string) => etcdctlAt(lab, node, ...old, 'get', 'nothing');
    await expectRefusal(['rotate-authority', '-e', 'drop_old=true'], 'there is no old one to drop');
    await whileCreating(lab, NODES, async () => {
      await mustRun(lab, 'rotate-authority');
      await Promise.all(NODES.map(read));
      await mustRun(lab, 'rotate-authority', '-e', 'drop_old=true');
      await Promise.all(NODES.map(node => expect(read(node)).rejects.toThrow()));
    });
    // kubeadm must be able to sign with the new key on every node.
    await onAll(`kubeadm certs renew etcd-peer; cd ${PKI}/etcd; openssl verify -CAfile ca.crt peer.crt`);
  }, 1_200_000);

  test('rolling-restart patches and reboots every node, but not if a kubelet would stay down', async () => {
    const words = ['rolling-restart', '-e', 'reboot=true', '-e', 'tasks=/root/patch.yml'];
    await lab.must('headnode', ['tee', '/root/patch.yml'], '- copy: { dest: /root/patched, content: "{{ node }}" }\n');
    await sh('node003', 'systemctl disable kubelet');
    await expectRefusal(words, 'systemctl enable kubelet');
    await sh('node003', 'systemctl enable kubelet');
    await expectChange('cat /proc/sys/kernel/random/boot_id', () => run(...words));
    expect(await onAll('cat /root/patched')).toEqual(NODES);
  });
});
