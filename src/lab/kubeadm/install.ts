// Builds a control plane as an administrator would: with `kubeadm init` on the first node, and `kubeadm join` on the
// others.
import { randomBytes } from 'node:crypto';
import { stringify } from 'yaml';
import { headOf } from '../head-nodes.ts';
import { type Lab, mustRunIn } from '../hosts.ts';
import type { HostRecord } from '../record.ts';
import { KUBELET_CONFIGURATION } from './host-files.ts';
import { CONTROL_PLANE_NAME, ETCD_CLIENT, REGISTRY, stackOf } from './layout.ts';

const ENDPOINT = `${CONTROL_PLANE_NAME}:6443`;
const ADMIN_CONF = '/etc/kubernetes/admin.conf';

const apiVersionIn = ({ record }: Lab): string => `kubeadm.k8s.io/${stackOf(record.kubeadm?.stack).format}`;

/** Creates the initial members. Their hosts must be running. */
export async function installControlPlane(lab: Lab): Promise<void> {
  const [first, ...others] = lab.record.hosts.filter(({ name }) => lab.record.members.includes(name));
  if (first === undefined) throw new Error('a lab has a member');
  const hex = (bytes: number): string => randomBytes(bytes).toString('hex');
  const token = `${hex(3)}.${hex(8)}`;
  const certificateKey = hex(32);
  const init = {
    apiVersion: apiVersionIn(lab),
    kind: 'InitConfiguration',
    localAPIEndpoint: { advertiseAddress: first.ip },
    bootstrapTokens: [{ token }],
    certificateKey,
    // Without a network plugin, neither kube-proxy nor CoreDNS could run.
    skipPhases: ['addon'],
  };
  await runKubeadm(lab, first, ['init', '--upload-certs'], [init, clusterConfiguration(lab), KUBELET_CONFIGURATION]);
  await copyCredentials(lab, first);
  for (const host of others) {
    const join = {
      apiVersion: apiVersionIn(lab),
      kind: 'JoinConfiguration',
      discovery: { bootstrapToken: { apiServerEndpoint: ENDPOINT, token, unsafeSkipCAVerification: true } },
      controlPlane: { localAPIEndpoint: { advertiseAddress: host.ip }, certificateKey },
    };
    await runKubeadm(lab, host, ['join'], [join]);
  }
}

function clusterConfiguration(lab: Lab): object {
  const { record } = lab;
  const { version, format } = stackOf(record.kubeadm?.stack);
  // Several control planes share the machine's few cores, where leader elections would time out and restart their
  // components.
  const flags = {
    'leader-elect-lease-duration': '120s',
    'leader-elect-renew-deadline': '100s',
    'leader-elect-retry-period': '5s',
  };
  const listed = Object.entries(flags).map(([name, value]) => ({ name, value }));
  const patient = { extraArgs: format === 'v1beta3' ? flags : listed };
  return {
    apiVersion: apiVersionIn(lab),
    kind: 'ClusterConfiguration',
    kubernetesVersion: `v${version}`,
    controlPlaneEndpoint: ENDPOINT,
    imageRepository: REGISTRY,
    etcd: { local: { imageTag: record.etcdVersion } },
    controllerManager: patient,
    scheduler: patient,
  };
}

async function runKubeadm(lab: Lab, host: HostRecord, words: readonly string[], documents: readonly object[]) {
  lab.machine.say(`kubeadm ${words[0]} on ${host.name}`);
  const script = `umask 077; cat > kubeadm.yml; umask 022
systemctl start containerd
kubeadm "$@" --config kubeadm.yml
rm kubeadm.yml`;
  const input = documents.map(document => stringify(document, { aliasDuplicateObjects: false })).join('---\n');
  await mustRunIn(lab, host, ['sh', '-ec', script, 'kubeadm', ...words], { input, cancellable: true });
}

/** Lets kubectl and etcdctl on the head node reach the cluster. */
async function copyCredentials(lab: Lab, from: HostRecord): Promise<void> {
  const files = [ADMIN_CONF, ...Object.values(ETCD_CLIENT)].join(' ');
  const archive = await mustRunIn(lab, from, ['sh', '-ec', `tar --create --absolute-names ${files} | base64`]);
  const unpack = `base64 -d | tar --extract --absolute-names; mkdir -p .kube; mv ${ADMIN_CONF} .kube/config`;
  await mustRunIn(lab, headOf(lab.record), ['sh', '-ec', unpack], { input: archive });
}
