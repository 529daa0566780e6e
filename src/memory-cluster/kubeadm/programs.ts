// Simulates the kubeadm and kubectl commands that quorate uses.
import { failed, optionsOf, type Program, unknown } from '../commands/program.ts';
import { EtcdError } from '../database.ts';
import { checkPreflight } from './join.ts';
import { KUBELET_UNIT, kubeletOn } from './kubelet.ts';
import {
  CERTIFICATES,
  KUBEADM,
  KUBELET_CONF,
  KUBERNETES_CERTIFICATES,
  PKI,
  writeCertificate,
  writeKubernetesCertificate,
} from './node-files.ts';
import { CONFIGURATION, KubernetesApi, UPLOAD } from './objects.ts';
import { KUBERNETES } from './pods.ts';

const reportingErrors =
  (program: Program): Program =>
  (words, shell) => {
    try {
      return program(words, shell);
    } catch (error) {
      if (error instanceof EtcdError) return failed(1, `error: ${error.message}`);
      throw error;
    }
  };

/** The commands of kubeadm, by their first words. */
const commands: Readonly<Record<string, Program>> = {
  'version --output=short': (_, { machine }) => `v${machine.disk.text(KUBEADM)}\n`,
  'token create': (_, { cluster }) => `${new KubernetesApi(cluster).createToken()}.0123456789abcdef\n`,
  'certs certificate-key': () => `${'0123456789abcdef'.repeat(4)}\n`,
  'certs renew': ([, , name = ''], { machine }) => {
    const ofKubernetes = KUBERNETES_CERTIFICATES[name];
    if (ofKubernetes) writeKubernetesCertificate(machine, ofKubernetes);
    else writeCertificate(machine, CERTIFICATES[name] ?? unknown('certificate'));
    return '';
  },
  'init phase upload-certs': (_, { cluster }) => {
    const api = new KubernetesApi(cluster);
    const ownerReferences = [{ name: `bootstrap-token-${api.createToken()}` }];
    api.put(UPLOAD, JSON.stringify({ metadata: { name: 'kubeadm-certs', ownerReferences } }));
    return '';
  },
  'join phase preflight': (_, { cluster, machine, input }) => {
    checkPreflight(cluster, machine, input);
    return '';
  },
  'reset --force --skip-phases=remove-etcd-member': (_, { machine }) => {
    for (const path of [`${KUBERNETES}/manifests`, `${KUBERNETES}/admin.conf`, PKI, KUBELET_CONF])
      machine.disk.remove(path);
    kubeletOn(machine).sync();
    machine.stop(KUBELET_UNIT);
    return '';
  },
};

export const kubeadm: Program = reportingErrors((words, shell) => {
  const line = words.join(' ');
  const [, command] = Object.entries(commands).find(([start]) => line.startsWith(start)) ?? unknown('command');
  return command(words, shell);
});

const KUBECTL_OPTIONS =
  'kubeconfig= server= request-timeout= namespace= output= ignore-not-found filename= type= patch-file=';

export const kubectl: Program = reportingErrors((words, { cluster, machine, input }) => {
  const { flags, operands } = optionsOf(words, KUBECTL_OPTIONS);
  const [verb, kind, ...names] = operands;
  const api = new KubernetesApi(cluster, machine);
  switch (verb) {
    case 'get':
      return api.get(`${kind}/${names[0]}`) ?? (flags.has('ignore-not-found') ? '' : failed(1, 'error: not found'));
    case 'delete':
      for (const name of names) api.delete(`${kind}/${name}`);
      return '';
    case 'replace':
      api.put(UPLOAD, input);
      return '';
    case 'patch': {
      const [expected, replacement] = JSON.parse(input);
      if (expected.value !== api.get(CONFIGURATION)) return failed(1, 'error: the test of the patch has failed');
      api.put(CONFIGURATION, replacement.value);
      return '';
    }
    default:
      return unknown('command');
  }
});
