import { onNode, shellQuote } from '../../core/manual-steps.ts';
import { ETCD_MANIFEST, STOPPED_ETCD_MANIFEST } from '../../host/scripts/static-pod.ts';
import type { ManualSteps } from '../manual-steps.ts';

export const kubeadmSteps: ManualSteps = {
  notConfigured: 'no manifest makes the kubelet run etcd',
  stop: node => onNode(node, `mv ${ETCD_MANIFEST} ${STOPPED_ETCD_MANIFEST}`),
  restoreUnit: ({ name }) => ({
    note: `Move its manifest back to ${ETCD_MANIFEST} on ${name}. If it is lost, copy that of another member, and replace the name and the address`,
  }),
  correctOptions: ({ name }) => ({
    note: `Its settings are in ${ETCD_MANIFEST} on ${name}. Keep no copy in that folder: the kubelet runs every file there`,
  }),
  correctDataDirectory: directory => ({
    note: `Set the path of the volume etcd-data in ${ETCD_MANIFEST} back to ${directory}`,
  }),
  join: node => ({
    note: `Start etcd on ${node} with an empty data directory, and with all members in --initial-cluster and --initial-cluster-state=existing in ${ETCD_MANIFEST}`,
  }),
};

/**
 * Returns a shell command that moves certificates of the member aside, and has kubeadm create them. Without a
 * configuration, kubeadm would look up its version on the internet, and take the address of the default route.
 */
export function createCertificates(uses: readonly string[], address: string): string {
  const config = '/etc/kubernetes/etcd-certs.yaml';
  const edits = `-e ${shellQuote(`s/1.2.3.4/${address.replace(/[^\w.:-]/g, '')}/`)} -e "s/name: node$/name: $(hostname)/"`;
  const steps = uses.flatMap(use => [
    `for file in ${use}.crt ${use}.key; do [ ! -e $file ] || mv -T --backup=numbered $file $file.old; done`,
    `kubeadm init phase certs etcd-${use} --config ${config}`,
  ]);
  return [
    'cd /etc/kubernetes/pki/etcd',
    `kubeadm config print init-defaults | sed ${edits} > ${config}`,
    ...steps,
  ].join(' && ');
}
