import { LIMITS } from '../../core/limits/site-limits.ts';
import { onNode } from '../../core/manual-steps.ts';
import { readCommand } from '../../host/read-command.ts';
import { scriptOutput } from '../../host/script-output.ts';
import { READ_MEMBER_DATA } from '../../host/scripts/read-member-data.ts';
import { ETCD_MANIFEST, EXAMINE_POD } from '../../host/scripts/static-pod.ts';
import { BACKUP_DIRECTORY } from '../clusters.ts';
import type { Platform } from '../platform.ts';
import { systemd } from '../systemd/platform.ts';
import { describeControlPlane } from './describe.ts';
import { createCertificates, kubeadmSteps } from './manual-steps.ts';
import { findEtcd, findEtcdctl, imagePrograms } from './programs.ts';
import { hostSettingsOf, readSharedPod } from './read-pod.ts';
import { etcdPodService } from './service.ts';

const REPLACE = 'to give a member new data, use replace-failed-member; to save the data, use snapshot';

/** The procedures that are unavailable on kubeadm, each with advice on what to do instead. */
const INSTEAD: Platform['instead'] = {
  'update-etcd':
    'kubeadm updates etcd together with Kubernetes. Take a snapshot, then run `kubeadm upgrade apply VERSION` on the first control-plane node, and `kubeadm upgrade node` on each of the others',
  'update-api-servers': 'each API server uses only the member on its own node, so there is no list to update',
  'replace-online-member': 'run remove-member, reinstall the node, and run add-member',
  'backup-member': REPLACE,
  'restore-member': REPLACE,
};

/** The kubelet runs each member as a static pod, beside the API server that uses it. */
export const kubeadm: Platform = {
  starter: 'the kubelet',
  bootUnit: 'kubelet',
  steps: 'kubeadm',
  instead: INSTEAD,
  traits: { ...systemd.traits, stores_options: true, local_api_servers: true },

  etcd: etcdPodService,
  readSettings: async host => hostSettingsOf(await readSharedPod(host)),
  async readMemberData(host, { dataDir, walDir }) {
    const argv = ['sh', '-c', READ_MEMBER_DATA, 'data', dataDir, walDir];
    return scriptOutput(await host.read(readCommand(argv, { timeoutMs: LIMITS.read.ms })), dataDir);
  },
  async examine(host, paths) {
    const argv = ['sh', '-c', EXAMINE_POD, 'examine', ...paths];
    return scriptOutput(
      await host.read(readCommand(argv, { timeoutMs: LIMITS.examination.ms })),
      `the state of ${host.name}`,
    );
  },

  findEtcd,
  findEtcdctl,
  imagePrograms,
  spareEtcdctl: 'etcdctl',
  mayHaveModules: false,

  describe: describeControlPlane,
  readNodes: systemd.readNodes,
  controlHosts: systemd.controlHosts,
  backupDirectory: BACKUP_DIRECTORY,

  placeOfSetting: file => file ?? ETCD_MANIFEST,
  manualSteps: () => kubeadmSteps,
  advice: {
    install: nodes => ({ note: `run kubeadm upgrade on ${nodes.join(',')}` }),
    correctAddress: (name, address) =>
      `kubeadm renews a certificate with the names that it had. For other names: ${onNode({ name }, createCertificates(['server', 'peer'], address))}`,
    createCertificate(path, address) {
      const [, use] = /^\/etc\/kubernetes\/pki\/etcd\/(server|peer)\.crt$/.exec(path) ?? [];
      return use && createCertificates([use], address);
    },
    createCertificates: address => createCertificates(['server', 'peer'], address),
    onAllNodes: systemd.advice.onAllNodes,
  },
};
