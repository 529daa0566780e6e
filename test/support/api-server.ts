// Stubs for the commands that find and query a host's Kubernetes API server.
import { FIND_API_SERVER, MANIFEST, STOPPED_MANIFEST } from '../../src/host/scripts/find-api-server.ts';
import type { Answer } from '../../src/sdk/testing/module-case.ts';

export const FIND_API_SERVER_COMMAND = `sh -c ${FIND_API_SERVER}`;

const PKI = '/etc/kubernetes/pki/default';

/** A static pod; without `pid` it does not run. */
export const pod = (etcdServers: string, pid?: number, file = MANIFEST) => ({
  stdout: [
    `pid=${pid ?? ''}`,
    `file=${file}`,
    '--advertise-address=10.141.0.1',
    `--client-ca-file=${PKI}/ca.crt`,
    `--etcd-certfile=${PKI}/apiserver-etcd-client.crt`,
    `--etcd-servers=${etcdServers}`,
    `--kubelet-client-certificate=${PKI}/kubelet.crt`,
    `--kubelet-client-key=${PKI}/kubelet.key`,
    '--secure-port=6443',
  ].join('\n'),
});

export const stoppedPod = (etcdServers: string) => pod(etcdServers, undefined, STOPPED_MANIFEST);

export const unit = (etcdServers: string, pid?: number) => ({
  stdout: `pid=${pid ?? ''}\nLoadState=loaded\nExecStart={ argv[]=/bin/kube-apiserver --etcd-servers=${etcdServers} ; ignore_errors=no }\n`,
});

export const NO_API_SERVER = { stdout: 'pid=\nLoadState=not-found\nExecStart=\n' };

/** Returns the stubs of a host whose API server goes through these states in order. */
export const apiServerStubs = (...[first, ...later]: readonly { stdout: string }[]): Record<string, Answer> => ({
  [FIND_API_SERVER_COMMAND]: { ...first, later },
});

export const READYZ = `curl -q --silent --show-error --fail --max-time 5 --cacert ${PKI}/ca.crt https://10.141.0.1:6443/readyz`;
const AS_CLIENT = `--cacert ${PKI}/ca.crt --cert ${PKI}/kubelet.crt --key ${PKI}/kubelet.key`;
export const READYZ_AS_CLIENT = READYZ.replace(`--cacert ${PKI}/ca.crt`, AS_CLIENT);
export const KUBEADM_CONFIG = READYZ_AS_CLIENT.replace(
  '/readyz',
  '/api/v1/namespaces/kube-system/configmaps/kubeadm-config',
);

/** The map as Kubernetes stores it. */
export const kubeadmConfig = (...urls: string[]): string =>
  JSON.stringify({
    data: {
      ClusterConfiguration: `etcd:\n  external:\n    endpoints:\n${urls.map(url => `    - ${url}\n`).join('')}    keyFile: x\n`,
    },
  });
