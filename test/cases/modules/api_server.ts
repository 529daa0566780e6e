import { MANIFEST, STOPPED_MANIFEST } from '../../../src/host/scripts/find-api-server.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { apiServerStubs, NO_API_SERVER, pod, stoppedPod, unit } from '../../support/api-server.ts';

const OLD = 'https://10.141.0.1:5001';
const NEW = 'https://10.141.0.2:5001';
const what = 'API server of Kubernetes';
const silently = (command: string) => ({ [command]: '' });

export const cases: readonly ModuleCase[] = [
  {
    name: 'leaves a running unit unchanged',
    params: { state: 'started' },
    hosts: { node001: { answers: apiServerStubs(unit(OLD, 7)) } },
    expect: { changes: 'same', result: { running: true, runs_as: 'systemd unit', etcd_servers: [OLD] } },
  },
  {
    name: 'a unit is restarted',
    params: { state: 'restarted' },
    hosts: {
      node001: {
        answers: {
          ...apiServerStubs(unit(OLD, 7), unit(OLD, 7), unit(OLD), unit(OLD), unit(OLD, 8)),
          ...silently('systemctl stop kube-apiserver.service'),
          ...silently('systemctl start kube-apiserver.service'),
        },
      },
    },
    expect: {
      changes: [{ what, before: 'started', after: 'restarted' }],
      runs: ['node001: systemctl stop kube-apiserver.service', 'node001: systemctl start kube-apiserver.service'],
      result: { running: true },
    },
  },
  {
    name: 'a static pod is stopped by moving its manifest away, and has ended then',
    params: { state: 'stopped' },
    hosts: {
      node001: {
        answers: {
          ...apiServerStubs(pod(OLD, 7), pod(OLD, 7), pod(OLD, 7, STOPPED_MANIFEST), stoppedPod(OLD)),
          ...silently(`mv -- ${MANIFEST} ${STOPPED_MANIFEST}`),
        },
      },
    },
    expect: {
      changes: [{ what, before: 'started', after: 'stopped' }],
      runs: [`node001: mv -- ${MANIFEST} ${STOPPED_MANIFEST}`],
      result: { running: false, runs_as: 'static pod' },
    },
  },
  {
    name: 'a stopped static pod gets other etcd servers before it starts',
    params: { state: 'started', etcd_servers: [NEW] },
    hosts: {
      node001: {
        answers: {
          ...apiServerStubs(stoppedPod(OLD), stoppedPod(OLD), pod(NEW, 8)),
          ...silently(`sed --in-place s|--etcd-servers=[^"' ]*|--etcd-servers=${NEW}| ${STOPPED_MANIFEST}`),
          ...silently(`mv -- ${STOPPED_MANIFEST} ${MANIFEST}`),
        },
      },
    },
    expect: {
      changes: [
        { what, before: 'stopped', after: 'started' },
        { what: `${MANIFEST}: --etcd-servers`, before: OLD, after: NEW },
      ],
      runs: [
        `node001: sed --in-place s|--etcd-servers=[^"' ]*|--etcd-servers=${NEW}| ${STOPPED_MANIFEST}`,
        `node001: mv -- ${STOPPED_MANIFEST} ${MANIFEST}`,
      ],
      result: { running: true, etcd_servers: [NEW] },
    },
  },
  {
    name: 'reports an unknown state if there is neither a unit nor a static pod',
    params: { state: 'stopped' },
    hosts: { node001: { answers: apiServerStubs(NO_API_SERVER) } },
    expect: { changes: 'unknown' },
  },
];
