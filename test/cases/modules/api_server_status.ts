import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { apiServerStubs, NO_API_SERVER, pod, READYZ, READYZ_AS_CLIENT, unit } from '../../support/api-server.ts';

const URLS = { node001: 'https://10.141.0.1:5001', node002: 'https://10.141.0.2:5001' };
const BOTH = Object.values(URLS).join(',');
const notReady = { code: 22, stderr: 'curl: (22) The requested URL returned error: 500' };
const unitReady =
  'curl -q --silent --show-error --fail --max-time 5 --cacert /cm/local/apps/kubernetes/var/etc/kubeca-default.pem https://127.0.0.1:6443/readyz';

export const cases: readonly ModuleCase[] = [
  {
    name: 'reports a ready unit, and omits a host without an API server',
    params: { hosts: ['headnode', 'node001'], members: URLS },
    hosts: {
      headnode: { answers: { ...apiServerStubs(unit(BOTH, 7)), [unitReady]: 'ok' } },
      node001: { answers: apiServerStubs(NO_API_SERVER) },
    },
    expect: {
      result: {
        servers: [
          { host: 'headnode', runs_as: 'systemd unit', running: true, ready: true, etcd_servers: Object.values(URLS) },
        ],
        ...{ hosts: ['headnode'], not_ready: [], outdated: [], unreachable: [] },
      },
    },
  },
  {
    name: 'reports a static pod that lacks a member and waits for etcd as outdated and not ready',
    params: { hosts: ['node001'], members: URLS },
    hosts: { node001: { answers: { ...apiServerStubs(pod(URLS.node001, 7)), [READYZ]: notReady } } },
    expect: { result: { hosts: ['node001'], not_ready: ['node001'], outdated: ['node001'] } },
  },
  {
    name: 'static pods cannot be updated without cm-kubeadm-manage',
    params: { hosts: ['node001'], updatable: true },
    hosts: {
      node001: {
        answers: {
          ...apiServerStubs(pod(BOTH, 7)),
          'test -x /cm/local/apps/cmd/scripts/cm-kubeadm-manage': { code: 1 },
        },
      },
    },
    expect: { failure: { code: 'task-failed', message: /has no \S+cm-kubeadm-manage/, hint: /download/ } },
  },
  {
    name: 'a unit can be updated without cm-kubeadm-manage',
    params: { hosts: ['headnode'], updatable: true },
    hosts: { headnode: { answers: { ...apiServerStubs(unit(BOTH, 7)), [unitReady]: 'ok' } } },
    expect: { result: { not_ready: [] } },
  },
  {
    name: 'waits until it is ready',
    params: { hosts: ['node001'], timeout: 5 },
    hosts: {
      node001: { answers: { ...apiServerStubs(pod(BOTH, 7)), [READYZ]: { ...notReady, later: [{ stdout: 'ok' }] } } },
    },
    expect: { result: { not_ready: [] }, sleptMs: 250, progress: [/the API server on node001 is not ready yet/] },
  },
  {
    name: 'retries the readiness check with a client certificate after a 401',
    params: { hosts: ['node001'] },
    hosts: {
      node001: {
        answers: {
          ...apiServerStubs(pod(BOTH, 7)),
          [READYZ]: { code: 22, stderr: 'curl: (22) The requested URL returned error: 401' },
          [READYZ_AS_CLIENT]: 'ok',
        },
      },
    },
    expect: { result: { not_ready: [] } },
  },
  {
    name: 'the list can name hosts instead of addresses',
    params: { hosts: ['node001'], members: URLS },
    hosts: {
      node001: {
        answers: { ...apiServerStubs(pod('https://node001:5001,https://node002.cm.cluster:5001', 7)), [READYZ]: 'ok' },
      },
    },
    expect: { result: { outdated: [] } },
  },
  {
    name: 'omits an API server of another etcd cluster',
    params: { hosts: ['node001'], other_urls: ['https://10.141.0.2:'], required: true },
    hosts: { node001: { answers: apiServerStubs(pod(BOTH, 7)) } },
    expect: { result: { servers: [], hosts: [] } },
  },
  {
    name: 'fails if an API server is required and none is found',
    params: { hosts: ['node001'], required: true },
    hosts: { node001: { answers: apiServerStubs(NO_API_SERVER) } },
    expect: {
      failure: { code: 'task-failed', message: /no Kubernetes API server .* on node001/, hint: /-e api_hosts=none/ },
    },
  },
];
