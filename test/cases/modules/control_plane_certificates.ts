// Renewals are tested on the in-memory cluster, in test/playbooks/kubeadm, and with the real kubeadm.

import { READ_CONTROL_PLANE } from '../../../src/host/scripts/control-plane.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { READ_API_SERVER } from '../../support/kubeadm-node.ts';

const FILES = [
  ...['apiserver', 'apiserver-kubelet-client', 'front-proxy-client', 'etcd/healthcheck-client'].map(
    name => `/ssl/${name}.crt`,
  ),
  ...['admin', 'super-admin', 'controller-manager', 'scheduler'].map(name => `/etc/kubernetes/${name}.conf`),
  '/ssl/ca.crt',
  '/ssl/front-proxy-ca.crt',
];

const printing = (output: string) => ({
  node001: {
    answers: {
      [READ_API_SERVER]: 'pid=7\nfile=/etc/kubernetes/manifests/kube-apiserver.yaml\n--client-ca-file=/ssl/ca.crt\n',
      [`sh -c ${READ_CONTROL_PLANE} read ${FILES.join(' ')}`]: output,
    },
  },
});

export const cases: readonly ModuleCase[] = [
  {
    name: "the certificates are looked for beside the API server's authority",
    params: {},
    hosts: printing('== end\n'),
    expect: { changes: 'same', result: { due: [], expires: '' } },
  },
  {
    name: 'a file that cannot be read does not count as valid',
    params: {},
    hosts: printing('== unreadable /etc/kubernetes/admin.conf\n== end\n'),
    expect: { failure: { code: 'unknown-state', message: /admin\.conf on node001 cannot be read/ } },
  },
];
