import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { KUBEADM_CONFIG, kubeadmConfig, pod, READYZ, seen, unit } from '../../support/api-server.ts';

const members = { node001: 'https://10.141.0.1:5001', node002: 'https://10.141.0.2:5001' };
const [one, both] = [members.node001, Object.values(members).join(',')];
const MANAGE = '/cm/local/apps/cmd/scripts/cm-kubeadm-manage --kube-cluster default';
const params = { hosts: ['node001'], members };
const configured = { [KUBEADM_CONFIG]: kubeadmConfig(...Object.values(members)) };
const apiServer = 'API server on node001, which restarts: etcd servers';

export const cases: readonly ModuleCase[] = [
  {
    name: 'BCM 9 does it itself',
    params: { ...params, hosts: ['headnode'] },
    hosts: { headnode: { answers: seen(unit(one, 7)) } },
    expect: { changes: 'same', result: { hosts: [], unreachable: [] } },
  },
  {
    name: 'all know the members',
    params,
    hosts: { headnode: {}, node001: { answers: { ...seen(pod(both, 7)), ...configured } } },
    expect: { changes: 'same', result: { hosts: ['node001'] } },
  },
  {
    name: 'a new member: first the configuration, then the API server, which is awaited',
    params,
    hosts: {
      headnode: { answers: { [`${MANAGE} update_configmap`]: '', [`${MANAGE} update_apiserver node001`]: '' } },
      node001: {
        answers: {
          ...seen(pod(one, 7), pod(one, 7), pod(one, 7), pod(both, 7), pod(both, 8)),
          [KUBEADM_CONFIG]: {
            stdout: kubeadmConfig(one),
            later: [{ stdout: kubeadmConfig(...Object.values(members)) }],
          },
          [READYZ]: 'ok',
        },
      },
    },
    expect: {
      changes: [
        { what: 'configuration of kubeadm: etcd servers', before: 'node001', after: 'node001,node002' },
        { what: apiServer, before: 'node001', after: 'node001,node002' },
      ],
      runs: [`headnode: ${MANAGE} update_configmap`, `headnode: ${MANAGE} update_apiserver node001`],
      byHand: [
        { host: 'headnode', command: `${MANAGE} update_configmap` },
        { host: 'headnode', command: `${MANAGE} update_apiserver node001` },
      ],
      progress: [/the API server on node001 is not ready yet/],
    },
  },
  {
    name: 'a member that is gone, and a configuration that cannot be read',
    params: { ...params, members: { node001: one } },
    hosts: {
      headnode: { answers: { [`${MANAGE} update_configmap`]: '', [`${MANAGE} update_apiserver node001`]: '' } },
      node001: {
        answers: {
          ...seen(pod(both, 7), pod(both, 7), pod(both, 7), pod(one, 8)),
          [KUBEADM_CONFIG]: { code: 22 },
          [READYZ]: 'ok',
        },
      },
    },
    expect: {
      changes: [{ what: apiServer, before: 'node001,10.141.0.2:5001', after: 'node001' }],
      runs: [`headnode: ${MANAGE} update_configmap`, `headnode: ${MANAGE} update_apiserver node001`],
    },
  },
  {
    name: 'only the configuration is old, as after a restore',
    params,
    hosts: {
      headnode: { answers: { [`${MANAGE} update_configmap`]: '' } },
      node001: {
        answers: {
          ...seen(pod(both, 7)),
          [READYZ]: 'ok',
          [KUBEADM_CONFIG]: {
            stdout: kubeadmConfig(one),
            later: [{ stdout: kubeadmConfig(...Object.values(members)) }],
          },
        },
      },
    },
    expect: {
      changes: [{ what: 'configuration of kubeadm: etcd servers', before: 'node001', after: 'node001,node002' }],
      runs: [`headnode: ${MANAGE} update_configmap`],
      result: { hosts: ['node001'] },
    },
  },
  {
    name: 'the script fails',
    params,
    hosts: {
      headnode: {
        answers: { [`${MANAGE} update_configmap`]: { code: 1, stderr: 'ERROR: no such Kubernetes cluster' } },
      },
      node001: { answers: { ...seen(pod(one, 7)), [READYZ]: 'ok', ...configured } },
    },
    expect: {
      changes: [{ what: apiServer, before: 'node001', after: 'node001,node002' }],
      runs: [`headnode: ${MANAGE} update_configmap`],
      failure: { code: 'command-failed', message: /no such Kubernetes cluster/, hint: /update-api-servers/ },
    },
  },
  {
    name: 'no API server is ready to take the configuration',
    params: { ...params, timeout: 2 },
    hosts: { headnode: {}, node001: { answers: seen(pod(one)) } },
    expect: {
      changes: [{ what: apiServer, before: 'node001', after: 'node001,node002' }],
      failure: { code: 'timed-out', hint: /restart-api-server/ },
    },
  },
];
