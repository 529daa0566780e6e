import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import {
  clusterConfiguration,
  GET_CONFIGURATION,
  KUBECTL,
  READ_API_SERVER,
  serving,
} from '../../support/kubeadm-node.ts';

const withFlag = clusterConfiguration('    extraArgs:\n    - name: max-wals\n      value: "9"\n');
const path = '/data/ClusterConfiguration';
const patch = [
  { op: 'test', path, value: clusterConfiguration() },
  { op: 'replace', path, value: withFlag },
];
const PATCH = `${KUBECTL} patch configmap kubeadm-config --namespace=kube-system --type=json --patch-file=/dev/stdin <<< ${JSON.stringify(patch)}`;
const common = { params: { options: { 'max-wals': 9 } }, groups: { etcd: ['node001'] } };

export const cases: readonly ModuleCase[] = [
  {
    ...common,
    name: 'changes nothing if the configuration has the flag',
    hosts: { node001: serving(withFlag) },
    expect: { changes: 'same', result: { options: { 'max-wals': '9' } } },
  },
  {
    ...common,
    name: 'adds a missing flag to kubeadm-config',
    hosts: {
      node001: {
        answers: {
          ...serving('').answers,
          [GET_CONFIGURATION]: { stdout: clusterConfiguration(), later: [{ stdout: withFlag }] },
          [PATCH]: '',
        },
      },
    },
    expect: {
      changes: [{ what: '--max-wals in kubeadm-config', before: 'not set', after: '9' }],
      runs: [`node001: ${PATCH}`],
    },
  },
  {
    ...common,
    name: 'fails if no API server runs',
    hosts: { node001: { answers: { [READ_API_SERVER]: 'pid=\n' } } },
    expect: { failure: { code: 'task-failed', message: /no API server returns the configuration of kubeadm/ } },
  },
];
