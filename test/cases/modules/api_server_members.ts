import { MODULE_ENVIRONMENT } from '../../../src/host/read-command.ts';
import { MANIFEST } from '../../../src/host/scripts/find-api-server.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { apiServerStubs, KUBEADM_CONFIG, kubeadmConfig, pod, READYZ, unit } from '../../support/api-server.ts';

const members = { node001: 'https://10.141.0.1:5001', node002: 'https://10.141.0.2:5001' };
const [one, both] = [members.node001, Object.values(members).join(',')];
const MANAGE = '/cm/local/apps/cmd/scripts/cm-kubeadm-manage --kube-cluster default';
const hasScript = { 'test -x /cm/local/apps/cmd/scripts/cm-kubeadm-manage': '' };
const COPY = '/etc/kubernetes/kube-apiserver.yaml';
const KEEP = `mv -- ${COPY}.uncompared ${COPY}.previous`;
const manifest = (...options: string[]) => `spec: { containers: [{ command: ${JSON.stringify(options)} }] }`;
const files = { [MANIFEST]: manifest(`--etcd-servers=${one}`, '--oidc-client-id=portal') };
const params = { hosts: ['node001'], members };
const regenerating = { ...params, manifests: 'regenerate' };
const configured = { [KUBEADM_CONFIG]: kubeadmConfig(...Object.values(members)) };
const apiServer = 'API server on node001, which restarts: etcd servers';
const regenerated = apiServer.replace('restarts', 'restarts and loses manual edits of its image, resources and probes');

export const cases: readonly ModuleCase[] = [
  {
    name: 'changes nothing under BCM 9, which updates the API server itself',
    params: { ...params, hosts: ['headnode'] },
    hosts: { headnode: { answers: apiServerStubs(unit(one, 7)) } },
    expect: { changes: 'same', result: { hosts: [], unreachable: [] } },
  },
  {
    name: 'changes nothing if all API servers list the members',
    params,
    hosts: { headnode: {}, node001: { answers: { ...apiServerStubs(pod(both, 7)), ...configured } } },
    expect: { changes: 'same', result: { hosts: ['node001'] } },
  },
  {
    name: 'for a new member, updates the configuration and then the API server, and waits for it',
    params: regenerating,
    hosts: {
      headnode: {
        answers: { ...hasScript, [`${MANAGE} update_configmap`]: '', [`${MANAGE} update_apiserver node001`]: '' },
      },
      node001: {
        answers: {
          ...apiServerStubs(pod(one, 7), pod(one, 7), pod(one, 7), pod(both, 7), pod(both, 8)),
          [KUBEADM_CONFIG]: {
            stdout: kubeadmConfig(one),
            later: [{ stdout: kubeadmConfig(...Object.values(members)) }],
          },
          [READYZ]: 'ok',
          [KEEP]: '',
        },
        files,
      },
    },
    expect: {
      changes: [
        { what: 'configuration of kubeadm: etcd servers', before: 'node001', after: 'node001,node002' },
        { what: regenerated, before: 'node001', after: 'node001,node002' },
      ],
      runs: [
        `headnode: ${MANAGE} update_configmap`,
        `headnode: ${MANAGE} update_apiserver node001`,
        `node001: ${KEEP}`,
      ],
      writes: { [`node001: ${COPY}.uncompared`]: files[MANIFEST] },
      byHand: [
        { host: 'headnode', command: `${MANAGE} update_configmap` },
        { host: 'headnode', command: `${MANAGE} update_apiserver node001` },
      ],
      progress: [/the API server on node001 is not ready yet/],
    },
  },
  {
    name: 'drops a removed member even if the configuration cannot be read',
    params: { ...regenerating, members: { node001: one } },
    hosts: {
      headnode: {
        answers: { ...hasScript, [`${MANAGE} update_configmap`]: '', [`${MANAGE} update_apiserver node001`]: '' },
      },
      node001: {
        answers: {
          ...apiServerStubs(pod(both, 7), pod(both, 7), pod(both, 7), pod(one, 8)),
          [KUBEADM_CONFIG]: { code: 22 },
          [READYZ]: 'ok',
          [KEEP]: '',
        },
        files,
      },
    },
    expect: {
      changes: [{ what: regenerated, before: 'node001,10.141.0.2:5001', after: 'node001' }],
      runs: [
        `headnode: ${MANAGE} update_configmap`,
        `headnode: ${MANAGE} update_apiserver node001`,
        `node001: ${KEEP}`,
      ],
      writes: { [`node001: ${COPY}.uncompared`]: files[MANIFEST] },
    },
  },
  {
    name: 'updates only the configuration if only that is outdated, as after a restore',
    params,
    hosts: {
      headnode: { answers: { ...hasScript, [`${MANAGE} update_configmap`]: '' } },
      node001: {
        answers: {
          ...apiServerStubs(pod(both, 7)),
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
    name: 'by default, changes only the list of etcd servers',
    params,
    hosts: {
      headnode: { answers: { ...hasScript, [`${MANAGE} update_configmap`]: '' } },
      node001: {
        answers: {
          ...apiServerStubs(pod(one, 7), pod(one, 7), pod(one, 7), pod(both, 8)),
          ...configured,
          [READYZ]: 'ok',
          [`mv -- /etc/kubernetes/.kube-apiserver.yaml.quorate-new ${MANIFEST}`]: '',
        },
        files,
      },
    },
    expect: {
      changes: [{ what: apiServer, before: 'node001', after: 'node001,node002' }],
      runs: [
        `headnode: ${MANAGE} update_configmap`,
        `node001: mv -- /etc/kubernetes/.kube-apiserver.yaml.quorate-new ${MANIFEST}`,
      ],
      writes: {
        [`node001: ${COPY}.previous`]: files[MANIFEST],
        'node001: /etc/kubernetes/.kube-apiserver.yaml.quorate-new': manifest(
          `--etcd-servers=${both}`,
          '--oidc-client-id=portal',
        ),
      },
    },
  },
  {
    name: 'fails if an interrupted update has dropped an option from the manifest',
    params,
    hosts: {
      headnode: {},
      node001: {
        answers: apiServerStubs(pod(both, 7)),
        files: { [`${COPY}.uncompared`]: files[MANIFEST], [MANIFEST]: manifest(`--etcd-servers=${both}`) },
      },
    },
    expect: {
      failure: { code: 'task-failed', message: /has dropped --oidc-client-id from/, hint: /put the old one back/ },
    },
  },
  {
    name: 'reads a forbidden configuration from etcd, and fails if cm-kubeadm-manage is missing',
    params,
    hosts: {
      headnode: { answers: { 'test -x /cm/local/apps/cmd/scripts/cm-kubeadm-manage': { code: 1 } } },
      node001: {
        answers: {
          ...apiServerStubs(pod(both, 7)),
          [KUBEADM_CONFIG]: { code: 22 },
          [`bash -lc ${MODULE_ENVIRONMENT} bash etcd/kube-default`]: `ETCDCTL_ENDPOINTS=${one}\0QUORATE_ETCDCTL=etcdctl`,
          [`etcdctl --endpoints=${one} --command-timeout=2s get /registry/configmaps/kube-system/kubeadm-config --write-out=json`]:
            JSON.stringify({ kvs: [{ value: btoa(`k8s\0\u0012etcd:\n  endpoints:\n  - ${one}\n  keyFile: x\n`) }] }),
        },
      },
    },
    expect: { failure: { code: 'task-failed', message: /^headnode has no \S+cm-kubeadm-manage/ } },
  },
  {
    name: 'an empty list is never written',
    params: { ...params, members: {} },
    hosts: { headnode: {}, node001: { answers: apiServerStubs(pod(both, 7)) } },
    expect: { failure: { code: 'invalid-value', message: /`members` is empty/ } },
  },
  {
    name: 'fails with the error of cm-kubeadm-manage',
    params,
    hosts: {
      headnode: {
        answers: {
          ...hasScript,
          [`${MANAGE} update_configmap`]: { code: 1, stderr: 'ERROR: no such Kubernetes cluster' },
        },
      },
      node001: { answers: { ...apiServerStubs(pod(one, 7)), [READYZ]: 'ok', ...configured } },
    },
    expect: {
      changes: [{ what: apiServer, before: 'node001', after: 'node001,node002' }],
      runs: [`headnode: ${MANAGE} update_configmap`],
      failure: { code: 'command-failed', message: /no such Kubernetes cluster/, hint: /update-api-servers/ },
    },
  },
  {
    name: 'times out if no API server is ready to store the configuration',
    params: { ...params, timeout: 2 },
    hosts: { headnode: { answers: hasScript }, node001: { answers: apiServerStubs(pod(one)) } },
    expect: {
      changes: [{ what: apiServer, before: 'node001', after: 'node001,node002' }],
      failure: { code: 'timed-out', hint: /restart-api-server/ },
    },
  },
];
