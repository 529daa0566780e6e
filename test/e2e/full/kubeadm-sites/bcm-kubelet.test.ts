// BCM 10's static API servers, run by the real kubelet and containerd instead of the practice cluster's stand-in.
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { kubernetesPrograms } from '../../../../scripts/kubernetes.ts';
import { KUBELET_CONFIGURATION, kubeletFiles } from '../../../../src/lab/kubeadm/host-files.ts';
import { CONTAINERD_ROOT, REGISTRY, stackOf } from '../../../../src/lab/kubeadm/layout.ts';
import { provision } from '../../../../src/lab/provision.ts';
import { MANIFEST, MANIFESTS, pkiOf } from '../../../../src/lab/standin/kubernetes/manifest.ts';
import { describeWithKubernetes } from '../../../support/kubeadm-lab.ts';
import { kubeadmInstallation, withLab } from '../../../support/lab.ts';
import { until } from '../../../support/runs.ts';
import { mustRun } from '../../../support/systemd-lab.ts';

const ADDRESSES = { headnode: '10.141.255.254', node001: '10.141.0.1' };
const PKI = pkiOf([]);
const CREDENTIALS = [
  `--certificate-authority=${PKI}/ca.crt`,
  `--client-certificate=${PKI}/apiserver-kubelet-client.crt`,
  `--client-key=${PKI}/apiserver-kubelet-client.key`,
];

/** This kubelet only runs static pods, and registers no node. */
const STANDALONE = {
  ...KUBELET_CONFIGURATION,
  staticPodPath: MANIFESTS,
  enableServer: false,
  authentication: { webhook: { enabled: false } },
  authorization: { mode: 'AlwaysAllow' },
};

/** containerd's overlays cannot lie on the host's disk, which is an overlay itself. */
const REPLACE_KUBELET = `systemctl stop kubelet
pkill -KILL -x kube-apiserver || true
cp --archive --remove-destination /cm/shared/files/. /
ln -s /cm/shared/kubernetes /opt/kubernetes
mkdir -p ${CONTAINERD_ROOT} /cm/shared/containerd-$1
mount --bind /cm/shared/containerd-$1 ${CONTAINERD_ROOT}
systemctl daemon-reload
systemctl start containerd
ctr -n k8s.io images tag ${REGISTRY}/kube-apiserver:v${stackOf().version} "$(sed -n 's/.* image: //p' ${MANIFEST})"
systemctl start kubelet`;

describeWithKubernetes('BCM 10 with the real kubelet', () => {
  const [apiServer = ''] = kubernetesPrograms;
  const size = ['--nodes', '2', '--members', '1', '--etcd', '3.5'];
  const lab = withLab('e2e-bcm-kubelet', '--bcm', '10', ...size, '--kube-apiserver', apiServer);
  const kubectl = (address: string, ...words: string[]) =>
    lab.must('headnode', ['/opt/kubernetes/bin/kubectl', `--server=https://${address}:6443`, ...CREDENTIALS, ...words]);

  beforeAll(async () => {
    const { programs, images } = await kubeadmInstallation();
    await cp(programs, join(lab.paths.shared, 'kubernetes/bin'), { recursive: true });
    await cp(images, join(lab.paths.shared, 'kubernetes/images'), { recursive: true });
    const configuration = { path: '/var/lib/kubelet/config.yaml', text: JSON.stringify(STANDALONE) };
    await provision(join(lab.paths.shared, 'files'), [...kubeletFiles(''), configuration]);
    for (const [host, address] of Object.entries(ADDRESSES)) {
      await lab.must(host, ['sh', '-ec', REPLACE_KUBELET, 'replace', host]);
      const isReady = async () => (await kubectl(address, 'get', '--raw=/readyz').catch(String)) === 'ok';
      await until(`the API server on ${host} is ready`, isReady, 120_000);
    }
  });

  async function expectApiServers(etcdAddress: string, objects: string): Promise<void> {
    for (const [host, address] of Object.entries(ADDRESSES)) {
      const [pid = '', ...words] = (await lab.must(host, ['pgrep', '-ax', 'kube-apiserver'])).split(' ');
      expect((await lab.must(host, ['ctr', '-n', 'k8s.io', 'tasks', 'list'])).split(/\s+/)).toContain(pid);
      expect(words).toContainEqual(expect.stringMatching(`^--etcd-servers=https://${etcdAddress}:\\d+$`));
      expect(await kubectl(address, 'get', 'configmaps', '--output=name')).toBe(objects);
    }
  }

  test('the API servers follow a member to another node, and a restore back to the first', async () => {
    await kubectl(ADDRESSES.node001, 'create', 'configmap', 'first');
    await mustRun(lab, 'migrate-member', '-e', 'from=node001', '-e', 'to=node002');
    await expectApiServers('10.141.0.2', 'configmap/first');

    await lab.etcdctl('node002', 'snapshot save /cm/shared/snapshot');
    await kubectl(ADDRESSES.node001, 'create', 'configmap', 'later');
    const inputs = ['nodes=node001', 'snapshot=/cm/shared/snapshot', 'despite_quorum=true'].flatMap(one => ['-e', one]);
    await mustRun(lab, 'restore-cluster', ...inputs, '--allow', 'quorum-lost,newer-data');
    await expectApiServers('10.141.0.1', 'configmap/first');
  });
});
