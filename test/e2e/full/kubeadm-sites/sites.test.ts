// A real control plane that differs from the stock one as those of real sites do, judged by kubectl and plain etcdctl.

import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { KUBELET_CONFIGURATION } from '../../../../src/lab/kubeadm/host-files.ts';
import { stackOf } from '../../../../src/lab/kubeadm/layout.ts';
import { withChain } from '../../../support/chain.ts';
import {
  describeWithKubernetes,
  kubectlAt,
  runScript,
  statusOf,
  untilApiServerIsReady,
} from '../../../support/kubeadm-lab.ts';
import { succeeded } from '../../../support/lab.ts';
import { addressOf, inputs, runPlaybook, until } from '../../../support/runs.ts';
import { etcdctlAt, mustRun, newestSnapshot, votersAt } from '../../../support/systemd-lab.ts';

const MANIFESTS = '/etc/kubernetes/manifests';
const API_SERVER = `${MANIFESTS}/kube-apiserver.yaml`;
const PKI = '/etc/kubernetes/pki';
const STOP_ETCD = `mv ${MANIFESTS}/etcd.yaml /etc/kubernetes/etcd.yaml.stopped; while pgrep -f '^etcd --'; do sleep 0.2; done`;
const SLOW_MS = 300_000;

const KEYS = '/etc/kubernetes/keys';
const ENCRYPTION = {
  apiVersion: 'apiserver.config.k8s.io/v1',
  kind: 'EncryptionConfiguration',
  resources: [
    {
      resources: ['secrets'],
      providers: [{ aescbc: { keys: [{ name: 'first', secret: btoa('k'.repeat(32)) }] } }, { identity: {} }],
    },
  ],
};

const BROKEN_JOIN = `kind: JoinConfiguration
nodeRegistration: { kubeletExtraArgs: [{ name: no-such-flag, value: "1" }] }
timeouts: { kubeletHealthCheck: 10s, etcdAPICall: 10s }
`;

describeWithKubernetes('kubeadm as sites run it', () => {
  const lab = withChain('e2e-kubeadm-sites', '--platform', 'kubeadm', '--nodes', '4', '--members', '1');
  const sh = (host: string, script: string) => lab.must(host, ['sh', '-ec', script]);
  const succeeds = async (host: string, script: string) => (await lab.exec(host, ['sh', '-ec', script])).exitCode === 0;
  const write = (host: string, path: string, text: string) =>
    lab.must(host, ['sh', '-ec', 'mkdir -p "$(dirname "$0")"; cat > "$0"', path], text);
  const kindsFound = async () => (await statusOf(lab)).causes.map(({ kind }) => kind);
  const restore = (nodes: readonly string[], snapshot: string) => [
    'restore-cluster',
    ...inputs(`nodes=${nodes}`, `snapshot=${snapshot}`, 'despite_quorum=true'),
    '--allow=quorum-lost,newer-data',
  ];

  test("an application's etcd is not taken for the member, and its etcdctl is never run", async () => {
    await mustRun(lab, 'schedule-snapshots');
    await write('node001', '/opt/app/etcdctl', '#!/bin/sh\ntouch /root/was-run\n');
    await sh(
      'node001',
      'chmod +x /opt/app/etcdctl; cp /usr/bin/sleep /opt/app/etcd; systemd-run --unit=app unshare --net --mount /opt/app/etcd 1h',
    );
    const application = await sh('node001', 'systemctl show --value --property=MainPID app');
    // The member is now younger than the application, and the layer that the schedule has recorded is gone.
    await mustRun(lab, 'rolling-restart', '--allow=quorum-lost');
    await sh(
      'node001',
      "sed -i 's|/snapshots/|/removed/|' /usr/local/sbin/etcd-snapshot-*.env; rm /var/backups/etcd/etcd-*",
    );
    await sh('node001', 'systemctl start etcd-snapshot-etcd; ls /var/backups/etcd/etcd-*; test ! -e /root/was-run');
    expect(await sh('node001', 'systemctl show --value --property=MainPID app; systemctl stop app')).toBe(application);
  });

  test("a copy of the API server's manifest is reported, and keeps a restore from beginning", async () => {
    await sh('node001', `cp ${API_SERVER} ${API_SERVER}.bak`);
    expect(await kindsFound()).toContain('manifest-copied');
    const { said, changes } = await runPlaybook(lab, restore(['node001'], await newestSnapshot(lab, 'node001')));
    await sh('node001', `rm ${API_SERVER}.bak`);
    expect([said, changes]).toEqual([expect.stringContaining('kube-apiserver.yaml.bak'), []]);
  });

  test('without ctr, status warns in advance, and a stopped member is started', async () => {
    expect(await kindsFound()).not.toContain('restore-tool-missing');
    await sh('node001', 'mv /usr/local/bin/ctr /root');
    expect(await kindsFound()).toContain('restore-tool-missing');
    await sh('node001', STOP_ETCD);
    expect((await statusOf(lab)).advice.command).toContain('start-member');
    await mustRun(lab, 'start-member', ...inputs('node=node001'));
    await sh('node001', 'mv /root/ctr /usr/local/bin');
    await untilApiServerIsReady(lab, 'node001');
  });

  test('when all certificates have expired, the advice brings kubectl back', async () => {
    const kubectl = 'kubectl --kubeconfig=/etc/kubernetes/admin.conf --request-timeout=10s get nodes';
    const components = async () => (await sh('node001', "pgrep '^kube-(api|con|sch)'")).trim().split('\n');
    const before = await components();
    await runScript(lab, 'node001', 'expire-certificates');
    expect(await succeeds('node001', kubectl)).toBe(false);
    const commands = (await statusOf(lab)).plan.flatMap(({ command = '' }) =>
      command?.includes('renew-') ? [command] : [],
    );
    expect(commands.at(-1)).toContain('control_plane=true');
    await sh('headnode', `${commands.at(-1)} --yes`);
    await sh('node001', kubectl);
    expect(await sh('node001', 'kubeadm certs check-expiration')).not.toContain('invalid');
    expect((await components()).filter(pid => !before.includes(pid))).toHaveLength(3);
    expect((await kindsFound()).filter(kind => kind.includes('certificate'))).toEqual([]);
  });

  test('a certificate for a former address does not count as a lost quorum, and the advice replaces it', async () => {
    const names = '-addext subjectAltName=IP:127.0.0.1,IP:10.141.0.44';
    const request = `openssl req -new -key server.key -subj /CN=node001 ${names}`;
    const signing = 'openssl x509 -req -copy_extensions copy -CA ca.crt -CAkey ca.key -days 300';
    await sh(
      'node001',
      `cd ${PKI}/etcd; ${request} | ${signing} -out former; cp former server.crt; cp former peer.crt; cp server.key peer.key`,
    );
    const { impact, advice } = await statusOf(lab);
    expect([impact.service, advice.command]).toEqual(['unknown', expect.stringContaining('kubeadm init phase certs')]);
    await sh('headnode', advice.command ?? '');
    expect((await statusOf(lab)).impact.service).toBe('read-write');
  });

  test("a join that fails with the site's own configuration is undone", async () => {
    await lab.must('headnode', ['tee', '/root/join.yml'], BROKEN_JOIN);
    const words = ['add-member', ...inputs('node=node004', 'even=true', 'join_config=/root/join.yml')];
    expect((await runPlaybook(lab, words)).said).toContain('kubeadm join failed on node004');
    expect(await votersAt(lab, 'node001')).toEqual(['node001']);
    expect(await lab.must('node004', ['find', '/etc/kubernetes', '-type', 'f'])).toBe('');
  });

  const ADD = ['add-member', ...inputs('node=node002', 'even=true')];

  const addSecondAddress = () =>
    sh(
      'node002',
      `ip address add 10.141.7.2/16 dev "$(ip -o address show to ${addressOf('node002')} | cut -d ' ' -f 2)"`,
    );

  async function editConfiguration(edit: (configuration: { apiServer: object }) => void): Promise<void> {
    const map = ['configmap', 'kubeadm-config', '--namespace=kube-system'];
    const configuration = parse(
      await kubectlAt(lab, 'node001', 'get', ...map, '--output=jsonpath={.data.ClusterConfiguration}'),
    );
    edit(configuration);
    const patch = JSON.stringify({ data: { ClusterConfiguration: stringify(configuration) } });
    await kubectlAt(lab, 'node001', 'patch', ...map, `--patch=${patch}`);
  }

  test('a join is refused while the new API server could not read the Secrets', async () => {
    await write('node001', `${KEYS}/keys.yml`, stringify(ENCRYPTION));
    const pod = parse(await sh('node001', `cat ${API_SERVER}`));
    pod.spec.containers[0].command.push(`--encryption-provider-config=${KEYS}/keys.yml`, '--profiling=false');
    pod.spec.containers[0].volumeMounts.push({ name: 'keys', mountPath: KEYS });
    pod.spec.volumes.push({ name: 'keys', hostPath: { path: KEYS } });
    await write('node001', '/root/edited.yml', stringify(pod, { version: '1.1' }));
    await sh('node001', `mv /root/edited.yml ${API_SERVER}; pkill -KILL -x kube-apiserver`);
    await until('it encrypts', () => succeeds('node001', "pgrep -f '^kube-apiserver.*encryption'"), SLOW_MS);
    await untilApiServerIsReady(lab, 'node001');
    await kubectlAt(lab, 'node001', 'create', 'secret', 'generic', 'early', '--from-literal=a=b');

    expect(await runPlaybook(lab, ADD)).toMatchObject({
      said: expect.stringContaining('no --encryption-provider-config'),
      changes: [],
    });
    await editConfiguration(configuration => {
      configuration.apiServer = {
        extraArgs: [{ name: 'encryption-provider-config', value: `${KEYS}/keys.yml` }],
        extraVolumes: [{ name: 'keys', hostPath: KEYS, mountPath: KEYS }],
      };
    });
    expect(await runPlaybook(lab, ADD)).toMatchObject({
      said: expect.stringContaining(`node002 has no ${KEYS}/keys.yml`),
      changes: [],
    });
  });

  test("the corrected join succeeds, with kubespray's variables and discovery by a file", async () => {
    await write('node002', `${KEYS}/keys.yml`, stringify(ENCRYPTION));
    const clusterInfo = [
      'get',
      'configmap',
      'cluster-info',
      '--namespace=kube-public',
      '--output=jsonpath={.data.kubeconfig}',
    ];
    await write('node002', '/root/cluster.conf', await kubectlAt(lab, 'node001', ...clusterInfo));
    await write(
      'headnode',
      '/root/join.yml',
      'kind: JoinConfiguration\ndiscovery: { file: { kubeConfigPath: /root/cluster.conf } }\n',
    );
    await addSecondAddress();
    await sh(
      'headnode',
      "sed 's/^node002 .*/& etcd_member_name=etcd2 ip=10.141.7.2/' /etc/ansible/hosts > kubespray.ini",
    );
    const output = await lab.must('headnode', [
      'quorate',
      'run',
      ...lab.runWords(ADD),
      ...inputs('join_config=/root/join.yml'),
      '-i',
      'kubespray.ini',
      '--allow=api-server-differs',
      '--yes',
    ]);
    expect(output).toContain('node002 will differ from node001 in --profiling of kube-apiserver.yaml');
    expect(output).toMatch(/control plane: add learner.*control plane: promote/s);
    expect(await kubectlAt(lab, 'node001', 'get', 'nodes', '--output=name')).toBe('node/node001\nnode/node002');
    expect(await etcdctlAt(lab, 'node001', 'member', 'list')).toContain('node002, https://10.141.7.2:2380');
    const secret = ['kubectl', '--server=https://10.141.7.2:6443', 'get', 'secret', 'early'];
    await until(
      'the new API server reads the Secret',
      async () => (await lab.exec('headnode', secret)).exitCode === 0,
      SLOW_MS,
    );
  });

  test('a reinstalled node has cost the quorum, so the advice is to restore', async () => {
    await statusOf(lab);
    succeeded(await lab.lab('fault', 'wipe', 'node002'));
    succeeded(await lab.lab('fault', 'power-on', 'node002'));
    await until('node002 is up', () => succeeds('headnode', 'ssh node002 systemctl is-active containerd'), SLOW_MS);
    await addSecondAddress();
    const { causes, plan } = await statusOf(lab);
    expect(causes).toContainEqual(
      expect.objectContaining({ kind: 'data-gone', text: expect.stringContaining('reinstallation') }),
    );
    expect(plan[1]?.action).toContain('restore the cluster on node001');
    expect(JSON.stringify(plan)).not.toContain('kubelet');
  });

  const MEMBERS = ['node002', 'node003', 'node004'];
  const EXTERNAL = ['-i', 'external.ini'];

  /** Moves etcd from node001 to three hosts of their own. The new cluster is empty. */
  async function setUpExternalEtcd(): Promise<void> {
    const shared = '/cm/shared/external';
    const old = await sh('node001', `cat ${MANIFESTS}/etcd.yaml`);
    const [, imageRepository, imageTag] = /image: (.*)\/etcd:(.*)/.exec(old) ?? [];
    const apiVersion = 'kubeadm.k8s.io/v1beta4';
    const local = { imageTag, extraArgs: [{ name: 'initial-cluster', value: 'MEMBERS' }] };
    const member = [
      { apiVersion, kind: 'InitConfiguration', localAPIEndpoint: { advertiseAddress: 'ADDRESS' } },
      {
        apiVersion,
        kind: 'ClusterConfiguration',
        kubernetesVersion: `v${stackOf().version}`,
        imageRepository,
        etcd: { local },
      },
    ];
    const standalone = {
      staticPodPath: MANIFESTS,
      enableServer: false,
      authentication: { webhook: { enabled: false } },
      authorization: { mode: 'AlwaysAllow' },
    };
    await write('node001', `${shared}/member.yml`, member.map(one => stringify(one)).join('---\n'));
    await write('node001', `${shared}/kubelet.yml`, stringify({ ...KUBELET_CONFIGURATION, ...standalone }));
    await sh('node001', `cp ${PKI}/etcd/ca.crt ${PKI}/etcd/ca.key ${shared}`);
    const peers = MEMBERS.map(node => `${node}=https://${addressOf(node)}:2380`).join(',');
    await Promise.all(MEMBERS.map(node => runScript(lab, node, 'external-etcd', addressOf(node), peers)));
    const servers = MEMBERS.map(node => `https://${addressOf(node)}:2379`).join(',');
    await sh(
      'node001',
      `rm ${MANIFESTS}/etcd.yaml; sed -i 's|--etcd-servers=.*|--etcd-servers=${servers}|' ${API_SERVER}; pkill -KILL -x 'etcd|kube-apiserver' || true`,
    );
    await write('headnode', '/root/external.ini', '[etcd]\nnode00[2:4]\n[kube_control_plane]\nnode001\n');
    // The records of the stacked cluster would make this one look like a loss of data.
    await sh('headnode', 'rm -r ~/.local/state/quorate');
  }

  /** The new cluster has no roles yet, so only the member of system:masters may use it. */
  const kubectl = (words: string) =>
    `kubectl --kubeconfig=/etc/kubernetes/super-admin.conf --server=https://${addressOf('node001')}:6443 ${words}`;

  test('external etcd is checked, backed up, started and restarted', async () => {
    await setUpExternalEtcd();
    await until('Kubernetes uses it', () => succeeds('node001', kubectl('create configmap kept')), SLOW_MS);
    await mustRun(lab, 'snapshot', ...EXTERNAL);
    await mustRun(lab, 'verify', ...EXTERNAL);
    await sh('node003', STOP_ETCD);
    expect((await statusOf(lab, ...EXTERNAL)).advice.command).toMatch(/start-member .*node=node003/);
    await mustRun(lab, 'start-member', ...inputs('node=node003'), ...EXTERNAL);
    const pids = () => Promise.all(MEMBERS.map(node => sh(node, 'pgrep -x etcd')));
    const before = await pids();
    await mustRun(lab, 'rolling-restart', ...EXTERNAL);
    expect((await pids()).filter((pid, i) => pid === before[i])).toEqual([]);
    expect((await runPlaybook(lab, ['replace-failed-member', ...inputs('node=node003'), ...EXTERNAL])).said).toContain(
      'etcdctl member add',
    );
  });

  test('external etcd is restored', async () => {
    const { events } = await mustRun(lab, 'snapshot', ...EXTERNAL);
    const [snapshot = ''] = /\/var\/backups\/etcd\/etcd-\w+-\d{14}/.exec(JSON.stringify(events)) ?? [];
    await sh('node001', kubectl('create configmap later'));
    await mustRun(lab, ...restore(MEMBERS, snapshot), ...EXTERNAL);
    expect(await votersAt(lab, 'node003')).toEqual(MEMBERS);
    const names = await sh('node001', kubectl('get configmaps --output=name'));
    expect([names.includes('kept'), names.includes('later')]).toEqual([true, false]);
  });
});
