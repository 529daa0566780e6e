import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { clusterConfiguration, podOutput, READ_POD, serving } from '../../support/kubeadm-node.ts';

const peer_url = 'https://10.141.0.4:2380';
const groups = { etcd: ['node001', 'node004'] };
const ENDPOINT = 'controlPlaneEndpoint: kubernetes.example:6443\n';

const refused = (name: string, message: RegExp, { config = '', more = ENDPOINT } = {}): ModuleCase => ({
  name,
  params: { peer_url, config },
  groups,
  hosts: {
    node004: { answers: { [READ_POD]: '== end\n', 'kubeadm version --output=short': 'v1.33.1\n' } },
    node001: serving(clusterConfiguration(more)),
  },
  expect: { failure: { code: 'task-failed', message }, runs: [] },
});

export const cases: readonly ModuleCase[] = [
  {
    name: 'a control-plane node needs no checks',
    params: { peer_url },
    hosts: { node004: { answers: { [READ_POD]: podOutput() } } },
    expect: { result: { joins: false }, runs: [] },
  },
  refused('fails if the cluster has no controlPlaneEndpoint', /has no controlPlaneEndpoint/, { more: '' }),
  refused(
    'fails if kubeadm has another minor version than the cluster',
    /node004 has kubeadm v1\.33\.1, and the cluster runs Kubernetes v1\.34\.3/,
  ),
  refused('fails if the configuration is not a JoinConfiguration', /its `kind` is not JoinConfiguration/, {
    config: 'kind: InitConfiguration',
  }),
  refused('fails if the configuration has the address of another node', /gives node004 the address 10\.141\.0\.9/, {
    config: 'kind: JoinConfiguration\ncontrolPlane: { localAPIEndpoint: { advertiseAddress: 10.141.0.9 } }',
  }),
];
